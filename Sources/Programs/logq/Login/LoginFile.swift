import Glibc
import LogModel
import LogqLines

/// The stored login for one server, readable only by its user (docs/format/sign-on.md).
struct LoginFile {
    private static let magic = "SGLN"
    private static let lockAttemptsMax = 1200
    private static let lockPauseSeconds = 0.05

    let path: String
    private let directory: String

    /// Returns nil without a home directory.
    ///
    /// - Parameter address: the server's URL. Its tokens are sent to no other.
    init?(address: Secret) {
        guard let state = Environment.value("XDG_STATE_HOME") ?? Environment.value("HOME").map({ $0 + "/.local/state" }) else { return nil }
        directory = state + "/logq"
        path = directory + "/" + CryptoHash.sha256.hexDigest(Array(address.revealed.utf8)) + ".login"
    }

    var exists: Bool { access(path, F_OK) == 0 }

    /// Returns nil if there is no file, or if it is corrupt: signing in again replaces it.
    func read() throws(CommandFailure) -> Login? {
        guard let bytes = TextInput.bytes(ofFile: path) else {
            if errno == ENOENT { return nil }
            throw failure("read")
        }
        do {
            return try PeerMessage.decode(bytes, Self.magic) { reader throws(FormatError) in
                Login(
                    token: Secret(try reader.string()), refreshToken: Secret(try reader.string()), refreshAt: try reader.int64(),
                    expires: try reader.int64())
            }
        } catch {
            StandardError.print("logq: ignoring the invalid login \(path): \(error)")
            return nil
        }
    }

    /// Replaces the file atomically. The caller holds the lock.
    func write(_ login: Login) throws(CommandFailure) {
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
        guard Glibc.write(descriptor, bytes, bytes.count) == bytes.count, fsync(descriptor) == 0, rename(template, path) == 0 else {
            let error = failure("write")
            unlink(template)
            throw error
        }
    }

    func remove() throws(CommandFailure) {
        guard unlink(path) == 0 || errno == ENOENT else { throw failure("remove") }
    }

    /// Excludes other threads and processes: a provider may end a session whose refresh token is used twice.
    func withLock<Value>(_ body: () throws(CommandFailure) -> Value) throws(CommandFailure) -> Value {
        for end in directory.indices.dropFirst() where directory[end] == "/" { mkdir(String(directory[..<end]), 0o700) }
        guard mkdir(directory, 0o700) == 0 || errno == EEXIST else { throw failure("create the directory of") }
        for _ in 0..<Self.lockAttemptsMax {
            let lock: FileLock?
            do { lock = try FileLock(path + ".lock") } catch { throw CommandFailure(sentence: "cannot lock the login: \(error)") }
            if let lock {
                defer { lock.unlock() }
                return try body()
            }
            OwnThread.sleep(seconds: Self.lockPauseSeconds)
        }
        throw CommandFailure(sentence: "cannot lock the login \(path): another logq is refreshing it")
    }

    private func failure(_ verb: String) -> CommandFailure {
        CommandFailure(sentence: "cannot \(verb) the login \(path): \(String(cString: strerror(errno)))")
    }
}
