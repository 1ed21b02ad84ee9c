import LogModel

// The rotation decisions see files only through these protocols. They are queried on demand, because an answer may need decompression.

/// A file on disk. Its bytes are those after decompression.
protocol ObservedFile {
    var node: FileNode { get }
    /// The size on disk.
    var size: Int64 { get }
    var modified: Timestamp { get }
    var changed: Timestamp { get }
    /// The creation time, if the file system records it.
    var born: Timestamp? { get }
    var isPacked: Bool { get }
    var head: [UInt8] { get }
    var end: FileTail { get }
    /// The length in a gzip file's trailer.
    var gzipLength: UInt32? { get }
    /// Whether it has the text that was read of a file, up to `tail`.
    func holds(_ identity: FileIdentity, _ tail: FileTail?) -> Bool
    func isShorter(than end: Int64) -> Bool
}

/// A file that the source reads; see ``TailedFile``.
protocol FollowedFile {
    var path: String { get }
    var name: String { get }
    var root: String { get }
    var identity: FileIdentity { get }
    var readOffset: Int64 { get }
    var last: [UInt8] { get }
    var rotatedAt: Timestamp? { get }
    var isClosed: Bool { get }
    var isPacked: Bool { get }
    /// Its current bytes, which may differ from those that were read.
    func bytes(_ count: Int, at offset: Int64) -> [UInt8]
}

protocol ObservedFileSystem {
    associatedtype File: ObservedFile
    func file(at path: String) -> File?
    /// The first wanted file near `place` whose name rotation may have derived from `origin`.
    func nearbyFile(namedAfter origin: String, near place: String, where isWanted: (String, File) -> Bool) -> (String, File)?
}
