import LogModel
import LogScan

/// The result of a metric query.
struct KeptPoints: Sendable {
    var grid: StepGrid
    var version: SnapshotHistory.Version
    var series: [StepSeries]
}

/// All entries that a log query passes in some time, which are mostly few: what is costly is to
/// find that there are no more.
struct KeptEntries: Sendable {
    var time: TimeRange
    var version: SnapshotHistory.Version
    var findings: LogFindings
}
