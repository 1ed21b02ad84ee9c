import LogModel

/// How messages are stored in the files of a ``DeliveryQueue``.
public protocol QueueFormat<Message>: Sendable {
    associatedtype Message: Sendable

    /// Such as `.batch`.
    var suffix: String { get }

    /// - Returns: four ASCII characters that name the version, and the bytes that the checksum covers.
    func encode(_ messages: [Message]) -> (magic: String, payload: [UInt8])
    func decode(magic: String, _ payload: inout ByteReader) throws(FormatError) -> [Message]
}

/// The directory of a durable queue (docs/format/queue.md): numbered files, each complete or absent.
public struct QueueFiles<Message: Sendable>: Sendable {
    public struct File: Equatable, Sendable {
        public var number: UInt64
        public var bytes: Int
    }

    public let directory: String
    private let disk: any Disk
    private let format: any QueueFormat<Message>

    public init(_ format: some QueueFormat<Message>, on disk: any Disk, directory: String) throws(DiskError) {
        (self.format, self.disk, self.directory) = (format, disk, directory)
        try disk.makeDirectory(directory)
    }

    /// Returns what an earlier process has left, oldest first.
    public func existing() throws(DiskError) -> [File] {
        var files: [File] = []
        for name in try disk.list(directory) {
            if name.hasSuffix(format.suffix + ".new") { try disk.remove("\(directory)/\(name)") }
            guard name.hasSuffix(format.suffix), let number = UInt64(name.dropLast(format.suffix.count)) else { continue }
            var file = File(number: number, bytes: 0)
            // It keeps its place, and reading it reports the error.
            do throws(DiskError) { file.bytes = try disk.open(path(number)).size() } catch {}
            files.append(file)
        }
        return files.sorted { $0.number < $1.number }
    }

    /// The file is durable when this returns.
    public func write(_ messages: [Message], number: UInt64) throws(DiskError) -> File {
        let (magic, payload) = format.encode(messages)
        var bytes = Array(magic.utf8)
        bytes.append(uint32: CRC32C.checksum(payload))
        bytes += payload
        try disk.writeWhole(bytes, to: path(number))
        return File(number: number, bytes: bytes.count)
    }

    /// Returns nil for a file that is corrupt or missing.
    public func read(_ number: UInt64) throws(DiskError) -> [Message]? {
        guard let bytes = try disk.readWhole(path(number)) else { return nil }
        do throws(FormatError) {
            return try bytes.withBytes { bytes throws(FormatError) in
                var reader = ByteReader(bytes)
                let (magic, stored) = (String(decoding: try reader.bytes(count: 4), as: UTF8.self), try reader.uint32())
                let computed = CRC32C.checksum(UnsafeRawBufferPointer(rebasing: bytes[reader.offset...]))
                guard stored == computed else { throw FormatError(.badChecksum(stored: stored, computed: computed), at: 4) }
                return try format.decode(magic: magic, &reader)
            }
        } catch { return nil }
    }

    func remove(_ number: UInt64) throws(DiskError) { try disk.remove(path(number)) }

    /// Keeps a corrupt file for the operator.
    func setAside(_ number: UInt64) throws(DiskError) { try disk.rename(path(number), to: path(number) + ".damaged") }

    private func path(_ number: UInt64) -> String {
        let digits = String(number)
        return "\(directory)/" + String(repeating: "0", count: 20 - digits.count) + digits + format.suffix
    }
}
