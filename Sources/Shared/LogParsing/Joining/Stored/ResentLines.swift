import LineReading
import LogModel

/// Finds the pushed lines that are stored already, in whichever entry.
///
/// Storage deduplicates equal entries, but a line that is sent again in another batch may be joined
/// differently. A stored entry has a line if it has its text, and its span has the line's time.
struct ResentLines {
    private struct Key: Hashable {
        let time: Timestamp
        let text: ArraySlice<UInt8>
    }

    /// Rows that must be left out.
    private(set) var omitted: Set<Int> = []
    /// Those, and the rows of entries that storage deduplicates.
    private(set) var known: Set<Int> = []

    private let rows: WriterRows
    private let endsWithMask: PushNeighbours.MaskTest?
    private var singles: [Key: [Int]] = [:]
    /// The stored entries of several pushed rows, each with the latest time of all up to it.
    private var joined: [(row: Int, reach: Timestamp)] = []
    private var latest = Timestamp.min
    /// Whether all lines so far were known, as they are when an agent starts again.
    private var isResending = true
    /// Whether all lines are taken for stored ones wherever their text allows it.
    private var assumesRetry = false

    /// So many entries with one timestamp are compared with a line.
    private static let candidatesMax = 256
    private static let partEndBytesMax = 1024

    /// - Parameters:
    ///   - endsWithMask: nil if the tenant has no masks.
    ///   - entry: returns a number that the rows of one entry of the push share.
    init(_ rows: WriterRows, endsWithMask: PushNeighbours.MaskTest?, entry: (Int) -> Int) {
        self.rows = rows
        self.endsWithMask = endsWithMask
        guard let earliest = rows.pushed.lazy.map(rows.time).min() else { return }
        for row in rows.stored {
            let last = rows.columns.lastTime(ofRow: row)
            guard last >= earliest else { continue }
            latest = max(latest, last)
            if rows.columns.span(ofRow: row) == nil {
                singles[key(row), default: []].append(row)
            } else {
                joined.append((row, latest))
            }
        }
        if latest < earliest { return }
        var entries: [ArraySlice<Int>] = []
        var rest = rows.pushed
        while let first = rest.first {
            entries.append(rest.prefix { entry($0) == entry(first) })
            rest = rest.dropFirst(entries[entries.count - 1].count)
        }
        var counts: [[Key]: Int] = [:]
        for entry in entries { counts[entry.map(key), default: 0] += 1 }
        let repeated = entries.map { counts[$0.map(key)] != 1 }
        var retry = self
        retry.assumesRetry = true
        for (entry, isRepeated) in zip(entries, repeated) where retry.isResending {
            retry.examine(entry, isRepeated: isRepeated)
        }
        if retry.isResending {
            (omitted, known) = (retry.omitted, retry.known)
            return
        }
        for (entry, isRepeated) in zip(entries, repeated) { examine(entry, isRepeated: isRepeated) }
    }

    private func key(_ row: Int) -> Key { Key(time: rows.time(row), text: rows.text(row)) }

    /// - Parameter isRepeated: the push has an equal entry. Storage then tells how many are new.
    private mutating func examine(_ entry: ArraySlice<Int>, isRepeated: Bool) {
        var rest = entry
        while let first = rest.first, let match = match(rest) {
            let matched = rest.prefix(match.count)
            let isWhole = match.isWhole && matched.count == entry.count
            let isPlain = entry.count == 1 && !rows.hasMarks(first) && !rows.hasMarks(match.stored)
            known.formUnion(matched)
            if !(isWhole && (isRepeated || isPlain)) { omitted.formUnion(matched) }
            rest = rest.dropFirst(match.count)
        }
        isResending = isResending && rest.isEmpty
    }

