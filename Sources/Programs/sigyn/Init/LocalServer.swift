import FoundationEssentials
import Glibc
import HTTPTransport
import LogModel
import ServerConfig
import ServerSupport
import SigynAPI
import SigynServer

/// The server through which ``Setup`` changes the catalog: the running one, or a temporary one.
struct LocalServer {
    private static let startSeconds = 30.0
    private static let replaySeconds = 600.0

    let url: String
    var token: String?
    private(set) var child: ChildProcess?
    /// A certificate does not name the local address.
    private let client = HTTPClient(tls: TLSOptions(skipsVerification: true))

    init(_ config: Config) {
        let needsTLS = config.tls.isOn && config.tls.localClients != "optional"
        let address = config.server.listen.replacing(/^(0\.0\.0\.0|\[::\]|):/, with: "127.0.0.1:")
        url = (needsTLS ? "https://" : "http://") + address
    }

    /// Returns a server that is ready, and starts one if necessary.
    static func reach(_ config: Config, of installation: Installation) throws -> LocalServer {
        var server = LocalServer(config)
        if installation.hasServices {
            if server.readiness == nil { try installation.systemctl("restart", "sigyn") }
        } else if try !isInUse(config.storage.directory) {
            var temporary = Config()
            temporary.server.listen = "127.0.0.1:\(try freePort())"
            server = LocalServer(temporary)
            server.child = try ChildProcess([
                ChildProcess.ownProgram, "init", "--config", installation.config.path,
                "--temporary-server", temporary.server.listen,
            ])
        } else if server.readiness == nil {
            throw CommandFailure(
                sentence: "the server of \(config.storage.directory) does not respond at "
                    + "\(server.url): stop it, and try again")
        }
        try server.awaitReady()
        return server
    }

    /// Serves until the standard input closes, so that it never outlives its parent.
    static func serveTemporarily(_ installation: Installation, at address: String) async throws {
        let unset = [
            "tls.certificate_file", "tls.key_file", "tls.client_ca_file", "backup.location",
        ]
        let set = [
            "server.listen": address, "server.log_level": "error", "server.otlp_grpc": "false",
            "auth.required": "true",
        ]
        let path = installation.config.path
        let loaded = try LoadedConfig(
            file: (installation.config.read(), path),
            environment: ProcessInfo.processInfo.environment,
            flags: unset.map { ($0, "", $0) } + set.map { ($0.key, $0.value, $0.key) })
        try SystemUser.ofServer(directory: loaded.config.storage.directory, configFile: path)
            .become()
        let server = try Server(loaded)
        OwnThread.start {
            var byte: UInt8 = 0
            while read(STDIN_FILENO, &byte, 1) < 0 && errno == EINTR {}
            kill(getpid(), SIGTERM)
        }
        try await server.run { loaded }
    }

    /// Lets a service that has just been started create its store.
    ///
    /// - Returns: nil if no server runs.
    static func settle(_ config: Config, of installation: Installation) throws -> LocalServer? {
        let server = LocalServer(config)
        let seconds = installation.hasServices ? 2.0 : 0
        guard poll(seconds: seconds, until: { server.readiness != nil }) else { return nil }
        try server.awaitReady()
        guard try isInUse(config.storage.directory) else {
            throw CommandFailure(
                sentence: "the server at \(server.url) does not use \(config.storage.directory): "
                    + "pass its --config and --data, or choose another --listen")
        }
        return server
    }

    /// Returns false if the server rejects it.
    func flush() throws -> Bool { try respond(.post, "/flush").isSuccess }

    func awaitReady() throws {
        _ = Self.poll(seconds: Self.startSeconds) { readiness != nil || child?.hasEnded == true }
        _ = Self.poll(seconds: Self.replaySeconds) { readiness != 503 }
        // With `auth.ready_open: false`, the status is 401.
        guard readiness == 200 || readiness == 401 else {
            throw CommandFailure(sentence: "the server at \(url) is not ready: see its log")
        }
    }

    /// Returns whether the condition has become true in time.
    static func poll(seconds: Double, until condition: () throws -> Bool) rethrows -> Bool {
        let deadline = ContinuousClock.now + .seconds(seconds)
        while try !condition() {
            if ContinuousClock.now > deadline { return false }
            OwnThread.sleep(seconds: 0.1)
        }
        return true
    }

    // MARK: requests

    /// Calls a route below /sigyn/api/v1.
    func call<Response: APIResponse>(
        _ method: HTTPRequest.Method, _ route: String, _ request: (any APIResponse)? = nil
    ) throws -> Response {
        let body = String(decoding: try request?.json() ?? [], as: UTF8.self)
        return try Response(json: Array(send(method, "/sigyn/api/v1/" + route, body: body).utf8))
    }

    /// Returns the body of a successful response.
    func send(_ method: HTTPRequest.Method, _ path: String, body: String = "") throws -> String {
        let response = try respond(method, path, body: body)
        let text = String(decoding: response.body, as: UTF8.self)
        guard response.isSuccess else {
            let reason = text.prefix { !$0.isNewline }
            throw CommandFailure(sentence: "\(url)\(path) returned \(response.status): \(reason)")
        }
        return text
    }

    /// Returns the response with the session, or nil if the password is not accepted.
    func signIn(_ user: String, password: String) throws -> SignOnToken? {
        let form =
            "username=\(PercentEncoding.encode(user))&password=\(PercentEncoding.encode(password))"
        let response = try respond(.post, "/sigyn/api/v1/sign-on/token", body: form)
        return response.status == 200 ? try SignOnToken(json: response.body) : nil
    }

    func signOut(_ secret: String) throws {
        let form = "token=" + PercentEncoding.encode(secret)
        _ = try send(.post, "/sigyn/api/v1/sign-on/sign-out", body: form)
    }

    func accepts(_ token: String) throws -> Bool {
        var server = self
        server.token = token
        return try server.respond(.get, "/sigyn/api/v1/session").status != 401
    }

    /// The status of /ready; nil if nothing listens.
    private var readiness: Int? { try? respond(.get, "/ready").status }

    private func respond(_ method: HTTPRequest.Method, _ path: String, body: String = "") throws
        -> HTTPResponse
    {
        var request = HTTPRequest(method, url + path, body: Array(body.utf8))
        request.isDirect = true
        let type = body.hasPrefix("{") ? "json" : "x-www-form-urlencoded"
        request.headers = [HTTPHeader("Content-Type", "application/" + type)]
        if let token { request.headers.append(HTTPHeader("Authorization", "Bearer " + token)) }
        return try client.send(request)
    }

    // MARK: the machine

    private static func isInUse(_ directory: String) throws -> Bool {
        guard HostFile(directory + "/lock").exists else { return false }
        guard let lock = try FileLock(directory + "/lock") else { return true }
        lock.unlock()
        return false
    }

    private static func freePort() throws -> UInt16 {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(descriptor) }
        var loopback = sockaddr_in()
        loopback.sin_family = sa_family_t(AF_INET)
        loopback.sin_addr.s_addr = inet_addr("127.0.0.1")
        var address = unsafeBitCast(loopback, to: sockaddr.self)
        var length = socklen_t(MemoryLayout<sockaddr>.size)
        guard bind(descriptor, &address, length) == 0,
            getsockname(descriptor, &address, &length) == 0
        else { throw CommandFailure(sentence: "cannot find a free port on 127.0.0.1") }
        return UInt16(bigEndian: unsafeBitCast(address, to: sockaddr_in.self).sin_port)
    }
}
