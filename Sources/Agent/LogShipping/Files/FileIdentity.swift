import Glibc
import LogModel

/// Which file it is, whatever its name: device and inode, and a checksum of its first bytes, since inodes are used again.
struct FileIdentity: Equatable, Sendable {
    var device: UInt64
    var inode: UInt64
    /// Bytes that the checksum is of: as many as there were, at most ``headBytesMax``. Of a packed file, unpacked ones.
    var headCount: Int
    var headChecksum: UInt32
    /// The first line within those bytes, by which a copy that is shorter than them is recognized.
    var firstLine: FileTail?
    /// The creation time, if the file system records it.
    var born: Timestamp?

    static let headBytesMax = 1024

    init(_ file: some ObservedFile) {
        self.init(device: file.node.device, inode: file.node.inode, head: file.head, born: file.born)
    }

    init(device: UInt64, inode: UInt64, head: [UInt8], born: Timestamp? = nil) {
        self.born = born
        self.device = device
        self.inode = inode
        headCount = head.count
        headChecksum = CRC32C.checksum(head)
        firstLine = head.firstIndex(of: 0x0A).map { FileTail(head[...$0], end: Int64($0 + 1)) }
    }

    /// Whether a file that begins with `head` begins as this one did.
    func matches(head: [UInt8]) -> Bool {
        head.count >= headCount && CRC32C.checksum(Array(head[..<headCount])) == headChecksum
    }

    /// Whether a file, which may be shorter, begins as this one did.
    func mayContinue(head: [UInt8]) -> Bool {
        if head.count >= headCount { return matches(head: head) }
        return firstLine.map { FileTail(head.prefix($0.count), end: $0.end) == $0 } ?? false
    }

    func isSameInode(_ info: stat) -> Bool { device == UInt64(info.st_dev) && inode == UInt64(info.st_ino) }

    /// Whether it is the same file on disk, as far as inode and creation time tell.
    func isSame(as file: some ObservedFile) -> Bool { node == file.node && (born == nil || file.born == nil || born == file.born) }

    mutating func setHead(_ head: [UInt8]) { self = FileIdentity(device: device, inode: inode, head: head, born: born) }

    /// Takes in more of the first bytes, once there are some.
    mutating func grow(_ descriptor: Int32, to end: Int64) {
        let count = Int(min(Int64(Self.headBytesMax), end))
        guard count > headCount else { return }
        let head = FileView.read(descriptor, count, at: 0)
        if head.count == count && matches(head: head) { setHead(head) }
    }

    var node: FileNode { FileNode(device: device, inode: inode) }
}

/// A file on a disk, for tables.
struct FileNode: Hashable, Sendable {
    var device: UInt64
    var inode: UInt64

    init(device: UInt64, inode: UInt64) { (self.device, self.inode) = (device, inode) }
    init(_ info: stat) { self.init(device: UInt64(info.st_dev), inode: UInt64(info.st_ino)) }
}

/// The last bytes that were read of a file: files that begin alike differ there, and a file that was emptied and written again, too.
struct FileTail: Equatable, Sendable {
    /// Behind them.
    var end: Int64
    var count: Int
    var checksum: UInt32

    static let bytesMax = 64

    init(end: Int64, count: Int, checksum: UInt32) { (self.end, self.count, self.checksum) = (end, count, checksum) }

    init(_ bytes: some Collection<UInt8>, end: Int64) {
        self.init(end: end, count: bytes.count, checksum: CRC32C.checksum(Array(bytes)))
    }
}
