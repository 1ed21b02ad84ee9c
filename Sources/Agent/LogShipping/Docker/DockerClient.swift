import Glibc
import HTTPTransport
import LogModel

/// The Docker Engine API (docs.docker.com/reference/api/engine). Every call blocks. Paths have no version, so any daemon accepts them.
struct DockerClient: Sendable {
    struct Failure: Error, CustomStringConvertible {
        var status: Int
        var description: String
    }

    let options: DockerOptions
    let isStopping: @Sendable () -> Bool

    /// Including stopped ones.
    func containers() throws -> [JSONValue] { try list("containers/json", [("all", "1"), ("filters", Self.text(options.filters))]) }

    func networks() throws -> [JSONValue] { try list("networks", []) }

    /// Passes the log from `since` on to `output` until that returns false, or the container stops.
    func logs(of container: String, since: Timestamp, output: (UnsafeRawBufferPointer) -> Bool) throws {
        let (seconds, fraction) = since.quotientAndRemainder(dividingBy: .nanosecondsPerSecond)
        let time = since == 0 ? "0" : "\(seconds).\(String(fraction + .nanosecondsPerSecond).dropFirst())"
        let query = ["follow", "stdout", "stderr", "timestamps"].map { ($0, "1") } + [("since", time)]
        try stream("containers/\(PercentEncoding.encode(container))/logs", query, timeoutSeconds: nil, output)
    }

    /// Passes the events of containers that start, as JSON objects, until the daemon stops.
    func startEvents(output: (UnsafeRawBufferPointer) -> Bool) throws {
        try stream("events", [("filters", Self.text(["type": ["container"], "event": ["start"]]))], timeoutSeconds: nil, output)
    }

    private static func text(_ filters: [String: [String]]) -> String {
        JSONValue.members(filters.sorted { $0.key < $1.key }.map { ($0.key, .array($0.value.map(JSONValue.text))) }).text
    }

    private func list(_ path: String, _ query: [(String, String)]) throws -> [JSONValue] {
        var body: [UInt8] = []
        try stream(path, query, timeoutSeconds: 20) { part in
            body += part
            return body.count < 64 << 20
        }
        guard let list = try JSONValue(parsing: body).array else { throw Failure(status: 200, description: "the response is not a list") }
        return list
    }

    private func stream(_ path: String, _ query: [(String, String)], timeoutSeconds: Double?, _ output: (UnsafeRawBufferPointer) -> Bool)
        throws
    {
        let socket = options.host.hasPrefix("unix://") ? String(options.host.dropFirst(7)) : nil
        // libcurl would report a failure to connect to localhost.
        if let socket, access(socket, W_OK) != 0 {
            let reason = String(cString: strerror(errno))
            throw HTTPFailure(.unreachable, "\(reason); check that Docker is running, and that this user is in the group docker")
        }
        let base =
            socket != nil
            ? "http://localhost" : options.host.replacing("tcp://", with: options.tls == TLSOptions() ? "http://" : "https://")
        let pairs = query.map { "\($0)=\(PercentEncoding.encode($1))" }.joined(separator: "&")
        var request = HTTPRequest(
            .get, "\(base)\(base.hasSuffix("/") ? "" : "/")\(path)\(pairs.isEmpty ? "" : "?")\(pairs)", timeoutSeconds: timeoutSeconds)
        (request.unixSocket, request.isDirect, request.isCancelled) = (socket, true, isStopping)
        var (status, error) = (0, [UInt8]())
        try HTTPClient(connectionsMax: 1, tls: options.tls).receive(request) {
            status = $0.status
            return true
        } onBody: { part in
            if status == 200 { return output(part) }
            error += part.prefix(max(0, 1024 - error.count))
            return true
        }
        if status == 200 { return }
        let message = (try? JSONValue(parsing: error))?["message"]?.string ?? String(decoding: error, as: UTF8.self)
        throw Failure(status: status, description: "\(status) \(message)")
    }
}
