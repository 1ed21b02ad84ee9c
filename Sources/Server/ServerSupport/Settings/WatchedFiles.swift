import Glibc
import LogModel
import Synchronization

/// Tells when one of some files is another than before: by inode, size and times, so that a file that was moved into place counts too.
public struct WatchedFiles: Equatable, Sendable {
    private struct Stamp: Equatable {
        var inode: UInt64
        var size: Int64
        var modified: Int64
        var changed: Int64
    }

    private final class Recording: Sendable {
        let stamps = Mutex<[String: Stamp?]>([:])
    }

    @TaskLocal private static var recording: Recording?
    private var stamps: [String: Stamp?] = [:]

    /// False if no file has been read.
    var areUnchanged: Bool { !stamps.isEmpty && stamps.allSatisfy { Self.stamp($0.key) == $0.value } }

    /// Watches the files that `body` passes to ``read(_:)``, even if it fails.
    mutating func record<Value, Failure>(_ body: () throws(Failure) -> Value) throws(Failure) -> Value {
        let recording = Recording()
        let result = Self.$recording.withValue(recording) { Result(catching: body) }
        stamps = recording.stamps.withLock { $0 }
        return try result.get()
    }

    private static func stamp(_ path: String) -> Stamp? {
        var info = stat()
        guard stat(path, &info) == 0 else { return nil }
        let nanoseconds = { (time: timespec) in Int64(time.tv_sec) &* 1_000_000_000 &+ Int64(time.tv_nsec) }
        return Stamp(
            inode: UInt64(info.st_ino), size: Int64(info.st_size), modified: nanoseconds(info.st_mtim), changed: nanoseconds(info.st_ctim))
    }

    /// The bytes of a small file.
    ///
    /// - Throws: ``ConfigError`` when it cannot be read or is larger than 16 MiB.
    public static func read(_ path: String) throws(ConfigError) -> [UInt8] {
        // Before the read, so that a change during it is noticed.
        recording?.stamps.withLock { $0.merge([path: stamp(path)]) { first, _ in first } }
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw ConfigError(path, "cannot be read: \(String(cString: strerror(errno)))") }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count = Glibc.read(descriptor, &chunk, chunk.count)
            if count == 0 { return bytes }
            guard count > 0 else { throw ConfigError(path, "cannot be read: \(String(cString: strerror(errno)))") }
            bytes += chunk[..<count]
            if bytes.count > 16 << 20 { throw ConfigError(path, "is larger than the maximum of 16 MiB: check the path") }
        }
    }
}
