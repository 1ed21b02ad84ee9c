/// What one push brings: entries of several streams in shared columns, so that a stream costs no object but its labels.
public struct PushedEntries: Equatable, Sendable {
    /// Rows of the columns that stand side by side.
    public struct Stream: Equatable, Sendable {
        public let labels: Labels
        /// Of the labels, made once for the whole way in.
        public let hash: Int
        public var rows: Range<Int>

        public init(labels: Labels, rows: Range<Int>) {
            self.labels = labels
            self.rows = rows
            hash = labels.hashValue
        }
    }

    /// In the order of their rows, and between them they have every row.
    public private(set) var streams: [Stream] = []
    public private(set) var columns = EntryColumns()
    /// The same lines once more; nil as soon as a row comes or goes.
    public var packed: PackedLines?

    public init() {}

    /// - Precondition: the streams have the rows in their order, each row once.
    public init(streams: [Stream], columns: EntryColumns, packed: PackedLines? = nil) {
        (self.streams, self.columns, self.packed) = (streams, columns, packed)
    }

    public init(_ batches: [StreamBatch]) {
        for batch in batches { append(batch.labels, batch.entries, rows: 0..<batch.entries.count) }
    }

    public static func == (a: PushedEntries, b: PushedEntries) -> Bool { a.streams == b.streams && a.columns == b.columns }

    public var isEmpty: Bool { columns.isEmpty }
    public var count: Int { columns.count }
    public var byteCount: Int { columns.byteCount }

    /// An estimate of the memory that rows and labels take.
    public var memoryBytes: Int { streams.reduce(columns.memoryBytes) { $0 + $1.labels.memoryBytes + MemoryLayout<Stream>.stride } }

    /// Each stream with columns of its own: for tests and small tools.
    public var batches: [StreamBatch] {
        streams.map { stream in
            var entries = EntryColumns()
            entries.append(columns, rows: stream.rows)
            return StreamBatch(labels: stream.labels, entries: entries)
        }
    }

    public mutating func append(_ labels: Labels, _ entries: EntryColumns, rows: Range<Int>) {
        if rows.isEmpty { return }
        packed = nil
        let start = columns.count
        columns.append(entries, rows: rows)
        streams.append(Stream(labels: labels, rows: start..<columns.count))
    }

    /// Takes out the streams of which `isRefused` says so.
    public mutating func removeAll(where isRefused: (Stream) -> Bool) {
        let kept = streams.filter { !isRefused($0) }
        if kept.count == streams.count { return }
        let old = columns
        self = PushedEntries()
        columns.reserve(rows: old.count, bytes: old.lines.count)
        for stream in kept { append(stream.labels, old, rows: stream.rows) }
    }

    /// Gives the rows metadata in the place of what they had.
    ///
    /// - Precondition: there are as many ends as rows.
    public mutating func setMetadata(_ metadata: [UInt8], ends: [UInt32]) {
        (columns.metadata, columns.metadataEnds) = (metadata, ends)
    }
}
