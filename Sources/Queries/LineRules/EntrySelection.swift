import LogModel

/// The streams and rows of a push that a rule applies to.
public struct EntrySelection: Sendable {
    private let streams: [Bool]?
    private let rows: [Bool]?

    /// Nil selects all.
    public init(streams: [Bool]? = nil, rows: [Bool]? = nil) {
        self.streams = streams
        self.rows = rows
    }

    public func hasStream(_ index: Int) -> Bool { streams?[index] ?? true }

    /// - Precondition: the row's stream is selected.
    public func hasRow(_ row: Int) -> Bool { rows?[row] ?? true }

    /// Keeps only the rows that are true in `others`.
    public func limited(to others: [Bool]) -> EntrySelection {
        EntrySelection(streams: streams, rows: rows.map { zip($0, others).map { $0 && $1 } } ?? others)
    }
}

/// The entries that a rule has removed or changed, with the bytes of their lines and metadata before that.
public struct RuleCounts: Sendable, Equatable {
    public var lines = 0
    public var bytes = 0

    public init() {}

    public mutating func add(_ columns: EntryColumns, rows: Range<Int>) {
        lines += rows.count
        bytes += columns.byteCount(of: rows)
    }

    public mutating func add(_ other: RuleCounts) {
        lines += other.lines
        bytes += other.bytes
    }
}

extension BudgetError {
    /// Rules have made the lines or metadata of a push longer than columns can address.
    public static let columnOverflow = BudgetError.tooLarge(setting: "server.push_decoded_max", limit: Int(UInt32.max))
}
