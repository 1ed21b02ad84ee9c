import LogModel

extension TimeRange {
    public init(first: Timestamp, last: Timestamp) {
        self.init(start: first, end: last.saturatingAdd(1))
    }

    /// Returns what is left of this range without those, in ascending order.
    public func gaps(between ranges: [TimeRange]) -> [TimeRange] {
        var gaps: [TimeRange] = []
        var start = self.start
        for range in ranges.sorted(by: { $0.start < $1.start }) where !range.isEmpty {
            if range.start > start {
                gaps.append(TimeRange(start: start, end: Swift.min(range.start, end)))
            }
            start = Swift.max(start, range.end)
        }
        if start < end { gaps.append(TimeRange(start: start, end: end)) }
        return gaps.filter { !$0.isEmpty }
    }
}

extension [TimeRange] {
    /// Whether one of these ascending and disjoint ranges contains all of `time`.
    public func cover(_ time: TimeRange) -> Bool {
        let place = partition { $0.end < time.end }
        return place < count && self[place].start <= time.start
    }
}
