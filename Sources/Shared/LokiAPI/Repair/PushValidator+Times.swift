import LogModel

extension PushValidator {
    /// The metadata of a mark, which is held in the push, in the WAL record, and compressed.
    private static let markBytes = 3 * 80

    /// By the position of their stream, returns the rows whose mark will have their sender's time.
    public func rowsDatedByArrival(in entries: PushedEntries, now: Timestamp) -> [Int: [Int]] {
        let repair = TimeRepair(limits, now: now)
        let old = entries.columns.timestamps
        guard limits.repairEntries, limits.allowStructuredMetadata,
            old.contains(where: repair.isNeeded)
        else { return [:] }
        var rows: [Int: [Int]] = [:]
        for (position, stream) in entries.streams.enumerated()
        where InternalStream(stream.labels) == nil {
            let marked = repair.undatedRows(of: stream, times: old).filter {
                !TimeRepair.isMissing(old[$0])
            }
            if !marked.isEmpty { rows[position] = marked }
        }
        return rows
    }

    /// Dates the entries from the future and those without a usable time. Call it before lines are
    /// joined, so that a line gets the same timestamp in any batch.
    ///
    /// - Throws: 413 or 429 if the marks need too much memory.
    public func repairTimes(of push: inout DecodedPush, now: Timestamp, context: RepairContext)
        throws(APIError)
    {
        let repair = TimeRepair(limits, now: now)
        let old = push.entries.columns.timestamps
        guard limits.repairEntries, old.contains(where: repair.isNeeded) else { return }
        var columns = push.entries.columns
        var repaired: Set<Int> = []
        for stream in push.entries.streams where InternalStream(stream.labels) == nil {
            for (row, time) in repair.times(of: stream, in: push.entries.columns, context) {
                columns.timestamps[row] = time
                repaired.insert(row)
            }
        }
        if repaired.isEmpty { return }
        if limits.allowStructuredMetadata {
            try Budget.current?.memory.reserve(push: repaired.count * Self.markBytes)
            columns.mark(as: .time) { row in
                guard repaired.contains(row) else { return nil }
                let original = Label(RepairMark.originalTimeName, "\(old[row])")
                return Labels(TimeRepair.isMissing(old[row]) ? [] : [original])
            }
        }
        push.entries = PushedEntries(streams: push.entries.streams, columns: columns)
        push.repairs[.time, default: 0] += repaired.count
    }
}
