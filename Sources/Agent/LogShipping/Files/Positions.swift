import LogModel
import LogParsing

/// How far the files of a source are stored, on disk: one JSON file that is replaced whole (docs/format/logship.md).
struct Positions: Equatable, Sendable {
    struct Entry: Equatable, Sendable {
        var path: String
        /// Where the file was found first: the label of its lines, also after it was renamed.
        var name: String
        var identity: FileIdentity
        /// Everything before is stored.
        var offset: Int64
        var marks: TimeMarks
        /// When it was last open, in seconds since 1970.
        var seenAt: Int64
        // What came after the first release; it steps over these.
        var tail: FileTail?
        var place: LinePlaces.Place?
        /// Of a packed file: its size when it was read to its end; 0: it was not.
        var packedBytes: Int64?
        /// Its file was not found, and that has been reported.
        var isGapReported = false

        /// Whether it is of a rotated file that was left out on purpose.
        var wasSkipped: Bool { path != name && offset > 0 && marks.marks.isEmpty }

        /// The bytes that were read, but are not known to be stored.
        var unstoredBytes: Int64 { max(0, (marks.marks.last?.end ?? 0) - offset) }
    }

    var entries: [Entry] = []
    /// Seconds since 1970: every file that was read and modified after this has an entry.
    var horizon: Int64?

    static let version = 1
    /// Entries that are kept for files that are gone: their gzipped copies may turn up days later.
    static let keptSeconds: Int64 = 8 * 86_400
    static let keptMax = 10_000

    init() {}

    /// - Throws: ``ConfigError`` with what to do when the file is none of ours.
    init(_ bytes: [UInt8], path: String) throws(ConfigError) {
        let broken = ConfigError("\(path) is not a valid positions file; remove it to read every file from its start")
        guard let document = try? JSONValue(parsing: bytes), let files = document["files"]?.array else { throw broken }
        guard document["version"]?.integer == Int64(Self.version) else {
            throw ConfigError(
                "\(path) was written by a later version of logship; use that, or remove the file to read every log from its start")
        }
        horizon = document["horizon"]?.integer.map { max(0, $0) }
        for file in files {
            guard var entry = Entry(file) else { throw broken }
            if document["defaults"] == nil && entry.unstoredBytes > 0 { entry.marks.earlierEnd = entry.offset + entry.unstoredBytes }
            entries.append(entry)
        }
    }

    /// The file, of entries that were written before.
    static func bytes(_ entries: [[UInt8]], horizon: Int64?) -> [UInt8] {
        var out = Array("{\"version\":\(version),\"defaults\":2,\"files\":[".utf8)
        out.reserveCapacity(entries.reduce(64) { $0 + $1.count + 1 })
        for (index, entry) in entries.enumerated() {
            if index > 0 { out.append(UInt8(ascii: ",")) }
            out += entry
        }
        return out + Array(("]" + (horizon.map { ",\"horizon\":\($0)" } ?? "") + "}").utf8)
    }
}

extension Positions.Entry {
    fileprivate init?(_ file: JSONValue) {
        guard let path = file["path"]?.string, let name = file["name"]?.string, let device = file["device"]?.string.flatMap({ UInt64($0) }),
            let inode = file["inode"]?.string.flatMap({ UInt64($0) }), let count = file["head_bytes"]?.integer,
            let checksum = file["head_crc32c"]?.integer, let offset = file["offset"]?.integer, let seen = file["seen"]?.integer
        else { return nil }
        var identity = FileIdentity(device: device, inode: inode, head: [])
        identity.born = file["born"]?.integer
        identity.headCount = Int(count)
        identity.headChecksum = UInt32(truncatingIfNeeded: checksum)
        if let line = file["first_line"], let count = line[0]?.integer, (1...Int64(FileIdentity.headBytesMax)).contains(count) {
            identity.firstLine = FileTail(end: count, count: Int(count), checksum: UInt32(truncatingIfNeeded: line[1]?.integer ?? 0))
        }
        let marks = (file["marks"]?.array ?? []).compactMap { mark -> TimeMarks.Mark? in
            guard let start = mark[0]?.integer, let end = mark[1]?.integer, let time = mark[2]?.integer else { return nil }
            return TimeMarks.Mark(start: start, end: end, time: time, window: WriteWindow(mark[3]))
        }
        let cuts = (file["cuts"]?.array ?? []).compactMap(\.integer)
        self.init(path: path, name: name, identity: identity, offset: offset, marks: TimeMarks(marks: marks, cuts: cuts), seenAt: seen)
        if let tail = file["tail"], let end = tail[0]?.integer, let count = tail[1]?.integer, let checksum = tail[2]?.integer {
            self.tail = FileTail(end: end, count: Int(count), checksum: UInt32(truncatingIfNeeded: checksum))
        }
        if let place = file["place"], let start = place[0]?.integer, let time = place[1]?.integer {
            self.place = LinePlaces.Place(start: start, time: time, offset: file["place_offset"]?.integer ?? 0)
        }
        packedBytes = file["packed_bytes"]?.integer
        isGapReported = file["gap_reported"] == .boolean(true)
        self.marks.earlierEnd = file["earlier_end"]?.integer ?? 0
        guard isValid else { return nil }
    }

    /// Whether the numbers can be offsets and lengths in a file.
    private var isValid: Bool {
        (0...FileIdentity.headBytesMax).contains(identity.headCount) && offset >= 0 && seenAt >= 0 && place?.start ?? 0 >= 0
            && place?.offset ?? 0 >= 0
            && tail.map { (0...FileTail.bytesMax).contains($0.count) && $0.end >= 0 } != false
            && marks.marks.allSatisfy { $0.start >= 0 && $0.start <= $0.end }
    }

    private static func json(of mark: TimeMarks.Mark) -> JSONValue {
        var values = [mark.start, mark.end, mark.time].map { JSONValue.number("\($0)") }
        if let window = mark.window.json { values.append(window) }
        return .array(values)
    }

    var bytes: [UInt8] {
        func numbers(_ values: Int64...) -> JSONValue { .array(values.map { .number("\($0)") }) }
        var members: [(String, JSONValue)] = [
            ("path", .text(path)), ("name", .text(name)), ("device", .text("\(identity.device)")), ("inode", .text("\(identity.inode)")),
            ("head_bytes", .number("\(identity.headCount)")), ("head_crc32c", .number("\(identity.headChecksum)")),
            ("offset", .number("\(offset)")), ("seen", .number("\(seenAt)")),
            ("marks", .array(marks.marks.map(Self.json))),
            ("cuts", .array(marks.cuts.map { .number("\($0)") })),
        ]
        if let tail { members.append(("tail", numbers(tail.end, Int64(tail.count), Int64(tail.checksum)))) }
        if let line = identity.firstLine { members.append(("first_line", numbers(line.end, Int64(line.checksum)))) }
        if let born = identity.born { members.append(("born", .number("\(born)"))) }
        if let place { members.append(("place", numbers(place.start, place.time))) }
        if let place, place.offset > 0 { members.append(("place_offset", .number("\(place.offset)"))) }
        if let packedBytes { members.append(("packed_bytes", .number("\(packedBytes)"))) }
        if isGapReported { members.append(("gap_reported", .boolean(true))) }
        if marks.earlierEnd > 0 { members.append(("earlier_end", .number("\(marks.earlierEnd)"))) }
        return Array(JSONValue.members(members).text.utf8)
    }
}
