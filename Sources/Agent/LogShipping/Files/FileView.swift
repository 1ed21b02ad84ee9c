import Glibc
import LogModel
import LogParsing

/// What of a file on disk says which one it is: its first bytes, and those before any place; of a packed file, unpacked ones.
final class FileView: ObservedFile {
    let descriptor: Int32
    let info: stat
    let born: Timestamp?
    let packing: Packing?
    let head: [UInt8]
    private var ownsDescriptor = true

    /// - Throws: the number of the error.
    convenience init(_ path: String) throws(FileFailure) { try self.init(descriptor: Glibc.open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)) }

    /// - Parameter descriptor: it belongs to this from now on; -1: what failed stands in `errno`.
    init(descriptor: Int32) throws(FileFailure) {
        guard descriptor >= 0 else { throw FileFailure(code: errno) }
        self.descriptor = descriptor
        var info = stat()
        fstat(descriptor, &info)
        self.info = info
        born = FileBirth.time(of: descriptor)
        let head = Self.read(descriptor, FileIdentity.headBytesMax, at: 0)
        packing = Packing(head)
        self.head = packing.map { Self.unpacked(descriptor, $0, to: Int64(FileIdentity.headBytesMax)).tail } ?? head
    }

    deinit { if ownsDescriptor { close(descriptor) } }

    var isPacked: Bool { packing != nil }
    var node: FileNode { FileNode(info) }
    var size: Int64 { Int64(info.st_size) }
    var modified: Timestamp { info.modified }
    var changed: Timestamp { info.changed }

    /// Its status now, whereas ``info`` is that of the time when it was opened.
    var currentInfo: stat? {
        var info = stat()
        return fstat(descriptor, &info) == 0 ? info : nil
    }

    /// Whether it is compressed, and truncated or corrupt before its first byte of text.
    var endsBeforeText: Bool {
        guard let packing, head.isEmpty else { return false }
        let unpacker = Unpacker(packing)
        do {
            _ = try Self.read(descriptor, 64 << 10, at: 0).withUnsafeBytes { try unpacker.take($0) { _ in true } }
            return !unpacker.isBetweenMembers
        } catch { return true }
    }

    /// The descriptor, which the caller closes from now on.
    func take() -> Int32 {
        ownsDescriptor = false
        return descriptor
    }

    /// Whether the text is that which was read of another file, up to where reading was.
    func holds(_ identity: FileIdentity, _ tail: FileTail?) -> Bool {
        guard identity.matches(head: head) else { return false }
        guard let tail else { return true }
        let bytes: [UInt8]
        if let packing {
            let text = Self.unpacked(descriptor, packing, to: tail.end, keeping: tail.count)
            guard text.count >= tail.end else { return false }
            bytes = text.tail
        } else {
            guard Int64(info.st_size) >= tail.end else { return false }
            bytes = Self.read(descriptor, tail.count, at: tail.end - Int64(tail.count))
        }
        return CRC32C.checksum(bytes) == tail.checksum
    }

    /// Whether it has fewer bytes than that, after decompression.
    func isShorter(than end: Int64) -> Bool {
        (packing.map { Self.unpacked(descriptor, $0, to: end, keeping: 1).count } ?? Int64(info.st_size)) < end
    }

    /// Its last bytes, after decompression.
    var end: FileTail {
        if let packing {
            let text = Self.unpacked(descriptor, packing, to: .max, keeping: FileTail.bytesMax)
            return FileTail(text.tail, end: text.count)
        }
        let (size, count) = (Int64(info.st_size), min(Int(info.st_size), FileTail.bytesMax))
        return FileTail(Self.read(descriptor, count, at: size - Int64(count)), end: size)
    }

    /// The length that a gzip file's trailer gives for its last member, modulo 2^32.
    var gzipLength: UInt32? {
        guard packing == .gzip, info.st_size > 18 else { return nil }
        return Self.read(descriptor, 4, at: Int64(info.st_size) - 4).reversed().reduce(0) { $0 << 8 | UInt32($1) }
    }

    static func read(_ descriptor: Int32, _ count: Int, at offset: Int64) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        bytes.removeSubrange(max(0, pread(descriptor, &bytes, count, off_t(offset)))...)
        return bytes
    }

    /// A whole small file.
    static func text(_ path: String) throws(FileFailure) -> String {
        let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw FileFailure(code: errno) }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        var part = [UInt8](repeating: 0, count: 16 << 10)
        while case let count = Glibc.read(descriptor, &part, part.count), count > 0 { bytes += part[..<count] }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// The last bytes before `end` of what a packed file unpacks to, and how far it got.
    private static func unpacked(
        _ descriptor: Int32, _ packing: Packing, to end: Int64, keeping count: Int = FileIdentity.headBytesMax
    ) -> (tail: [UInt8], count: Int64) {
        let unpacker = Unpacker(packing)
        var tail: [UInt8] = []
        var made: Int64 = 0
        var offset: Int64 = 0
        while made < end {
            let packed = read(descriptor, 64 << 10, at: offset)
            if packed.isEmpty { break }
            offset += Int64(packed.count)
            let goesOn = try? packed.withUnsafeBytes { bytes in
                try unpacker.take(bytes) { part in
                    let wanted = part.prefix(Int(min(Int64(part.count), end - made)))
                    made += Int64(wanted.count)
                    tail += wanted.suffix(count)
                    if tail.count > count { tail.removeFirst(tail.count - count) }
                    return made < end
                }
            }
            if goesOn != true { break }
        }
        return (tail, made)
    }
}

/// Why a file cannot be opened.
package struct FileFailure: Error {
    package var code: Int32
    package var text: String { String(cString: strerror(code)) }
}

extension stat {
    var modified: Timestamp { Self.time(st_mtim) }
    var changed: Timestamp { Self.time(st_ctim) }

    private static func time(_ time: timespec) -> Timestamp {
        Int64(max(0, time.tv_sec)).saturatingMultiply(by: .nanosecondsPerSecond).saturatingAdd(Int64(time.tv_nsec))
    }
}
