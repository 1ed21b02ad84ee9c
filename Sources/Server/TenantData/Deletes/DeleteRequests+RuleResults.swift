import LogCatalog
import LogEngine
import LogModel
import LokiAPI

/// Hiding lines ends the alerts and series that were made of them. Those ends are written after the range
/// of the request, and would name what it erases.
extension DeleteRequests {
    /// A request whose range ends at most this long before its creation means "until now".
    private static let presentTolerance: Int64 = 600 * .nanosecondsPerSecond

    /// Dates such ends back into the range of a pending request, so that they share the fate of the
    /// other entries, and leaves them out for a processed one.
    func coveringEnds(_ results: PushedEntries, tenant: String) throws(StorageError)
        -> PushedEntries
    {
        var entries = results
        for record in deleteRecords(tenant)
        where record.end >= record.created.saturatingSubtract(Self.presentTolerance) {
            let columns = entries.columns
            let ends = Set(
                columns.timestamps.indices.filter { Self.isEnd($0, in: columns, after: record) })
            if ends.isEmpty { continue }
            let covered: [UInt32]
            do {
                let tombstone = try Self.tombstone(record.query, .min, .max)
                covered = try entries.rows(of: [tombstone]).filter { ends.contains(Int($0)) }
            } catch { throw StorageError(.unavailable, "cannot apply delete request \(record.id)") }
            if record.state == .processed {
                entries = entries.removing(Set(covered))
            } else {
                var times = columns.timestamps
                for row in covered { times[Int(row)] = record.end }
                entries.setTimestamps(times)
            }
        }
        return entries
    }

    private static func isEnd(_ row: Int, in columns: EntryColumns, after record: DeleteRecord)
        -> Bool
    {
        let delay = columns.timestamps[row].saturatingSubtract(record.end)
        let line = columns.lines[columns.lineRange(row)]
        if delay <= 0 { return false }
        if line.elementsEqual(SampleLine.end.utf8) { return delay <= UTCDay.nanoseconds }
        // Any other sample is not JSON.
        guard case .success(let alert) = Result(catching: { try JSONValue(parsing: Array(line)) }),
            let text = alert["active_at"]?.string, let activeAt = TimeText.rfc3339(text)
        else { return false }
        return activeAt >= record.start && activeAt <= max(record.end, record.created)
    }
}
