import LogModel

/// States that a query needs only what an ``OutcomeSummary`` has of its rows.
public struct WantedOutcomes: Sendable {
    /// Whether that holds for a stream in some time.
    public var accepts: @Sendable (_ stream: Labels, TimeRange) -> Bool
    public var readsNames: Bool
    public var readsDurations = false
    /// Whether it reads the starts instead of the requests and jobs.
    public var readsStarts = false
    /// Returns the last time that the query cannot tell from a given one.
    public var stepEnd: @Sendable (Timestamp) -> Timestamp = { _ in .max }

    public init(readsNames: Bool, accepts: @escaping @Sendable (Labels, TimeRange) -> Bool) {
        self.readsNames = readsNames
        self.accepts = accepts
    }

    /// Divides the slots of a summary into those that serve the query, and those whose lines it has
    /// to read: its time or a step cuts them, or they lack their names.
    ///
    /// - Parameter streams: by the summary's stream, its new number and its time; nil drops it.
    /// - Returns: a summary with one cell for each series and step, and by old stream number the
    ///   ascending times to read.
    public func divide(
        _ summary: OutcomeSummary, streams: [(stream: Int, time: TimeRange)?]
    ) -> (served: OutcomeSummary, unserved: [Int: [TimeRange]]) {
        if readsStarts { return Self.divide(summary.startList, streams: streams) }
        var overflowing: [Int: Set<MinuteSlot>] = [:]
        for series in summary.series where readsNames && series.key.isOverflow {
            let slots = summary.cells[series.cells].lazy.map(\.slot)
            overflowing[series.key.stream, default: []].formUnion(slots)
        }
        let bins = readsDurations ? summary.bins : nil
        var writer = OutcomeSummaryWriter()
        var unserved: [Int: Set<MinuteSlot>] = [:]
        for (number, series) in summary.series.enumerated() {
            guard let (stream, time) = streams[series.key.stream] else { continue }
            let unnamed = overflowing[series.key.stream]
            var lastStepEnd: Timestamp?
            for cell in summary.cells[summary.cells(of: series, overlapping: time)] {
                let slot = cell.slot.time
                let end = stepEnd(slot.start)
                guard time.start <= slot.start, slot.end <= time.end, slot.end - 1 <= end,
                    unnamed?.contains(cell.slot) != true
                else {
                    unserved[series.key.stream, default: []].insert(cell.slot)
                    continue
                }
                writer.add(cell, bins: bins, joinsLast: exchange(&lastStepEnd, with: end) == end)
            }
            var key = series.key
            key.stream = stream
            summary.names.withBytes(number) { name in
                let none = UnsafeRawBufferPointer(start: nil, count: 0)
                writer.endSeries(key, name: readsNames ? name : none)
            }
        }
        return (writer.summary, unserved.mapValues { $0.sorted().map(\.time) })
    }

    /// A list has only the first starts of each minute, so it cannot serve the later part of one.
    private static func divide(
        _ list: StartList, streams: [(stream: Int, time: TimeRange)?]
    ) -> (served: OutcomeSummary, unserved: [Int: [TimeRange]]) {
        var streams = streams
        var unserved: [Int: [TimeRange]] = [:]
        for start in list.starts {
            guard let time = streams[start.stream]?.time, start.time < time.start else { continue }
            let end = (start.time / MinuteSlot.minute + 1).saturatingMultiply(by: MinuteSlot.minute)
            guard time.start < end else { continue }
            unserved[start.stream] = [TimeRange(start: time.start, end: end)]
            streams[start.stream]?.time.start = end
        }
        var served = OutcomeSummary()
        served.startList = list.selecting { streams[$0] }
        return (served, unserved)
    }
}
