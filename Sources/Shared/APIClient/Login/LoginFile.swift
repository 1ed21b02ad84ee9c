import Glibc
import LogModel

/// The stored login for one server, readable only by its user (docs/format/sign-on.md).
public struct LoginFile {
    private static let magic = "SGLN"
    private static let bytesMax = 1 << 20
    private static let lockAttemptsMax = 1200
    private static let lockPauseSeconds = 0.05

    public let path: String
    private let directory: String

    /// - Parameters:
    ///   - address: the server's URL. Its tokens are sent to no other.
    ///   - state: the user's `$XDG_STATE_HOME`.
    public init(address: Secret, state: String) {
        directory = state + "/logq"
        path =
            directory + "/" + CryptoHash.sha256.hexDigest(Array(address.revealed.utf8)) + ".login"
    }

    public var exists: Bool { access(path, F_OK) == 0 }

    /// Returns nil if there is no file, or if it is corrupt: signing in again replaces it.
    public func read(warn: (String) -> Void) throws(LokiClientError) -> Login? {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            if errno == ENOENT { return nil }
            throw failure("read")
        }
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: Self.bytesMax)
        let count = Glibc.read(descriptor, &bytes, Self.bytesMax)
        guard count >= 0 else { throw failure("read") }
        bytes.removeLast(Self.bytesMax - count)
        do {
            return try PeerMessage.decode(bytes, Self.magic) { reader throws(FormatError) in
                Login(
                    token: Secret(try reader.string()), refreshToken: Secret(try reader.string()),
                    refreshAt: try reader.int64(),
                    expires: try reader.int64())
            }
        } catch {
            warn("ignoring the invalid login \(path): \(error)")
            return nil
        }
    }

    /// Replaces the file atomically. The caller holds the lock.
    public func write(_ login: Login) throws(LokiClientError) {
        let bytes = PeerMessage.encode(Self.magic) { out in
            out.append(string: login.token.revealed)
            out.append(string: login.refreshToken.revealed)
            out.append(int64: login.refreshAt)
            out.append(int64: login.expires)
        }
        var template = Array((path + ".XXXXXX").utf8CString)
        let descriptor = mkstemp(&template)
        guard descriptor >= 0 else { throw failure("write") }
        defer { close(descriptor) }
        guard Glibc.write(descriptor, bytes, bytes.count) == bytes.count, fsync(descriptor) == 0,
            rename(template, path) == 0
        else {
            let error = failure("write")
            unlink(template)
            throw error
        }
    }

    public func remove() throws(LokiClientError) {
        guard unlink(path) == 0 || errno == ENOENT else { throw failure("remove") }
    }

    /// Excludes other threads and processes: a provider may end a session whose refresh token is used twice.
    public func withLock<Value>(_ body: () throws(LokiClientError) -> Value) throws(LokiClientError)
        -> Value
    {
        for end in directory.indices.dropFirst() where directory[end] == "/" {
            mkdir(String(directory[..<end]), 0o700)
        }
        guard mkdir(directory, 0o700) == 0 || errno == EEXIST else {
            throw failure("create the directory of")
        }
        for _ in 0..<Self.lockAttemptsMax {
            let lock: FileLock?
            do { lock = try FileLock(path + ".lock") } catch {
                throw LokiClientError(.badAddress, "cannot lock the login: \(error)")
            }
            if let lock {
                defer { lock.unlock() }
                return try body()
            }
            OwnThread.sleep(seconds: Self.lockPauseSeconds)
        }
        throw LokiClientError(
            .badAddress, "cannot lock the login \(path): another logq is refreshing it")
    }

    private func failure(_ verb: String) -> LokiClientError {
        LokiClientError(
            .badAddress, "cannot \(verb) the login \(path): \(String(cString: strerror(errno)))")
    }
}
