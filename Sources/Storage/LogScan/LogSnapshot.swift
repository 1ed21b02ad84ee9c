import LogModel

/// Which columns of the blocks a query reads.
public struct ScanColumns: OptionSet, Sendable {
    public var rawValue: Int
    public init(rawValue: Int) { self.rawValue = rawValue }

    /// Timestamps are always read.
    public static let lines = ScanColumns(rawValue: 1)
    public static let metadata = ScanColumns(rawValue: 2)
    public static let all: ScanColumns = [.lines, .metadata]
}

/// Which rows a query asks storage for, as plain data: storage knows no query language.
public struct ScanRequest: Sendable {
    public enum Order: Sendable { case oldestFirst, newestFirst }

    public var matching: LabelMatching
    public var time: TimeRange
    /// How `units` are sorted: oldest first by their first time, newest first by their last, descending.
    public var order: Order
    /// Storage may remove rows that fail from the selection. The caller still filters the rows that it gets.
    public var predicate = RowPredicate.all([]) {
        didSet {
            conditions = predicate.conjuncts.compactMap(\.lineCondition)
            let leaves = predicate.leaves
            labelNames = Set(leaves.flatMap(\.names))
            hidable = Set(leaves.filter { $0.label?.origin.place ?? .line == .line }.flatMap(\.names))
            searchedMetadataNames = Set(leaves.filter { $0.label?.origin.place == .metadata }.flatMap(\.names))
        }
    }
    /// The conjuncts of the predicate that are line filters. ``LogBatch/openRows`` reports which rows storage has decided them for.
    public private(set) var conditions: [LineCondition] = []
    /// The names that the predicate reads.
    public private(set) var labelNames: Set<String> = []
    /// Those that a stream label would hide.
    private var hidable: Set<String> = []
    /// Those whose metadata is read even beside a stream label.
    private var searchedMetadataNames: Set<String> = []
    /// Names that the streams may have as labels. Each layer adds those that it knows; see ``NameScope``.
    public var streamLabels: Set<String> = []
    /// No optimizations and no caches (`X-Sigyn-Plain: 1`): everything is read, and the predicate is left to the caller.
    public var isPlain = false
    /// If the segments need more memory than this while they are open, the scan throws ``StorageError/sliceTooLarge``.
    public var directoryBytesMax = Int.max
    /// Units with their rows are read as they need it, whatever the hints, and are in no known total.
    public var edits: [PendingEdit] = []

    public init(matching: LabelMatching, time: TimeRange, order: Order = .oldestFirst) {
        self.matching = matching
        self.time = time
        self.order = order
    }

    /// The names of the predicate and the hints that are not known to be stream labels.
    public func hidableNames(_ hints: ScanHints) -> Set<String> { hidable.union(hints.labelColumns.names).subtracting(streamLabels) }

    /// The names that have to be looked up in the metadata of a block.
    public func unboundNames(_ hints: ScanHints) -> Set<String> { hidableNames(hints).union(searchedMetadataNames) }
}

