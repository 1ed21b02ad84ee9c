import LineReading
import LogModel

/// Which rows of a push continue which, and the entries that this makes.
struct RowLinks {
    private struct Link {
        var next: Int?
        var isContinuation = false
        var marks = EntryMarks()
    }

    private let rowCount: Int
    /// Parts are joined without a line break.
    private let joinsParts: Bool
    /// By row; empty as long as nothing changes.
    private var links: [Link] = []

    init(rowCount: Int, joinsParts: Bool) {
        self.rowCount = rowCount
        self.joinsParts = joinsParts
    }

    /// - Parameter rows: ascending, and of one stream.
    mutating func join(_ rows: ArraySlice<Int>) {
        for (row, next) in zip(rows, rows.dropFirst()) {
            self[row].next = next
            self[next].isContinuation = true
        }
    }

    /// For each row, whether it is one of several in its entry; nil if none is.
    var joinedRows: [Bool]? {
        let rows = links.map { $0.next != nil || $0.isContinuation }
        return rows.contains(true) ? rows : nil
    }

    /// Whether one of the rows is joined or marked.
    func changes(_ rows: Range<Int>) -> Bool {
        !links.isEmpty && links[rows].contains { $0.next != nil || $0.marks != EntryMarks() }
    }

    /// Marks the first row of an entry whose beginning is in another entry.
    mutating func markFragment(_ row: Int) { self[row].marks.isFragment = true }

    /// Marks the first row of a line that has all of its parts, and no longer needs their numbers.
    mutating func markWholeLine(_ row: Int) { self[row].marks.isWholeLine = true }

    /// Marks the first row of a trace whose end is missing.
    mutating func markCut(_ row: Int) { self[row].marks.isCut = true }

    mutating func setRequest(_ identifier: [UInt8], of row: Int) {
        self[row].marks.request = identifier
    }

    mutating func setLastOrdinal(_ ordinal: Int, of row: Int) {
        self[row].marks.lastOrdinal = ordinal
    }

    mutating func setLevel(_ level: LogLevel?, of row: Int) { self[row].marks.level = level }

    private subscript(row: Int) -> Link {
        get { links.isEmpty ? Link() : links[row] }
        set {
            if links.isEmpty { links = Array(repeating: Link(), count: rowCount) }
            links[row] = newValue
        }
    }

    /// An entry has the time and metadata of its first row. Returns nil if nothing changes.
    func apply(to pushed: PushedLines, by joiner: PushJoiner) -> PushJoiner.Joined? {
        if links.isEmpty { return nil }
        let old = pushed.entries.columns
        var columns = EntryColumns()
        columns.reserve(rows: rowCount, bytes: old.lines.count + rowCount)
        var streams = pushed.entries.streams
        var newRows = [Int](repeating: 0, count: rowCount)
        var text: [UInt8] = []
        var marked: [UInt8] = []
        old.lines.withUnsafeBytes { lines in
            old.metadata.withUnsafeBytes { allMetadata in
                for index in streams.indices {
                    let start = columns.count
                    for row in streams[index].rows where !links[row].isContinuation {
                        let link = links[row]
                        let time = old.timestamps[row]
                        let metadata = allMetadata[old.metadataRange(row)].buffer
                        var last = row
                        for member in sequence(first: row, next: { links[$0].next }) {
                            newRows[member] = columns.count
                            last = member
                        }
                        if link.next == nil && link.marks == EntryMarks() {
                            columns.append(
                                time: time, line: lines[old.lineRange(row)].buffer,
                                metadata: metadata)
                            continue
                        }
                        writeEntry(at: row, of: pushed, lines, to: &text)
                        var marks = link.marks
                        if last != row {
                            marks.span = max(0, old.lastTime(ofRow: last).saturatingSubtract(time))
                        }
                        marks = marks.allowed(
                            by: joiner, row: row, of: pushed, in: streams[index].labels)
                        marked.removeAll(keepingCapacity: true)
                        marks.write(metadata, to: &marked)
                        marked.withUnsafeBytes { metadata in
                            text.withUnsafeBytes {
                                columns.append(time: time, line: $0, metadata: metadata)
                            }
                        }
                    }
                    streams[index].rows = start..<columns.count
                }
            }
        }
        columns.trim()
        return PushJoiner.Joined(
            entries: PushedEntries(streams: streams, columns: columns), rows: newRows)
    }

    /// Wrapped lines are joined inside the wrapper of the first.
    private func writeEntry(
        at first: Int, of pushed: PushedLines, _ lines: UnsafeRawBufferPointer,
        to text: inout [UInt8]
    ) {
        func body(_ row: Int) -> Range<Int> {
            pushed.body(ofRow: row) ?? pushed.entries.columns.lineRange(row)
        }
        let whole = pushed.entries.columns.lineRange(first)
        let isWrapped = pushed.body(ofRow: first) != nil
        text.removeAll(keepingCapacity: true)
        text.append(contentsOf: lines[whole.lowerBound..<body(first).upperBound].buffer)
        var last = first
        while let next = links[last].next {
            // Unless its sender keeps line breaks, a joined entry that has one ends with a blank line.
            let isTerminated =
                pushed.endsWithBreak(last)
                && (pushed.endsWithBreak(next) || pushed.columns.span(ofRow: last) == nil)
            if !joinsParts && !isTerminated {
                if isWrapped { text += #"\n"#.utf8 } else { text.append(0x0A) }
            }
            text.append(contentsOf: lines[body(next)].buffer)
            last = next
        }
        text.append(contentsOf: lines[body(first).upperBound..<whole.upperBound].buffer)
    }
}
