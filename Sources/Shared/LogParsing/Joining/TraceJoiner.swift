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
        var isFull = false
    }

    /// What the first line of an entry tells about a trace that began before it.
    private enum FirstRole {
        /// The entry is the rest of a trace.
        case frame
        /// The entry may be the rest of a trace, or of anything else.
        case continuation
        case beginning

        init(_ line: EntryLine, _ whole: UnsafeRawBufferPointer) {
            let text = line.text(in: whole)
            // Ruby reports an uncaught error behind its frame.
            if TraceEvidence.isFrame(text, kind: line.role) && text.end(of: "': ") == nil {
                self = .frame
                return
            }
            switch line.role {
            case .detail, .cause, .marker, .blank: self = .continuation
            case .indented:
                self = TraceLine(text[...].trimmed.buffer).level == nil ? .continuation : .beginning
            default: self = .beginning
            }
        }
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
    /// The index of the line that has not fitted into the entry before it.
    private var overflow: Int?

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
        overflow = nil
        var next = 0
        while let cue = (next..<rows.count).first(where: { isPlain || hasCue($0) }) {
            if overflow != next { next = boundary(before: cue, notBefore: next) }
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
        guard isSingleLine(start) else { return start + 1 }
        let (first, role) = reader.read(text(start)) { line, text, _ in
            (line, FirstRole(line, text))
        }
        let isFragment = overflow == start || role == .frame || role == .continuation && start == 0
        var shape =
            isFragment
            ? EntryShape(fragment: first, isOfPython: isOfPython(at: start)) : EntryShape(first)
        var extent = Extent(end: start + 1, hasCue: hasCue(start))
        extent.hasTrace = overflow == start || role == .frame
        entry.removeAll(keepingCapacity: true)
        entry.append(contentsOf: text(start))
        // .NET's console and java.util.logging write an error's message on further lines.
        let isError = !isFragment && first.level?.rawValue ?? 0 >= LogLevel.error.rawValue
        extend(
            &extent, from: start, &shape,
            needs: isError || first.header.isJavaLogging ? .indentation : .trace)
        if first.header.isJavaLogging && !shape.isError && !shape.hasFrames { return extent.end }

        guard extent.hasTrace && extent.hasCue else { return isFragment ? start + 1 : extent.end }
        if extent.isFull { overflow = extent.end }
        let end = extent.isFull ? extent.end : extent.foreignStart ?? extent.end
        links.join(rows[start..<end])
        if isFragment {
            links.markFragment(rows[start])
        } else {
            links.setLevel(shape.level, of: rows[start])
            // Lambda prints the exception before its traceback.
            let isCut = end == rows.count && shape.isUnfinished && !text(start).has("[ERROR] ")
            if isCut { links.markCut(rows[start]) }
        }
        return end
    }

    private mutating func extend(
        _ extent: inout Extent, from start: Int, _ shape: inout EntryShape,
        needs evidence: TraceEvidence
    ) {
        var bytes = pushed.size(ofRow: rows[start])
        var followsEvidence = true
        while extent.end < rows.count, !shape.isComplete, mayFollow(extent.end, start: start) {
            let index = extent.end
            let line = text(index)
            guard reader.read(line, { [entry] in shape.accept($0, $1, $2, after: entry) }) else {
                return
            }
            bytes += pushed.addedSize(ofRow: rows[index])
            if bytes > bytesMax {
                extent.isFull = true
                return
            }
            extent.end += 1
            extent.hasCue = extent.hasCue || TraceCue.isIn(line)
            if shape.evidence == .absent {
                // The first such line tells whether they continue the exception's message.
                let isForeign =
                    gap(before: index) > Self.pauseNanoseconds
                    || followsEvidence && LineCues.isNextMessage(line, after: entry)
                if isForeign && extent.foreignStart == nil { extent.foreignStart = index }
                followsEvidence = false
            } else if !line.allSatisfy(Bytes.isSpace) {
                extent.hasTrace = extent.hasTrace || shape.evidence >= evidence
                followsEvidence = true
                extent.foreignStart = nil
            }
            entry.append(0x0A)
            entry.append(contentsOf: line)
        }
    }

    private func mayFollow(_ index: Int, start: Int) -> Bool {
        (0...Self.gapNanosecondsMax).contains(gap(before: index)) && isSingleLine(index)
            && !RowWriters.differs(rows[index], from: rows[start], in: columns)
    }

    /// Whether a fragment is of a traceback, which ends with its exception instead of beginning
    /// with it.
    private func isOfPython(at start: Int) -> Bool {
        // Source code, and a line that marks a part of it, stand between two frames.
        for index in start..<min(start + 3, rows.count) {
            let line = EntryLine(text(index))
            let text = line.text(in: text(index))
            if text[...].trimmed.begins("File \"") { return true }
            if line.role == .frame { return false }
            guard line.role == .indented || line.role == .marker else {
                let isException = line.role == .exception || line.role == .qualifiedException
                let isLast =
                    index + 1 == rows.count || self.text(index + 1).first?.isOne(of: " \t") != true
                return index > start && isException && isLast
            }
        }
        return false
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
