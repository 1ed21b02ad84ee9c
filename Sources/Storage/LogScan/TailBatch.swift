import LogModel

/// The pushes that were committed since a tail last read its feed.
public struct TailBatch: Sendable {
    /// After this many dropped entries, only the first one of each further stream is listed.
    public static let droppedNamedMax = 1000
    /// Streams whose unnamed entries are counted separately.
    public static let droppedStreamsMax = 10_000

    public var pushes: [PushedEntries] = []
    /// Streams and times of entries that did not fit, up to a limit; their lines are gone.
    public private(set) var dropped: [(labels: Labels, time: Timestamp)] = []
    /// The number of further dropped entries by stream; nil: of the streams beyond the limit.
    public private(set) var droppedUnnamed: [Labels?: Int] = [:]

    /// Counts the pushes until the delivery is released.
    public var memory: Reservation?

    public init(pushes: [PushedEntries] = []) { self.pushes = pushes }

    public var isEmpty: Bool { pushes.isEmpty && dropped.isEmpty }

    /// Records a push that did not fit.
    public mutating func drop(_ push: PushedEntries) {
        for stream in push.streams {
            let isCounted = droppedUnnamed[stream.labels] != nil
            let isAdded = !isCounted && droppedUnnamed.count < Self.droppedStreamsMax
            let times = push.columns.timestamps[stream.rows].prefix(max(Self.droppedNamedMax - dropped.count, isAdded ? 1 : 0))
            dropped += times.map { (stream.labels, $0) }
            droppedUnnamed[isCounted || isAdded ? stream.labels : nil, default: 0] += stream.rows.count - times.count
        }
    }

    /// Fills the batch with the whole rows of the matching streams, as a scan does. Rows of a stream ascend by timestamp, and exact
    /// duplicates within one push are removed.
    ///
    /// - Returns: the streams that the runs refer to, with a stream repeated for each push that has it.
    public func read(matching: LabelMatching, into batch: inout LogBatch) throws(StorageError) -> [Labels] {
        var streams: [Labels] = []
        var columns = EntryColumns()
        batch.runs.removeAll(keepingCapacity: true)
        for push in pushes {
            for stream in push.streams where matching.matches(stream.labels) {
                let start = columns.count
                var entries = EntryColumns()
                if push.columns.withMetadata(of: stream.rows, JoinTag.mayReplace) {
                    // An empty entry that replaces another was never sent.
                    for row in stream.rows where !push.columns.lineRange(row).isEmpty || push.columns.replacedReferences(ofRow: row).isEmpty
                    {
                        entries.append(push.columns, rows: row..<row + 1)
                    }
                } else {
                    entries.append(push.columns, rows: stream.rows)
                }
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
