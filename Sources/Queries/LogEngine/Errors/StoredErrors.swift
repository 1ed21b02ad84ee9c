import LogModel
import LogQL
import LogScan

/// Some lines of one variant, environment and version.
public struct ErrorOccurrences: Sendable {
    public var key: ErrorKey
    public var title: String
    public var version = ""
    /// Ascending, and not empty.
    public var times: ArraySlice<Timestamp>
    /// When a user has resolved the group.
    public var resolved: Timestamp?

    public init(_ key: ErrorKey, title: String, times: ArraySlice<Timestamp>) {
        self.key = key
        self.title = title
        self.times = times
    }
}

/// What is known of a tenant's lines without reading any. Two of them tell what has changed.
public struct StoreOutline: Sendable {
    public var history: SnapshotHistory?
    /// The part of `history` in which lines may have been added, and not only erased or masked.
    public var additions: SnapshotHistory?
    /// The raw size of the segments of each UTC day.
    public var dayBytes: [Int64: Int] = [:]
    /// Covers all entries that are in no segment yet.
    public var unflushed: [TimeRange] = []
    /// Of the rules for fingerprints and variants.
    public var edition = 0
    /// A hash of the IDs of the delete requests.
    public var erasures = ""
    /// A hash of the IDs and states of the redactions; empty if there are none.
    public var redactions = ""
    /// The times of the lines that redactions cover.
    public var redacted: [TimeRange] = []
    /// Rules with `after` mask lines before this time.
    public var maskedBefore = Timestamp.min

    public init() {}
}

/// The errors of one snapshot, for a rule that decides step by step what to read.
public protocol StoredErrors {
    var outline: StoreOutline { get }
    /// False once work that can wait should be left to the next evaluation.
    var hasTime: Bool { get }
    /// False if a scan so far may have lacked lines.
    var isComplete: Bool { get }

    func forEach(
        _ query: LogQuery, in time: TimeRange, _ body: (ErrorOccurrences) -> Void
    ) async throws(QueryError)

    /// Returns one of the entries of a timestamp.
    func line(of query: LogQuery, at time: Timestamp) async throws(QueryError) -> TailLine?

    /// Whether these lines are a return after their resolution. It may read other lines.
    func hasReturned(_ errors: ErrorOccurrences) async throws(QueryError) -> Bool
}

private final class SnapshotErrors: StoredErrors {
    private static let timeMax = 15 * Timestamp.nanosecondsPerSecond

    let outline: StoreOutline
    private let context: QueryContext
    private let readable: TimeRange
    private let resolutions: ErrorResolutions
    private let elapsedMax: Int64
    private var returns: ErrorReturns
    private var lastScan: (query: LogQuery, scan: ErrorScan)?

    init(_ context: QueryContext, outline: StoreOutline, oldest: Timestamp) {
        self.context = context
        self.outline = outline
        readable = TimeRange(start: oldest, end: .max)
        resolutions = context.resolutions()
        returns = ErrorReturns(context)
        let budget = context.budget
        elapsedMax = budget.elapsed + min(Self.timeMax, (budget.nanosecondsLeft ?? .max) / 3)
    }

    var hasTime: Bool { context.budget.elapsed < elapsedMax }
    var isComplete: Bool { context.statistics.warnings.isEmpty }

    func forEach(
        _ query: LogQuery, in time: TimeRange, _ body: (ErrorOccurrences) -> Void
    ) async throws(QueryError) {
        let time = time.intersection(readable)
        if time.isEmpty { return }
        if lastScan?.query != query { lastScan = (query, try ErrorScan(query, context: context)) }
        try await lastScan?.scan.forEach(in: time) { key, title, version, times in
            var errors = ErrorOccurrences(key, title: title, times: times)
            errors.version = version
            errors.resolved = resolutions[key]
            body(errors)
        }
        context.resetScanned()
    }

    func line(of query: LogQuery, at time: Timestamp) async throws(QueryError) -> TailLine? {
        let request = LogQueryRequest(
            query: query, time: TimeRange(first: time, last: time), limit: 1)
        var found: TailLine?
        try await context.forEachLine(of: request) { found = $0 }
        try context.reserve(found?.byteCount ?? 0)
        return found
    }

    func hasReturned(_ errors: ErrorOccurrences) async throws(QueryError) -> Bool {
        guard let resolved = errors.resolved else { return false }
        let span = ErrorSpan(errors.times, version: errors.version)
        return try await returns.hasReturned(errors.key, span, resolved: resolved)
    }
}

extension QueryEngine {
    /// - Parameter oldest: earlier lines are not read.
    public func withErrors<Value: Sendable>(
        of snapshot: any LogSnapshot, outline: StoreOutline, oldest: Timestamp,
        _ body: @escaping @Sendable (any StoredErrors) async throws(QueryError) -> Value
    ) async throws(QueryError) -> (Value, QueryStatistics) {
        try await run(over: snapshot, plain: false) { (context) async throws(QueryError) in
            context.beginPipeline()
            return try await body(SnapshotErrors(context, outline: outline, oldest: oldest))
        }
    }
}
