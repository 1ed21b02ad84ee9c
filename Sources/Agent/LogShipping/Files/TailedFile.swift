import Glibc
import LogModel
import LogParsing

/// One file that is open: where reading is, what is stored, and what is held of its last line.
final class TailedFile: FollowedFile {
    let slot: Int
    let descriptor: Int32
    /// Where it is; after a rotation elsewhere than at first.
    var path: String { didSet { if path != oldValue { isChanged = true } } }
    /// Where it was found first: the label of its lines, also after it was renamed.
    let name: String
    /// ``name`` before rotation.
    let root: String
    /// What a link of that name points to.
    let linkTarget: String?
    /// Its target's labels.
    var targetLabels: Fields
    /// Those, `filename`, and what the path tells.
    var labels: Fields
    let origin: Fields
    var identity: FileIdentity { didSet { isChanged = true } }
    /// The next byte to read; of a packed file, of its packed bytes.
    var readOffset: Int64
    /// The size on disk when reading was last behind it.
    var sizeSeen: Int64 = 0
    /// The last bytes before it: still there, unless somebody has emptied the file.
    var last: [UInt8] = []
    /// Everything before is stored.
    var stored: Reached { didSet { isChanged = true } }
    var marks: TimeMarks { didSet { isChanged = true } }
    var writes = WriteObserver()
    var text: TextLines
    var parser: LineParser
    /// Of a packed file.
    var unpacker: Unpacker?
    /// Unpacked bytes to step over, read by an earlier run.
    var skip: Int64 = 0
    /// No path that is looked for leads here, since then.
    var rotatedAt: Timestamp?
    var lastByteAt: Timestamp
    /// When the first byte of the incomplete line was read.
    var lineBegunAt: Timestamp = 0
    /// Whether the kernel tells when it changes.
    var isWatched = false
    /// Whether there may be bytes to read.
    var isReady = true
    var isClosed = false
    /// Set while reads fail.
    var readFailure: FileFailure?
    /// Whether it was removed, and its copy was looked for.
    var isTraced = false
    /// Whether an entry that was written of it is out of date.
    var isChanged = true

    /// - Parameter from: where to go on; of a new file, 0.
    init(
        slot: Int, descriptor: Int32, path: String, name: String, identity: FileIdentity, from: Reached, marks: TimeMarks, text: TextLines,
        parser: LineParser, targetLabels: Fields, labels: Fields, now: Timestamp
    ) {
        self.slot = slot
        self.descriptor = descriptor
        self.path = path
        self.name = name
        root = Rotation.root(Rotation.name(name))
        var info = stat()
        linkTarget = lstat(name, &info) == 0 && info.st_mode & S_IFMT == S_IFLNK ? Nearby.realpath(name) : nil
        (self.targetLabels, self.labels) = (targetLabels, labels)
        origin = Fields([("filename", name)])
        self.identity = identity
        readOffset = from.position
        stored = from
        self.marks = marks
        self.text = text
        self.parser = parser
        lastByteAt = now
    }

    deinit { close(descriptor) }

    var isPacked: Bool { unpacker != nil }

    func bytes(_ count: Int, at offset: Int64) -> [UInt8] { FileView.read(descriptor, count, at: offset) }

    /// What is to be known of it after a restart.
    func entry(seenAt: Int64) -> Positions.Entry {
        var entry = Positions.Entry(path: path, name: name, identity: identity, offset: stored.position, marks: marks, seenAt: seenAt)
        entry.place = stored.place
        // Of one that was emptied only these are left.
        entry.tail = unpacker != nil || last.isEmpty ? nil : isClosed ? FileTail(last, end: readOffset) : tail(before: stored.position)
        entry.packedBytes = unpacker == nil ? nil : isClosed ? readOffset : 0
        return entry
    }

    /// What stands before a position, as long as the file has that.
    private func tail(before position: Int64) -> FileTail? {
        let count = Int(min(Int64(FileTail.bytesMax), position))
        if position == readOffset && last.count == count { return FileTail(last, end: position) }
        let bytes = FileView.read(descriptor, count, at: position - Int64(count))
        return count > 0 && bytes.count == count && !wasTruncated ? FileTail(bytes, end: position) : nil
    }

    /// Whether the last bytes that were read are gone.
    var wasTruncated: Bool { unpacker == nil && FileView.read(descriptor, last.count, at: readOffset - Int64(last.count)) != last }

    /// Where it is now, or was when it was removed.
    var currentPath: String {
        var buffer = [CChar](repeating: 0, count: 4096)
        let count = readlink("/proc/self/fd/\(descriptor)", &buffer, buffer.count)
        let link = String(decoding: buffer.prefix(max(0, count)).map { UInt8(bitPattern: $0) }, as: UTF8.self)
        return count <= 0 ? path : link.hasSuffix(" (deleted)") ? String(link.dropLast(10)) : link
    }

    /// Whether lines or parts of lines wait for their end.
    var holdsText: Bool { text.pendingBytes > 0 || parser.heldStart != nil }

    /// Whether the passing of time alone may end a line of it, or close it.
    var needsTimer: Bool { rotatedAt != nil || holdsText || isPacked }

    func info() -> stat? {
        var info = stat()
        return fstat(descriptor, &info) == 0 ? info : nil
    }
}
