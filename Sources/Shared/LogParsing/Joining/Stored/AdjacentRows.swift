import LineReading
import LogModel

/// Chooses the stored rows that the new lines of a writer may continue, or that may continue them.
struct AdjacentRows {
    let rows: WriterRows
    let options: PushNeighbours.Options
    /// Stored rows before this position have been chosen already.
    private var start: Int
    private var reader = EntryLineReader()

    /// The lines between a message and its first frame, with the entry of that message.
    private static let rowsMax = 64
    /// Each push that continues an entry writes all of it again, up to this total.
    private static let rewrittenBytesMax = 16 << 20
    private static let millisecond = Timestamp.nanosecondsPerSecond / 1000

    init(_ rows: WriterRows, options: PushNeighbours.Options) {
        self.rows = rows
        self.options = options
        start = rows.stored.startIndex
    }

    /// Call it for ascending rows.
    mutating func before(_ row: Int) -> [Int] {
        let latest = latestStoredTime(of: rows.time(row))
        let end = rows.stored[start...].partition { rows.time($0) <= latest }
        var chosen: [Int] = []
        var bytes = 0
        var nextTime = rows.time(row)
        for stored in rows.stored[start..<end].suffix(Self.rowsMax).reversed() {
            let last = rows.columns.lastTime(ofRow: stored)
            guard last <= latest, nextTime.saturatingSubtract(last) <= PushJoiner.gapNanosecondsMax,
                bytes <= options.bytesMax, mayGrow(stored)
            else { break }
            // No row before the beginning of an entry can change it.
            if beginsEntry(chosen.last ?? row, after: stored) { break }
            chosen.append(stored)
            bytes += rows.text(stored).count
            nextTime = rows.time(stored)
        }
        if !chosen.isEmpty { start = end }
        return chosen.reversed()
    }

    /// Returns the rest of a trace that has arrived before its beginning.
    func after(_ row: Int) -> [Int] {
        let time = rows.time(row)
        let later = rows.stored[rows.stored[start...].partition { rows.time($0) <= time }...]
        guard let next = later.first, rows.isFragment(next), mayGrow(next) else { return [] }
        return [next]
    }

    /// The server moves entries with a coarse timestamp, to keep equal ones apart.
    private func latestStoredTime(of time: Timestamp) -> Timestamp {
        guard time.isMultiple(of: Self.millisecond) else { return time }
        guard options.movesCoarseTimes else { return time.saturatingAdd(1000) }
        let second = Timestamp.nanosecondsPerSecond
        return time.saturatingAdd((time.isMultiple(of: second) ? second : Self.millisecond) - 1)
    }

    private func mayGrow(_ stored: Int) -> Bool {
        let hasComeWhole = rows.columns.span(ofRow: stored) == nil && rows.hasSeveralLines(stored)
        let forms = rows.columns.replacedReferences(ofRow: stored).count
        return (options.continuesEntries || !hasComeWhole)
            && forms * rows.text(stored).count <= Self.rewrittenBytesMax
    }

    private mutating func beginsEntry(_ row: Int, after stored: Int) -> Bool {
        if rows.isPart(row) || rows.isPart(stored) { return false }
        return rows.text(row).withUnsafeBytes { text in
            rows.text(stored).withUnsafeBytes { previous in
                let lastLine = previous[...].trimmed.afterLast { $0 == 0x0A }.buffer
                return reader.read(text[...].before("\n").buffer) { line, text, _ in
                    EntryShape.certainlyBegins(line, text, after: lastLine)
                }
            }
        }
    }
}
