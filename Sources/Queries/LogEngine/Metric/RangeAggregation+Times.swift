import LogModel
import LogQL

extension RangeAggregation {
    /// Times of the entries that windows ending from `start` to `end` hold: each window is open at its start and closed at its end.
    public func times(start: Timestamp, end: Timestamp) -> TimeRange {
        let first = start.saturatingSubtract(offset).saturatingSubtract(range)
        let last = end.saturatingSubtract(offset)
        return TimeRange(start: first == .max ? .max : first + 1, end: last == .max ? .max : last + 1)
    }
}
