import LineReading
import LogModel

/// The rows of a push as their applications wrote them.
///
/// Forwarders wrap a container's line in JSON: `{"log":"…","container_name":"web"}`. The text of
/// `log` then counts as the line, and the other members as its metadata.
struct PushedLines {
    /// As they are stored.
    let entries: PushedEntries
    /// The same rows, unwrapped.
    private(set) var columns: EntryColumns
    /// By row, where the escaped text of a wrapped line is in the stored lines. Empty if none is.
    private var bodies: [Range<Int>?] = []

    private static let key = Array(#""log":"#.utf8)
    /// Unwrapping is worth its cost only if a line is indented, or is a part or a frame.
    private static let cues = [
        #""\t"#, #""  "#, ##""#0"##, ":in ", #""partial_"#, #":"P""#,
    ]
    .map { Array($0.utf8) }

    /// - Parameter unwrapsAll: also unwraps the streams without a cue.
    init(_ entries: PushedEntries, unwrapsAll: Bool = false) {
        self.entries = entries
        columns = entries.columns
        entries.columns.lines.withUnsafeBytes { lines in
            let wrapped = entries.streams.filter {
                Self.mayBeWrapped($0.rows, of: entries.columns, lines, needsCue: !unwrapsAll)
            }
            if !wrapped.isEmpty { unwrap(wrapped.map(\.rows), lines) }
        }
    }

    var hasWrappedRows: Bool { !bodies.isEmpty }

    func body(ofRow row: Int) -> Range<Int>? { bodies.isEmpty ? nil : bodies[row] }

    /// Whether the row ends with a line break, which some agents keep.
    func endsWithBreak(_ row: Int) -> Bool { columns.lines[columns.lineRange(row)].last == 0x0A }

    /// The size of an entry that has only this row.
    func size(ofRow row: Int) -> Int { entries.columns.lineRange(row).count }

    /// The bytes that the row adds to an entry, with a line break.
    func addedSize(ofRow row: Int) -> Int {
        body(ofRow: row).map { $0.count + 2 } ?? size(ofRow: row) + 1
    }

    private static func mayBeWrapped(
        _ rows: Range<Int>, of columns: EntryColumns, _ lines: UnsafeRawBufferPointer,
        needsCue: Bool
    ) -> Bool {
        guard let first = rows.first, let last = rows.last else { return false }
        let line = lines[columns.lineRange(first)]
        guard line.begins("{"), Bytes.find(key, in: line.buffer) != nil else { return false }
        let text = lines[line.startIndex..<columns.lineRange(last).upperBound].buffer
        return !needsCue || cues.contains { Bytes.find($0, in: text) != nil }
    }

    /// - Parameter streams: ascending.
    private mutating func unwrap(_ streams: [Range<Int>], _ lines: UnsafeRawBufferPointer) {
        let stored = entries.columns
        var unwrapped = EntryColumns()
        var text: [UInt8] = []
        var metadata: [UInt8] = []
        bodies = Array(repeating: nil, count: stored.count)
        for rows in streams {
            unwrapped.append(stored, rows: unwrapped.count..<rows.lowerBound)
            for row in rows {
                text.removeAll(keepingCapacity: true)
                metadata.removeAll(keepingCapacity: true)
                metadata += stored.metadata[stored.metadataRange(row)]
                guard let body = Self.read(stored.lineRange(row), of: lines, members: &metadata),
                    JSONEscapes.decode(lines, body, into: &text)
                else {
                    unwrapped.append(stored, rows: row..<row + 1)
                    continue
                }
                bodies[row] = body
                text.withUnsafeBytes { text in
                    metadata.withUnsafeBytes {
                        unwrapped.append(time: stored.timestamps[row], line: text, metadata: $0)
                    }
                }
            }
        }
        unwrapped.append(stored, rows: unwrapped.count..<stored.count)
        columns = unwrapped
    }

    /// Returns the range of `log`, and appends the other members as metadata.
    private static func read(
        _ line: Range<Int>, of lines: UnsafeRawBufferPointer, members pairs: inout [UInt8]
    ) -> Range<Int>? {
        var members = JSONMembers(lines, line.lowerBound, line.upperBound)
        var body: Range<Int>?
        while let member = members.next() {
            if body == nil && member.value.kind == .string && lines[member.key].equals("log") {
                body = member.value.range
            } else {
                pairs.append(
                    counted: lines[member.key].buffer, and: lines[member.value.range].buffer)
            }
        }
        guard members.fault == nil, lines[line].trimmed.ends("}") else { return nil }
        // A wrapped line has another writer than a bare one.
        key.withUnsafeBytes { pairs.append(counted: $0, and: $0) }
        return body
    }
}
