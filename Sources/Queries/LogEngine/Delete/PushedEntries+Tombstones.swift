import LogModel
import LogScan

extension PushedEntries {
    /// Returns the entries that no tombstone covers, in their order; nil if that is all of them.
    public func without(_ tombstones: [Tombstone]) throws(QueryError) -> PushedEntries? {
        let covered = try rows(of: tombstones)
        return covered.isEmpty ? nil : removing(Set(covered))
    }

    /// Returns the rows that a tombstone covers, ascending.
    public func rows(of tombstones: [Tombstone]) throws(QueryError) -> [UInt32] {
        guard !tombstones.isEmpty, let oldest = columns.timestamps.min() else { return [] }
        var eraser = try RowEraser(tombstones.filter { $0.time.end > oldest }, streams: StreamList(streams.map(\.labels)))
        if eraser.isIdle { return [] }
        let covered = try eraser.rows(of: try unsortedBatch())
        // A regular expression that the deadline has interrupted has an arbitrary result.
        try QueryError.underBudget(Budget.check)
        return covered
    }

    /// Returns a batch with the same row numbers. A stream has a new run wherever its timestamps descend.
    private func unsortedBatch() throws(QueryError) -> LogBatch {
        var batch = LogBatch()
        batch.timestamps = columns.timestamps
        batch.lineEnds = columns.lineEnds
        batch.lines = columns.lines
        for (number, stream) in streams.enumerated() {
            var start = stream.rows.lowerBound
            for row in stream.rows where row + 1 == stream.rows.upperBound || batch.timestamps[row + 1] < batch.timestamps[row] {
                batch.runs.append(LogBatch.Run(stream: number, rows: start..<row + 1))
                start = row + 1
            }
        }
        do throws(StorageError) {
            try MetadataDictionary.fill(&batch, ends: columns.metadataEnds, bytes: columns.metadata, names: nil)
        } catch { throw QueryError(error) }
        return batch
    }

    public func removing(_ rows: Set<UInt32>) -> PushedEntries {
        var keptStreams: [Stream] = []
        var keptColumns = EntryColumns()
        for var stream in streams {
            let start = keptColumns.count
            for row in stream.rows where !rows.contains(UInt32(row)) { keptColumns.append(columns, rows: row..<row + 1) }
            stream.rows = start..<keptColumns.count
            if !stream.rows.isEmpty { keptStreams.append(stream) }
        }
        return PushedEntries(streams: keptStreams, columns: keptColumns)
    }
}
