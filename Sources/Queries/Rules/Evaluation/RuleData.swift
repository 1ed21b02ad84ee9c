import LineRules
import LogModel
import LogQL
import LogScan

/// Reads one tenant's logs for late evaluation and for the blindness check, and knows which are missing.
public struct RuleData: Sendable {
    /// The current position in the tenant's ``Arrivals``.
    public var arrivalMark: @Sendable () -> UInt64
    /// What has arrived for a demand, on any node; nil if that is unknown.
    public var history: @Sendable (RowDemand) async -> SnapshotHistory?
    public var range: Backtest.RangeQuery
    public var probe: LineProbe
    /// Calls ``ErrorReading/completed(from:)`` with a snapshot of the tenant.
    public var errors: (@Sendable (ErrorReading) async throws -> ErrorReading)?
    /// Call it before the query.
    public var sources: @Sendable (_ selectors: [[Matcher]], SourceEvidence.Windows) async -> SourceEvidence = { _, _ in SourceEvidence() }
    /// Whether the selected streams with lines in a time range have certainly had no late push since a time.
    public var werePunctual: @Sendable (_ selectors: [[Matcher]], TimeRange, _ since: Timestamp) async -> Bool = { _, _, _ in false }
    /// Returns the stored series and history that a selector matches, with their sources; nil if they cannot be read.
    public var resultSources: @Sendable ([Matcher], TimeRange) async -> [Labels: [ResultSource]]? = { _, _ in nil }
    /// Returns those of the pending redaction requests.
    public var redactors: @Sendable () -> [Redactor] = { [] }

    public init(
        arrivalMark: @escaping @Sendable () -> UInt64, history: @escaping @Sendable (RowDemand) async -> SnapshotHistory?,
        range: @escaping Backtest.RangeQuery, probe: LineProbe
    ) {
        self.arrivalMark = arrivalMark
        self.history = history
        self.range = range
        self.probe = probe
    }
}

/// What a group needs to follow the arrival of its lines.
public struct LateSource: Sendable {
    let data: RuleData
    let interval: Int64
    /// Lines that were stored before this mark are history to a new rule.
    let startMark: UInt64
    /// Returns the tenant's imports, including those that another node has just begun.
    let imports: @Sendable () async -> [ImportRange]
    /// When the group was set or loaded.
    public var loadedAt = Timestamp.min
    /// The entries of peers count as arrived when they are first fetched, however old they are.
    public var hasPeers = false
    /// How long a window can stay undecided.
    public var limit = LateSource.defaultLimit
    /// Whether the steps since the group's last evaluation are evaluated too.
    public var backfills = true
    /// Whether a group without `max_lateness` has `auto`.
    public var waitsByDefault = true
    /// Returns the ``GroupRun/unwrittenSeries`` of all the tenant's groups.
    public var unwrittenSeries: @Sendable () -> [SourceEvidence.LateStream] = { [] }

    public static let defaultLimit: Int64 = 3600 * .nanosecondsPerSecond

    /// Create it when the group is loaded.
    public init(_ data: RuleData, interval: Int64, imports: @escaping @Sendable () async -> [ImportRange]) {
        self.data = data
        self.interval = interval
        self.imports = imports
        startMark = data.arrivalMark()
    }
}
