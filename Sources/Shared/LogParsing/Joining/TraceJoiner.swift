import LineReading
import LogModel

/// Finds the stack traces among the pushed lines of one writer.
///
/// ``EntryShape`` cuts the lines into entries, as it does for a file. An entry is joined only if it
/// has evidence of a trace, because its sender may have meant each line to stand alone.
struct TraceJoiner {
    /// The lines that ``EntryShape`` has accepted so far, by their indices in `rows`.
    private struct Extent {
        var end: Int
        /// The first line after the last evidence that seems to be other output.
        var foreignStart: Int?
        var hasTrace = false
        var hasCue: Bool
    }

    /// Agents stamp the lines of one write within this time, even with whole seconds.
    private static let gapNanosecondsMax = 2 * Timestamp.nanosecondsPerSecond
    /// A line without evidence that comes this much later is of another write.
    private static let pauseNanoseconds = Timestamp.nanosecondsPerSecond / 20

    private let pushed: PushedLines
    private let columns: EntryColumns
    private let lines: UnsafeRawBufferPointer
    private let bytesMax: Int
    private let isPlain: Bool
    private var rows: [Int] = []
    private var reader = EntryLineReader()
    private var entry: [UInt8] = []
    /// The index of the writer's first line that is not blank.
    private var firstIndex = 0

    /// - Parameter lines: the bytes of `pushed.columns.lines`.
    init(_ pushed: PushedLines, lines: UnsafeRawBufferPointer, bytesMax: Int, isPlain: Bool) {
        self.pushed = pushed
        columns = pushed.columns
        self.lines = lines
        self.bytesMax = bytesMax
        self.isPlain = isPlain
    }

    func mayHaveTrace(in rows: Range<Int>) -> Bool {
        isPlain || rows.contains { TraceCue.isIn(text(ofRow: $0)) }
    }

    /// - Parameter rows: those of one writer.
    mutating func join(_ rows: [Int], _ links: inout RowLinks) {
        self.rows = rows
        firstIndex = rows.indices.first { !text($0).allSatisfy(Bytes.isSpace) } ?? 0
        var next = 0
        while let cue = (next..<rows.count).first(where: { isPlain || hasCue($0) }) {
            next = boundary(before: cue, notBefore: next)
            while next <= cue { next = joinEntry(at: next, &links) }
        }
    }

    /// Returns the index of a line that begins an entry, whatever came before it.
    private mutating func boundary(before cue: Int, notBefore limit: Int) -> Int {
        var index = cue
        while index > limit {
            let (text, previous) = (text(index), text(index - 1))
            let begins = reader.read(text) { line, text, _ in
                EntryShape.certainlyBegins(line, text, after: previous)
            }
            if begins { break }
            index -= 1
        }
        return index
    }

    /// Returns the index of the line that begins the next entry.
    private mutating func joinEntry(at start: Int, _ links: inout RowLinks) -> Int {
        guard isSingleLine(start), start >= firstIndex else { return start + 1 }
        var (shape, isJavaLogging) = reader.read(text(start)) { [firstIndex] line, text, _ in
            (
                EntryShape(line, inBatch: text, isFirst: start == firstIndex),
                line.header.isJavaLogging
            )
        }
        var extent = Extent(end: start + 1, hasCue: hasCue(start))
        entry.removeAll(keepingCapacity: true)
        entry.append(contentsOf: text(start))
        // .NET's console and java.util.logging write an error's message on further lines.
        extend(
            &extent, from: start, &shape,
            needs: shape.isError || isJavaLogging ? .indentation : .heading)
        if isJavaLogging && !shape.isError && !shape.hasFrames { return extent.end }
        guard (extent.hasTrace || shape.isFragment) && extent.hasCue else { return extent.end }

        let end = extent.foreignStart ?? extent.end
        link(start..<end, &links)
        if shape.isFragment {
            links.markFragment(rows[start])
        } else {
            links.setLevel(shape.level, of: rows[start])
            if end == rows.count && shape.isUnfinished(entry) { links.markCut(rows[start]) }
        }
        return end
    }

    /// Joins the lines. Beyond the maximum size, a fragment begins.
    private func link(_ indices: Range<Int>, _ links: inout RowLinks) {
        var start = indices.lowerBound
        var bytes = pushed.size(ofRow: rows[start])
        for index in indices.dropFirst() {
            bytes += pushed.addedSize(ofRow: rows[index])
            guard bytes > bytesMax else { continue }
            links.join(rows[start..<index])
            links.markFragment(rows[index])
            start = index
            bytes = pushed.size(ofRow: rows[index])
        }
        links.join(rows[start..<indices.upperBound])
    }

    private mutating func extend(
        _ extent: inout Extent, from start: Int, _ shape: inout EntryShape,
        needs evidence: TraceEvidence
    ) {
        var followsEvidence = true
        while extent.end < rows.count, !shape.isComplete, mayFollow(extent.end, start: start) {
            let index = extent.end
            let line = text(index)
            let hadFrames = shape.hasFrames
            guard reader.read(line, { [entry] in shape.accept($0, $1, $2, after: entry) }) else {
                return
            }
            let isLate = gap(before: index) > Self.pauseNanoseconds
            // After other output or a pause, an exception is another error.
            if shape.evidence == .heading && hadFrames && (isLate || extent.foreignStart != nil) {
                return
            }
            extent.end += 1
            extent.hasCue = extent.hasCue || TraceCue.isIn(line)
            if shape.evidence == .absent {
                // The first such line tells whether they continue the exception's message.
                let isForeign =
                    isLate || followsEvidence && isOtherOutput(line, afterFrames: hadFrames)
                if isForeign && extent.foreignStart == nil { extent.foreignStart = index }
                followsEvidence = false
            } else if !line.allSatisfy(Bytes.isSpace) {
                extent.hasTrace = extent.hasTrace || shape.evidence >= evidence
                extent.foreignStart = nil
                followsEvidence = true
            } else if !hadFrames && !isLate && shape.hasParagraphs(entry) {
                extent.hasTrace = true
                extent.foreignStart = nil
                followsEvidence = false
            }
            entry.append(0x0A)
            entry.append(contentsOf: line)
        }
    }

    private func isOtherOutput(_ line: UnsafeRawBufferPointer, afterFrames: Bool) -> Bool {
        afterFrames
            ? !LineCues.mayEndTrace(line, after: entry) : LineCues.isNextMessage(line, after: entry)
    }

    private func mayFollow(_ index: Int, start: Int) -> Bool {
        (0...Self.gapNanosecondsMax).contains(gap(before: index)) && isSingleLine(index)
            && !RowWriters.differs(rows[index], from: rows[start], in: columns)
    }

    private func gap(before index: Int) -> Int64 {
        columns.timestamps[rows[index]].saturatingSubtract(columns.timestamps[rows[index - 1]])
    }

    /// An entry of several lines has come whole.
    private func isSingleLine(_ index: Int) -> Bool { !text(index)[...].contains(0x0A) }

    private func hasCue(_ index: Int) -> Bool { TraceCue.isIn(text(index)) }

    private func text(_ index: Int) -> UnsafeRawBufferPointer { text(ofRow: rows[index]) }

    /// Without the line break that some agents keep.
    private func text(ofRow row: Int) -> UnsafeRawBufferPointer {
        var text = lines[columns.lineRange(row)]
        if text.last == 0x0A { text = text.dropLast() }
        return (text.last == 0x0D ? text.dropLast() : text).buffer
    }
}
