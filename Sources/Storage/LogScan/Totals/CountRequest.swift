import LogModel

/// What a query that only counts rows can tell apart.
public struct CountRequest {
    /// The pane of a time, or nil if it is in none, and the last time with the same result.
    public typealias Pane = (number: Int?, sameTo: Timestamp)

    /// The metadata that it reads; nil: all.
    public var names: Set<String>?
    /// Those of them that it does not read where the stream has a label of the same name.
    public var hidableNames: Set<String> = []
    public var countsBytes = false
    /// Tests of text, of which storage counts only the passing rows.
    public var textFilter: RowPredicate?
    public let pane: (Timestamp) -> Pane

    public init(pane: @escaping (Timestamp) -> Pane) { self.pane = pane }
}

/// Rows that storage has counted without reading their blocks.
public struct CountedRows {
    public struct Total {
        /// A row of ``CountedRows/kinds``.
        public var kind: Int
        public var pane: Int
        public var rows: Int
        /// Of their lines, if the request counts bytes.
        public var bytes: Int

        @inlinable
        public init(kind: Int, pane: Int, rows: Int, bytes: Int) {
            self.kind = kind
            self.pane = pane
            self.rows = rows
            self.bytes = bytes
        }
    }

    /// A run of one row, without a line or a time, for each pair of stream and metadata.
    public var kinds = LogBatch()
    public var totals: [Total] = []

    public init() {}
}
