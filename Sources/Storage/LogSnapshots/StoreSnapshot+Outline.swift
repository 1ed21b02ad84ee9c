import LogCatalog
import LogHead
import LogModel
import LogScan
import LogSegments
import LogStorage

/// Where a snapshot has entries, without I/O.
extension StoreSnapshot {
    /// Changes with the rules for fingerprints and variants.
    public static var errorEdition: Int { ErrorIndexObject.edition }

    /// The part of ``history`` in which entries may have been added.
    public var additions: SnapshotHistory? { view.additions }

    /// The raw size of the segments of each UTC day.
    public var dayBytes: [Int64: Int] {
        var sizes: [Int64: Int] = [:]
        for record in view.stored.days.lazy.flatMap(\.records) {
            for day in UTCDay.number(record.firstTime)...UTCDay.number(record.lastTime) {
                sizes[day, default: 0] += record.rawBytes
            }
        }
        return sizes
    }

    /// Covers the entries that are in no segment yet. One late entry adds only its hour.
    public var unflushedTimes: [TimeRange] {
        let hour = 3600 * Timestamp.nanosecondsPerSecond
        var hours: Set<TimeRange> = []
        var current = TimeRange(start: 0, end: 0)
        for chunk in view.heads.flatMap(\.chunks) {
            for time in chunk.timestamps where !current.contains(time) {
                let start = time.saturatingSubtract((time % hour + hour) % hour)
                current = TimeRange(start: start, end: start.saturatingAdd(hour))
                hours.insert(current)
            }
        }
        return Array(hours)
    }
}
