import LogModel

/// The pushes that were committed since a tail last read its feed.
public struct TailBatch: Sendable {
    public var pushes: [PushedEntries] = []
    /// Streams and times of entries that did not fit, up to a limit; their lines are gone.
    public var dropped: [(labels: Labels, time: Timestamp)] = []

    /// Counts the pushes until the delivery is released.
    public var memory: Reservation?

    public init(pushes: [PushedEntries] = []) { self.pushes = pushes }

    public var isEmpty: Bool { pushes.isEmpty && dropped.isEmpty }

    /// Rows of the streams that match, as a scan hands over a block: those of a stream ascend by time, exact copies within one push are
    /// there once. All lines come, and metadata.
    ///
    /// - Returns: the streams that the runs count in; one that was pushed several times is there as often.
    public func read(matching: LabelMatching, into batch: inout LogBatch) throws(StorageError) -> [Labels] {
        var streams: [Labels] = []
        var columns = EntryColumns()
        batch.runs.removeAll(keepingCapacity: true)
        for push in pushes {
            for stream in push.streams where matching.matches(stream.labels) {
                let start = columns.count
                var entries = EntryColumns()
                entries.append(push.columns, rows: stream.rows)
                columns.append(contentsOf: entries.sortedUnique())
                batch.runs.append(LogBatch.Run(stream: streams.count, rows: start..<columns.count))
                streams.append(stream.labels)
            }
        }
        batch.timestamps = columns.timestamps
        batch.lineEnds = columns.lineEnds
        batch.lines = columns.lines
        batch.selection = nil
        try MetadataDictionary.fill(&batch, ends: columns.metadataEnds, bytes: columns.metadata, names: nil)
        return streams
    }
}
