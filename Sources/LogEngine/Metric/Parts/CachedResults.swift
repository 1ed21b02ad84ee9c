import LogModel
import LogScan

/// The result of a metric query.
struct KeptPoints: Sendable {
    var grid: StepGrid
    /// ``SnapshotHistory/mark`` and ``SnapshotHistory/keptSince`` of the data that it was made of.
    var mark: UInt64
    var keptSince: Timestamp
    var series: [StepSeries]
}

/// The states of each group in a long window.
struct WindowCounts: Sendable {
    /// The settled part of the window, which is open at its start and closed at its end, before any offset.
    var start: Timestamp
    var end: Timestamp
    /// ``SnapshotHistory/mark`` of the data that was counted.
    var mark: UInt64
    /// An encoded ``GroupTable``.
    var groups: [UInt8] = []
}

/// All entries that a log query passes in some time, which are mostly few: what is costly is to find that there are no more.
struct KeptEntries: Sendable {
    var time: TimeRange
    /// ``SnapshotHistory/mark`` of the data that was searched.
    var mark: UInt64
    var findings: LogFindings
}
