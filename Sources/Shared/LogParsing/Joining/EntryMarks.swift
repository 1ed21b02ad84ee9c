import LineReading
import LogModel

/// What joining changes in the metadata of an entry's first row.
struct EntryMarks: Equatable {
    /// The entry's beginning is in another entry.
    var isFragment = false
    /// The end of its trace is in a later push.
    var isCut = false
    /// The line has all of its parts, and no longer needs their numbers.
    var isWholeLine = false
    /// As logship would detect it.
    var level: LogLevel?
    /// The ID of the request that a Lambda function was handling.
    var request: [UInt8]?
    /// The nanoseconds from the first of several rows to the last.
    var span: Int64?
    /// The number of the last of several parts.
    var lastOrdinal: Int?

    /// Drops what the tenant does not allow, and a level that the sender has stated otherwise.
    func allowed(by joiner: PushJoiner, row: Int, of pushed: PushedLines, in labels: Labels)
        -> EntryMarks
    {
        var marks = self
        marks.isFragment = isFragment && joiner.addsMetadata
        marks.isCut = isCut && joiner.addsMetadata
        if !joiner.addsMetadata { marks.span = nil }
        guard level != nil, let fields = joiner.levelFields else {
            marks.level = nil
            return marks
        }
        func visit(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
            let isLevel = fields.rank(name).map { fields.all[$0].role == .level } == true
            if isLevel || name[...].equals("detected_level") || name[...].equals("severity_number")
            {
                marks.level = nil
            }
        }
        labels.forEach(visit)
        pushed.columns.metadata[pushed.columns.metadataRange(row)].withUnsafeBytes {
            MetadataPairs.forEach(in: $0) { visit(name: $0.buffer, value: $1.buffer) }
        }
        return marks
    }

    /// Appends the metadata with these changes, sorted by name as it was.
    func write(_ metadata: UnsafeRawBufferPointer, to out: inout [UInt8]) {
        var added =
            isFragment
            ? TraceFragment.labels : level.map { [Label("detected_level", $0.name)] } ?? []
        if isCut && !isFragment { added.append(TraceFragment.unfinishedLabel) }
        if let lastOrdinal, !isWholeLine {
            added.append(Label(LineParts.lastOrdinalName, "\(lastOrdinal)"))
        }
        if let request {
            added.append(Label("request_id", String(decoding: request, as: UTF8.self)))
        }
        if let span { added.append(Label(JoinTag.spanName, "\(span)")) }
        MetadataPairs.forEach(in: metadata) { name, value in
            while let next = added.first, !name.lexicographicallyPrecedes(next.name.utf8) {
                added.removeFirst()
                let isStated = name.elementsEqual(next.name.utf8)
                if isStated && ["error_group", "request_id"].contains(next.name) { break }
                out += MetadataCodec.encode([next])
                if isStated { return }
            }
            if !isWholeLine || !LineParts.isMark(name) {
                out.append(counted: name.buffer, and: value.buffer)
            }
        }
        out += MetadataCodec.encode(added)
    }
}
