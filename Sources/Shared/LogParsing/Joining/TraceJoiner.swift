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
        /// The evidence that makes the entry a trace.
        let needs: TraceEvidence
        var followsEvidence = true
        /// The outcomes within a traceback, which stay entries of their own.
        var interruptions: [Int] = []
    }

    /// Agents stamp the lines of one write within this time, even with whole seconds.
    static let gapNanosecondsMax = 2 * Timestamp.nanosecondsPerSecond
    /// A line without evidence that comes this much later is of another write.
    private static let pauseNanoseconds = Timestamp.nanosecondsPerSecond / 20
    private static let outcomeNames = OutcomeReader.attributeNames.map { Array($0.utf8) }

    private let pushed: PushedLines
    private let columns: EntryColumns
    private let lines: UnsafeRawBufferPointer
    private let bytesMax: Int
    private let isPlain: Bool
    /// The rows that may be parts of an entry although they have several lines.
    private let unfinishedRows: Set<Int>
    private var rows: [Int] = []
    private var outcomes = OutcomeReader()
    private var reader = EntryLineReader()
    private var entry: [UInt8] = []
    /// The index of the writer's first line that is not blank.
    private var firstIndex = 0
    /// Whether the writer's lines end with a line break.
    private var keepsBreaks = false

    /// - Parameter lines: the bytes of `pushed.columns.lines`.
    init(
        _ pushed: PushedLines, lines: UnsafeRawBufferPointer, for joiner: PushJoiner,
        unfinishedRows: Set<Int>
    ) {
        self.pushed = pushed
        columns = pushed.columns
        self.lines = lines
        bytesMax = joiner.bytesMax
        isPlain = joiner.isPlain
        self.unfinishedRows = unfinishedRows
    }

    func mayHaveTrace(in rows: Range<Int>) -> Bool {
        isPlain || rows.contains(where: hasCue(row:))
    }

    /// - Parameter rows: those of one writer.
    /// - Returns: whether the first rows may continue a trace of an earlier push.
    mutating func join(_ rows: [Int], _ links: inout RowLinks) -> Bool {
        self.rows = rows
        keepsBreaks = rows.last { !unfinishedRows.contains($0) }.map(pushed.endsWithBreak) ?? false
        firstIndex = rows.indices.first { !text($0).allSatisfy(Bytes.isSpace) } ?? 0
        var next = 0
        var mayContinue = false
        while let cue = (next..<rows.count).first(where: { isPlain || hasCue($0) }) {
            next = boundary(before: cue, notBefore: next)
            if next == 0 {
                mayContinue =
                    cue == 0 || !reader.read(firstLine(0)) { line, _, _ in line.header.hasTime }
            }
            while next <= cue { next = joinEntry(at: next, &links) }
        }
        return mayContinue
    }

    /// Returns the index of a line that begins an entry, whatever came before it.
    private mutating func boundary(before cue: Int, notBefore limit: Int) -> Int {
        var index = cue
        while index > limit {
            let (text, previous) = (firstLine(index), lastLine(index - 1))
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
        guard isJoinable(start), start >= firstIndex else { return start + 1 }
        var (shape, isJavaLogging) = reader.read(firstLine(start)) { [firstIndex] line, text, _ in
            (
                EntryShape(line, inBatch: text, isFirst: start == firstIndex),
                line.header.isJavaLogging
            )
        }
        // .NET's console and java.util.logging write an error's message on further lines.
        var extent = Extent(
            end: start + 1, hasCue: hasCue(start),
            needs: shape.isError || isJavaLogging ? .indentation : .heading)
        entry.removeAll(keepingCapacity: true)
        entry.append(contentsOf: firstLine(start))
        takeFurtherLines(of: start, &extent, &shape)
        extend(&extent, from: start, &shape)
        if isJavaLogging && !shape.isError && !shape.hasFrames { return extent.end }
        guard (extent.hasTrace || shape.isFragment) && extent.hasCue else { return extent.end }

        let end = extent.foreignStart ?? extent.end
        link((start..<end).filter { !extent.interruptions.contains($0) }.map { rows[$0] }, &links)
        if shape.isFragment {
            links.markFragment(rows[start])
        } else {
            links.setLevel(shape.level, of: rows[start])
            if end == rows.count && shape.isUnfinished(entry) { links.markCut(rows[start]) }
        }
        return end
    }

    /// Joins the lines. Beyond the maximum size, a fragment begins.
    private func link(_ rows: [Int], _ links: inout RowLinks) {
        var start = 0
        var bytes = pushed.size(ofRow: rows[start])
        for index in rows.indices.dropFirst() {
            bytes += pushed.addedSize(ofRow: rows[index])
            guard bytes > bytesMax else { continue }
            links.join(rows[start..<index])
            links.markFragment(rows[index])
            start = index
            bytes = pushed.size(ofRow: rows[index])
        }
        links.join(rows[start...])
    }

    private mutating func extend(_ extent: inout Extent, from start: Int, _ shape: inout EntryShape)
    {
        while extent.end < rows.count, !shape.isComplete, mayFollow(extent.end, start: start) {
            let index = extent.end
            let isInterrupted = reader.read(text(index)) { [entry] line, text, _ in
                shape.isInterrupted(by: line, text, after: entry)
            }
            if isInterrupted {
                extent.interruptions.append(index)
                extent.end += 1
                continue
            }
            let isLate = gap(before: index) > Self.pauseNanoseconds
            guard take(firstLine(index), of: index, isLate: isLate, &extent, &shape) else { return }
            extent.end += 1
            takeFurtherLines(of: index, &extent, &shape)
        }
    }

    /// The lines of one row stay together, whatever their shape.
    private mutating func takeFurtherLines(
        of index: Int, _ extent: inout Extent, _ shape: inout EntryShape
    ) {
        guard unfinishedRows.contains(rows[index]) else { return }
        let wasForeign = extent.foreignStart != nil
        for line in text(index).split(separator: 0x0A, omittingEmptySubsequences: false).dropFirst()
        {
            let line = Self.withoutBreak(line)
            if !take(line, of: index, isLate: false, &extent, &shape) {
                entry.append(0x0A)
                entry.append(contentsOf: line)
            }
            if !wasForeign { extent.foreignStart = nil }
        }
    }

    /// Returns false if the line begins another entry.
    private mutating func take(
        _ line: UnsafeRawBufferPointer, of index: Int, isLate: Bool, _ extent: inout Extent,
        _ shape: inout EntryShape
    ) -> Bool {
        let hadFrames = shape.hasFrames
        guard reader.read(line, { [entry] in shape.accept($0, $1, $2, after: entry) }) else {
            return false
        }
        // After other output or a pause, an exception is another error.
        let isAfterOutput = extent.foreignStart != nil
        if shape.evidence == .heading
            && (hadFrames ? isLate || isAfterOutput : isLate && isAfterOutput)
        {
            return false
        }
        extent.hasCue = extent.hasCue || TraceCue.isIn(line)
        if shape.evidence == .absent {
            // The first such line tells whether they continue the exception's message.
            let isForeign =
                isLate || extent.followsEvidence && isOtherOutput(line, afterFrames: hadFrames)
            if isForeign && extent.foreignStart == nil { extent.foreignStart = index }
            extent.followsEvidence = false
        } else if !line.allSatisfy(Bytes.isSpace) {
            extent.hasTrace = extent.hasTrace || shape.evidence >= extent.needs
            extent.foreignStart = nil
            extent.followsEvidence = true
        } else if !hadFrames && !isLate && shape.hasParagraphs(entry) {
            extent.hasTrace = true
            extent.foreignStart = nil
            extent.followsEvidence = false
        }
        entry.append(0x0A)
        entry.append(contentsOf: line)
        return true
    }

    private func isOtherOutput(_ line: UnsafeRawBufferPointer, afterFrames: Bool) -> Bool {
        afterFrames
            ? !LineCues.mayEndTrace(line, after: entry) : LineCues.isNextMessage(line, after: entry)
    }

    private mutating func mayFollow(_ index: Int, start: Int) -> Bool {
        (0...Self.gapNanosecondsMax).contains(gap(before: index)) && isJoinable(index)
            && !RowWriters.differs(rows[index], from: rows[start], in: columns)
            && !hasOutcomeInMetadata(index)
    }

    /// ``EntryShape`` sees only the outcomes that lines state.
    private mutating func hasOutcomeInMetadata(_ index: Int) -> Bool {
        var hasAttributes = false
        columns.withMetadata(of: rows[index]..<rows[index] + 1) { metadata in
            MetadataPairs.forEach(in: metadata) { name, value in
                let attribute = Self.outcomeNames.firstIndex { Bytes.equal(name.buffer, $0) }
                guard let attribute else { return }
                outcomes.add(attribute, value.buffer)
                hasAttributes = true
            }
        }
        return hasAttributes && outcomes.read(text(index)) != nil
    }

    private func gap(before index: Int) -> Int64 {
        let previous = rows[index - 1]
        let last =
            unfinishedRows.contains(previous)
            ? columns.lastTime(ofRow: previous) : columns.timestamps[previous]
        return columns.timestamps[rows[index]].saturatingSubtract(last)
    }

    /// Any other entry of several lines has come whole.
    private func isJoinable(_ index: Int) -> Bool {
        !text(index)[...].contains(0x0A) || unfinishedRows.contains(rows[index])
    }

    private func hasCue(_ index: Int) -> Bool { hasCue(row: rows[index]) }

    private func hasCue(row: Int) -> Bool {
        let text = text(ofRow: row)
        if unfinishedRows.isEmpty || !unfinishedRows.contains(row) { return TraceCue.isIn(text) }
        return text.split(separator: 0x0A, omittingEmptySubsequences: false).contains {
            TraceCue.isIn(Self.withoutBreak($0))
        }
    }

    private func firstLine(_ index: Int) -> UnsafeRawBufferPointer {
        guard unfinishedRows.contains(rows[index]) else { return text(index) }
        return Self.withoutBreak(text(index)[...].before("\n"))
    }

    private func lastLine(_ index: Int) -> UnsafeRawBufferPointer {
        guard unfinishedRows.contains(rows[index]) else { return text(index) }
        return text(index)[...].afterLast { $0 == 0x0A }.buffer
    }

    private func text(_ index: Int) -> UnsafeRawBufferPointer { text(ofRow: rows[index]) }

    private func text(ofRow row: Int) -> UnsafeRawBufferPointer {
        let text = lines[columns.lineRange(row)]
        let endsWithBlankLine = text.last == 0x0A && !keepsBreaks && columns.span(ofRow: row) != nil
        return endsWithBlankLine ? text.buffer : Self.withoutBreak(text)
    }

    /// Some agents keep the line break.
    private static func withoutBreak(_ line: LineText) -> UnsafeRawBufferPointer {
        let text = line.last == 0x0A ? line.dropLast() : line
        return (text.last == 0x0D ? text.dropLast() : text).buffer
    }
}