    /// Returns the stored entry that has the first rows, and whether it has nothing else.
    private func match(_ pushed: ArraySlice<Int>) -> (stored: Int, count: Int, isWhole: Bool)? {
        let first = pushed[pushed.startIndex]
        let time = rows.time(first)
        // At the writer's latest timestamp, a new line may equal a stored one.
        let isPast = time < latest || assumesRetry
        var best: (stored: Int, count: Int, isWhole: Bool)?
        let end = joined.partition { rows.time($0.row) <= time }
        for (stored, reach) in joined[..<end].suffix(Self.candidatesMax).reversed() {
            if reach < time { break }
            guard isPast || isResending, !rows.isLaterPart(first, than: stored) else { continue }
            for offset in offsets(
                of: first, in: stored, mayBeInside: isPast || stored == rows.stored.last)
            {
                guard let (count, isAtEnd) = overlap(of: pushed, with: stored, from: offset),
                    count > best?.count ?? 0
                else { continue }
                best = (stored, count, offset == 0 && isAtEnd)
            }
            if best == nil && hasMaskedPart(first, in: stored) { best = (stored, 1, false) }
            if best?.count == pushed.count { break }
        }
        if let best { return best }
        guard isPast || isResending || pushed.count == 1 else { return nil }
        let single = singles[key(first)]?.first {
            rows.haveSameMetadata($0, first) && !rows.isLaterPart(first, than: $0)
        }
        return single.map { ($0, 1, true) }
    }

    /// Whether a stored line has one end of a part. A mask that spans two parts changes the other.
    private func hasMaskedPart(_ row: Int, in stored: Int) -> Bool {
        let time = rows.time(row)
        let last = rows.columns.lastTime(ofRow: stored)
        guard let endsWithMask, time <= last, rows.hasPartMarks(row), !rows.hasSeveralLines(stored)
        else { return false }
        let (part, line) = (rows.text(row), rows.text(stored))
        let count = min(part.count / 3, Self.partEndBytesMax)
        let isWhole = !rows.isPart(stored)
        if time == last && isWhole {
            let end = part.suffix(min(count, part.count - rows.tokenBytes(row)))
            if end.isEmpty ? endsWithMask(line) : line.suffix(end.count) == end { return true }
        }
        guard count > 0, rows.isPart(row), time < last || isWhole else { return false }
        return line.withUnsafeBytes { line in
            [part.prefix(count), part.suffix(count)].contains {
                Bytes.find(Array($0), in: line) != nil
            }
        }
    }

    /// Returns the places in a stored entry at which a pushed row could begin.
    private func offsets(of row: Int, in stored: Int, mayBeInside: Bool) -> [Int] {
        var offsets: [Int] = []
        if rows.time(row) == rows.time(stored) && rows.haveSameMetadata(row, stored) {
            offsets.append(0)
        }
        guard mayBeInside, rows.time(row) <= rows.columns.lastTime(ofRow: stored) else {
            return offsets
        }
        let text = rows.text(stored)
        if rows.isPart(row) {
            let part = Array(rows.text(row))
            return offsets
                + text.withUnsafeBytes { Bytes.find(part, in: $0, from: 1).map { [$0] } ?? [] }
        }
        return offsets + text.indices.filter { text[$0] == 0x0A }.map { $0 - text.startIndex + 1 }
    }

    /// Returns how many rows the stored entry has from an offset: all, or all up to its own end.
    private func overlap(of pushed: ArraySlice<Int>, with stored: Int, from offset: Int)
        -> (count: Int, isAtEnd: Bool)?
    {
        let last = rows.columns.lastTime(ofRow: stored)
        var rest: ArraySlice<UInt8>? = rows.text(stored).dropFirst(offset)
        var count = 0
        for row in pushed {
            let line = rows.text(row)
            guard let text = rest, rows.time(row) <= last, text.starts(with: line),
                !rows.isLaterPart(row, than: stored)
            else { break }
            let after = text.dropFirst(line.count)
            if after.isEmpty {
                rest = nil
            } else if line.last == 0x0A {
                rest = after
            } else if after.first == 0x0A {
                rest = after.dropFirst()
            } else if rows.isPart(row) {
                rest = after
            } else {
                break
            }
            count += 1
        }
        if count == 0 { return nil }
        if count == pushed.count { return (count, rest == nil) }
        // A trace may repeat a frame, so an overlap within one timestamp proves nothing.
        let isProven = offset == 0 || rows.time(pushed[pushed.startIndex]) < last
        let endsAlike = rest == nil && rows.time(pushed[pushed.startIndex + count - 1]) == last
        return isProven && endsAlike ? (count, true) : nil
    }
}