/// Projection and limit pushdown: the parts of the rows that the caller does not read, and that storage may therefore omit.
///
/// Hints are separate from the request, so that a wrapper must decide whether to forward them. ``LogSnapshot/scan(_:)`` returns whole rows.
public struct ScanHints: Sendable {
    /// The columns that are read.
    public var columns: ScanColumns
    /// The metadata names that are read; nil: all.
    public var metadataNames: Set<String>?
    /// Those of them that only the predicate reads: any value that passes may stand in for all that are not empty.
    public var filteredMetadataNames: Set<String> = []
    /// Shortens lines; nil: they are returned as stored.
    public var projection: (any LineProjection)?
    /// One for each line filter that is not exact. Storage may run all of them, so that no row is open and all can be projected.
    public var lineTesters: [any LineTester] = []
    /// The labels that may be returned beside projected lines.
    public var labelColumns = LabelColumns()
    /// Whether the caller needs ``LogBatch/storedLineLength(_:)``. Without a projection, it reads nothing else of the lines.
    public var readsLineLengths = false
    /// Whether lines are read only by the searches in the predicate, so that one line which certainly passes can stand for all such.
    public var sharesPassingLines = false
    /// The limit of a caller that filters nothing: only the first so many rows of a unit, in the order of the request, are needed.
    public var rowsMax: Int?
    /// Only the rows with these ascending timestamps are needed; nil: all are.
    public var times: [Timestamp]?
    /// Returns the last time that the caller cannot tell from a given one; nil: it needs exact timestamps. Rows of a stream that lie
    /// within one such step may all get the same timestamp in it.
    public var stepEnd: (@Sendable (Timestamp) -> Timestamp)?
    /// Whether the caller needs only the ``LogScan/indexedErrors`` of a stream's rows in some time. Those rows are then in no unit.
    public var usesErrorIndex: (@Sendable (_ stream: Labels, TimeRange) -> Bool)?
    /// Returns the last time of a step. Of the indexed errors in one, the caller needs only the first, the last and their number.
    public var errorStepEnd: (@Sendable (Timestamp) -> Timestamp)?
    /// Set if no other rows pass the caller's filters.
    public var errors: WantedErrors?
    /// Set if the caller reads ``LogScan/summarizedOutcomes``. Their rows are then in no unit.
    public var outcomes: WantedOutcomes?

    public init(columns: ScanColumns = .all, rowsMax: Int? = nil) {
        self.columns = columns
        self.rowsMax = rowsMax
    }

    /// Every row, as it is stored.
    public static let none = ScanHints()

    /// The same without the limit and with exact timestamps, for a wrapper that removes rows by their stream and time.
    public var ofColumnsOnly: ScanHints {
        var hints = self
        hints.rowsMax = nil
        hints.stepEnd = nil
        hints.usesErrorIndex = nil
        hints.outcomes = nil
        return hints
    }

    /// Whole rows, but only those with these ascending timestamps; nil: all.
    public static func wholeRows(at times: [Timestamp]?) -> ScanHints {
        var hints = ScanHints.none
        hints.times = times
        return hints
    }

    /// Whether batches must include metadata.
    public var readsMetadata: Bool { columns.contains(.metadata) && metadataNames?.isEmpty != true }

    /// Whether batches must include lines: those of all selected rows, or at least of those that the line filters have not decided.
    public func readsLines(for request: ScanRequest) -> Bool { columns.contains(.lines) || !request.conditions.isEmpty }
}

/// One block, or one part of the head, that may hold rows of the request.
public struct ScanUnit: Sendable, Equatable {
    /// Inclusive bounds of the timestamps of its rows.
    public var first: Timestamp
    public var last: Timestamp
    /// Rows in the unit, before any filter.
    public var rows: Int
    /// Raw bytes of the unit's lines, an estimate for progress and limits.
    public var bytes: Int

    /// The ingestion order of its source. Entries with the same stream and timestamp are sorted by it, and then by row.
    public var arrival: Int

    public init(first: Timestamp, last: Timestamp, rows: Int, bytes: Int, arrival: Int = 0) {
        self.first = first
        self.last = last
        self.rows = rows
        self.bytes = bytes
        self.arrival = arrival
    }
}

/// A planned request: the matching streams, and the units to read in the requested order. Units are independent, so they can be read in
/// any order and on several threads. Each row of the result is in exactly one of them.
public protocol LogScan: Sendable {
    /// Label sets of the matching streams; `LogBatch.Run.stream` is an index into it.
    var streams: StreamList { get }
    var units: [ScanUnit] { get }
    /// The segments and blocks that planning has pruned.
    var planning: QueryStatistics { get }
    /// The errors among the rows that ``ScanHints/usesErrorIndex`` has left out, with the stream numbers of this scan.
    var indexedErrors: [ErrorIndex] { get }
    /// The same for ``ScanHints/outcomes``. Each cell has the rows of one step, in which its slot lies.
    var summarizedOutcomes: [OutcomeSummary] { get }

