import LogModel
import ServerSupport

/// The comparison of both servers' counts, which repairs what the first pass has missed.
extension ImportCopy {
    public struct Comparison: Sendable {
        public var source = 0
        public var target = 0
        public var read = 0
        /// Entries that the source has several times, as after a retry that reached another shard, or that the target has joined.
        public var duplicates = 0
        public var problems: [String] = []
    }

    /// Counts each day on both servers. A day that may be incomplete is copied once more.
    public mutating func compare() throws -> Comparison {
        // Metric queries count whole milliseconds, without their start and with their end.
        let (first, end) = (
            (progress.range.start + 999_998) / 1_000_000 * 1_000_000 + 1, (progress.range.end - 1) / 1_000_000 * 1_000_000 + 1
        )
        var (comparison, counter) = (Comparison(), ImportSource(target.client, batch: 1))
        defer { status.show(nil) }
        // The count is nil if the source is damaged.
        var days: [(range: TimeRange, count: Int?)] = []
        for start in stride(from: first, to: end, by: Int(ImportSource.day)) {
            let day = TimeRange(start: start, end: min(end, start + ImportSource.day))
            status.show("counting the source's lines at \(RFC3339.text(start))")
            do { days.append((day, try source.count(in: day))) } catch is ImportSource.Damage { days.append((day, nil)) }
        }
        // Lines that only the target has can hide missing ones, so a surplus proves nothing unless every line was read.
        let isAllRead = progress.lines == days.reduce(0) { $0 + ($1.count ?? 0) }
        let incompleteDays = progress.incompleteDays
        // Their days are copied again, which names those that are still missing.
        skipped = SkippedLines()
        for (day, sourceCount) in days {
            status.show("comparing counts at \(RFC3339.text(day.start))")
            let when = "\(RFC3339.text(day.start)) to \(RFC3339.text(day.end))"
            let counted = sourceCount ?? 0
            var (stored, copied) = (try counter.count(in: day), Counts(read: counted, distinct: counted))
            let isIncomplete = sourceCount == nil || [day.start, day.end - 1].map(UTCDay.number).contains(where: incompleteDays.contains)
            if isIncomplete || stored < counted || (stored > counted && counted > 0 && !isAllRead) {
                copied = try copyVerified(day, counted: counted)
                stored = try counter.count(in: day)
            }
            comparison.source += sourceCount ?? copied.read
            comparison.target += stored
            comparison.read += copied.read
            comparison.duplicates += copied.read - copied.distinct
            if sourceCount == nil { comparison.problems.append("\(when): the source is damaged, and cannot count its lines") }
            if copied.read < counted {
                // Loki splits queries, and omits a chunk that ends where a part starts. No lookback of ours reaches those parts.
                comparison.problems.append(
                    "\(when): the source counts \(counted) lines, but returns only \(copied.read); if it is Loki, set "
                        + "split_queries_by_interval: 0 in its limits during the import")
            }
            if stored < copied.distinct {
                comparison.problems.append(
                    "\(when): the target has \(stored) of \(copied.distinct) lines; check its limits, retention and delete requests, and "
                        + "its ingest rules")
            }
        }
        return comparison
    }

    /// Loki can truncate a response without an error when an internal message is too large. Bisection finds such parts, which are then
    /// read with small requests, and without relying on the list of streams.
    private mutating func copyVerified(_ range: TimeRange, counted: Int) throws -> Counts {
        var result = try copy(try streams(in: range), in: range)
        guard result.read < counted, smallerRequestsHelp else { return result }
        let middle = range.start + (range.end - range.start) / 2_000_000 * 1_000_000
        if counted <= 2000 || middle == range.start {
            let list = StreamList(labels: ImportProgress.ordered(try source.labelNames(in: range)))
            let usual = exchange(&source, with: ImportSource(source.client, batch: ImportSource.safeBatch))
            defer { source = usual }
            result = try copy(list, in: range)
            smallerRequestsHelp = result.read >= counted
            return result
        }
        result = Counts()
        for half in [TimeRange(start: range.start, end: middle), TimeRange(start: middle, end: range.end)] {
            let count = try source.count(in: half)
            if count > 0 { result += try copyVerified(half, counted: count) }
        }
        return result
    }
}