    /// For limit pushdown: returns a timestamp that bounds the first `rows` rows, unfiltered and in the order of the request, without
    /// reading lines. Nil if it is unknown, or there are fewer rows.
    func time(ofRow rows: Int) throws(StorageError) -> Timestamp?

    /// Returns the bytes by stream and bucket that the segment indexes have, and the units that the caller must still read.
    func knownVolumes(_ buckets: TimeBuckets) throws(StorageError) -> KnownVolumes

    /// Passes on, in parts, the rows that the indexes of segments can count. The scan's predicate is not applied. Blocks on I/O.
    ///
    /// - Returns: by unit, whether all its rows were counted. Of the other units none were.
    /// - Throws: a ``StorageError``, or the error of `take`.
    func count(_ demand: CountRequest, _ take: (CountedRows) throws -> Void) throws -> [Bool]

    /// Returns the highest need of the ``ScanRequest/edits`` that may have rows in a unit; nil if none has. Blocks on I/O.
    func need(ofEditsIn unit: Int) throws(StorageError) -> PendingEdit.Need?

    /// Returns a prefetcher for the units; nil: they are all local.
    ///
    /// - Parameter mayStopEarly: only the first few units may be needed.
    func readAhead(mayStopEarly: Bool) -> (any UnitReadAhead)?

    /// Reads unit number `unit`, replacing what `batch` held (its buffers are reused). Blocks on I/O.
    ///
    /// - Parameter time: rows outside it are no longer needed, and may be omitted.
    func read(_ unit: Int, within time: TimeRange, into batch: inout LogBatch, statistics: inout QueryStatistics) throws(StorageError)
}

/// Keeps the next units of a scan in flight.
public protocol UnitReadAhead: Sendable {
    /// Call it before reading a unit, in about their order, and hold the result until the unit is read. It may block.
    func prepare(_ unit: Int, isNeeded: (_ unit: Int) -> Bool) throws(StorageError) -> any Sendable
}

extension LogScan {
    public func read(_ unit: Int, into batch: inout LogBatch, statistics: inout QueryStatistics) throws(StorageError) {
        try read(unit, within: .all, into: &batch, statistics: &statistics)
    }
}

/// Totals of the streams that match a selector: the response of index/stats.
public struct IndexTotals: Sendable, Equatable {
    public var streams = 0
    public var chunks = 0
    public var bytes = 0
    public var entries = 0

    public init() {}
}

/// One tenant's data at one moment: later pushes, flushes and merges do not change it.
///
/// Neither this protocol nor ``LogScan`` has defaults, so that a wrapper cannot lose an optimization by omission.
public protocol LogSnapshot: Sendable {
    /// Streams whose entries span a part of `time`, sorted by their text; nil matches every stream.
    func streams(matching: LabelMatching?, in time: TimeRange) throws(StorageError) -> [Labels]

    /// Adds the labels of those streams.
    func collectLabels(into found: inout DistinctLabels, matching: LabelMatching?, in time: TimeRange) throws(StorageError)

    func totals(matching: LabelMatching, in time: TimeRange) throws(StorageError) -> IndexTotals

    /// Lets the result cache check whether an earlier result is still valid; nil: results are not cached.
    var history: SnapshotHistory? { get }

    /// The time ranges and sizes of the segments that overlap `time`, without I/O. Queries choose their time slices by them.
    func extents(in time: TimeRange) -> [StoredExtent]

    /// Visits disjoint periods, within the union of `times`, whose errors are known without a scan.
    func forEachErrorSummary(
        matching: LabelMatching, within times: [TimeRange], _ body: ErrorSummary.Visitor
    ) throws(StorageError)

    /// Returns rows that may lack what the hints allow storage to omit.
    func scan(_ request: ScanRequest, _ hints: ScanHints) throws(StorageError) -> any LogScan
}

extension LogSnapshot {
    /// Whole rows.
    public func scan(_ request: ScanRequest) throws(StorageError) -> any LogScan { try scan(request, .none) }
}
