import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogScan
import LogSegments
import LogStorage

/// What one stream has in one segment or head, on one UTC day.
public struct StreamUsage: Sendable {
    public var labels: Labels
    public var first: Timestamp
    public var last: Timestamp
    public var lines: Int
    public var rawBytes: Int
    /// Its estimated part of the segment; 0 while it is unflushed.
    public var storedBytes = 0
}

extension StoreSnapshot {
    /// Whether the tenant has neither segments nor unflushed entries.
    public var isEmpty: Bool { view.stored.days.isEmpty && view.heads.allSatisfy(\.streams.isEmpty) }

    /// Reports the streams in a range of whole days from the segments' indexes, without reading a line. The stored bytes of a segment's
    /// streams add up to its size.
    ///
    /// - Parameter needsLabels: false allows a segment to be reported as one stream without labels, from its catalog record.
    public func forEachUsage(in time: TimeRange, needsLabels: Bool, _ body: (StreamUsage) throws(BudgetError) -> Void) throws(StorageError)
    {
        try view.gaps.check(time)
        let keptSince = view.horizon.lastStart
        func report(_ usage: StreamUsage) throws(BudgetError) {
            guard time.contains(usage.first) else { return }
            if usage.last >= keptSince || !view.horizon.hasExpired(usage.labels, last: usage.last) { try body(usage) }
        }
        var opened: [ScanSource] = []
        for source in sources(in: time) {
            let record = source.segment.record
            guard !needsLabels, record.firstTime >= keptSince else {
                opened.append(source)
                continue
            }
            let whole = StreamUsage(
                labels: Labels(), first: record.firstTime, last: record.lastTime, lines: record.rows, rawBytes: record.rawBytes,
                storedBytes: record.storedBytes)
            try StorageError.underBudget { () throws(BudgetError) in try report(whole) }
        }
        try view.cache.forEachReader(of: opened.map(\.segment)) { number, reader, _ throws(StorageError) in
            let table = reader.directory.streams
            let record = opened[number].segment.record
            let stored = Self.apportion(record.storedBytes, in: reader.directory)
            let starts = (0..<table.count).map { record.firstTime >= keptSince ? .min : view.horizon.start(of: table.labels($0)) }
            let isPartlyHidden = (0..<table.count).contains { table.firsts[$0] < starts[$0] && starts[$0] <= table.lasts[$0] }
            if isPartlyHidden {
                let usages = try Self.usage(fromTimesOf: reader, starts: starts, stored: stored)
                return try StorageError.underBudget { () throws(BudgetError) in for usage in usages { try report(usage) } }
            }
            try StorageError.underBudget { () throws(BudgetError) in
                try Budget.check()
                for stream in 0..<table.count {
                    try report(
                        StreamUsage(
                            labels: table.labels(stream), first: max(table.firsts[stream], record.firstTime),
                            last: min(table.lasts[stream], record.lastTime), lines: Int(table.rows[stream]),
                            rawBytes: table.rawBytes[stream], storedBytes: stored[stream]))
                }
            }
        }
        try StorageError.underBudget { () throws(BudgetError) in
            for head in view.heads {
                try Budget.check()
                for stream in head.streams.indices {
                    let start = head.streams[stream].first >= keptSince ? .min : view.horizon.start(of: head.streams[stream].labels)
                    for usage in Self.usage(of: stream, in: head, since: start) { try report(usage) }
                }
            }
        }
    }

    /// Divides a segment's size among its streams. Each block goes to the streams in it by their raw bytes, so a stream that fills
    /// blocks of its own is charged for how well it compresses.
    private static func apportion(_ storedBytes: Int, in directory: SegmentDirectory) -> [Int] {
        let table = directory.streams
        var weights = [Double](repeating: 0, count: table.count)
        func size(of run: SegmentDirectory.Run) -> Double {
            // An empty line still has a timestamp.
            Double(run.rows) * (1 + Double(table.rawBytes[run.stream]) / Double(max(1, table.rows[run.stream])))
        }
        for block in directory.blocks {
            let blockBytes = block.columns.reduce(1.0) { $0 + Double($1.storedBytes) }
            let blockSize = max(1, block.runs.reduce(0) { $0 + size(of: $1) })
            for run in block.runs { weights[run.stream] += blockBytes * size(of: run) / blockSize }
        }
        let total = max(1, weights.reduce(0, +))
        var sum = 0.0
        var assigned = 0
        // Rounding the running sum loses no byte.
        return weights.map { weight in
            sum += weight
            let end = Int((Double(storedBytes) * min(1, sum / total)).rounded())
            return end - exchange(&assigned, with: end)
        }
    }

    /// Returns one value for each stream and day, by reading the timestamps: a stream may be partly hidden.
    /// A stream's bytes are divided by its lines.
    ///
    /// - Parameters:
    ///   - starts: the first visible time of each stream.
    ///   - stored: the stored bytes of each stream.
    private static func usage(fromTimesOf reader: SegmentReader, starts: [Timestamp], stored: [Int]) throws(StorageError) -> [StreamUsage] {
        let table = reader.directory.streams
        let scratch = Scratch()
        var batch = LogBatch()
        var streams = [[Int64: StreamUsage]](repeating: [:], count: table.count)
        func count(_ rows: Int, of stream: Int, first: Timestamp, last: Timestamp) {
            let day = UTCDay.number(first)
            var usage = streams[stream][day] ?? StreamUsage(labels: table.labels(stream), first: first, last: last, lines: 0, rawBytes: 0)
            usage.first = min(usage.first, first)
            usage.last = max(usage.last, last)
            usage.lines += rows
            streams[stream][day] = usage
        }
        for (number, block) in reader.directory.blocks.enumerated() {
            _ = try reader.readTimes(number, into: &batch, scratch: scratch)
            var start = 0
            for run in block.runs {
                // A run is ordered by time.
                var times = batch.timestamps[start..<start + run.rows].drop { $0 < starts[run.stream] }
                start += run.rows
                while let first = times.first {
                    let midnight = UTCDay.end(UTCDay.number(first))
                    let sameDay = times.dropFirst().prefix { $0 < midnight }
                    count(1 + sameDay.count, of: run.stream, first: first, last: sameDay.last ?? first)
                    times = times.dropFirst(1 + sameDay.count)
                }
            }
        }
        return streams.enumerated().flatMap { stream, days in
            var lines = 0
            func part(of bytes: Int) -> Int { Int(Double(bytes) * (Double(lines) / Double(max(1, table.rows[stream])))) }
            var assignedRaw = 0
            var assignedStored = 0
            return days.values.sorted { $0.first < $1.first }.map { day in
                var day = day
                lines += day.lines
                let rawEnd = part(of: table.rawBytes[stream])
                day.rawBytes = rawEnd - exchange(&assignedRaw, with: rawEnd)
                let storedEnd = part(of: stored[stream])
                day.storedBytes = storedEnd - exchange(&assignedStored, with: storedEnd)
                return day
            }
        }
    }

    /// Returns one value for each day of a stream.
    private static func usage(of number: Int, in head: HeadColumns, since start: Timestamp) -> [StreamUsage] {
        let stream = head.streams[number]
        if stream.last < start { return [] }
        if stream.first >= start && UTCDay.number(stream.first) == UTCDay.number(stream.last) {
            return [StreamUsage(labels: stream.labels, first: stream.first, last: stream.last, lines: stream.rows, rawBytes: stream.bytes)]
        }
        var days: [Int64: StreamUsage] = [:]
        head.forEachRun(of: number) { run in
            var single = run
            for row in run.rows {
                let time = head.chunks[run.chunk].timestamps[row]
                if time < start { continue }
                single.rows = row..<row + 1
                var usage = days[UTCDay.number(time)] ?? StreamUsage(labels: stream.labels, first: time, last: time, lines: 0, rawBytes: 0)
                usage.first = min(usage.first, time)
                usage.last = max(usage.last, time)
                usage.lines += 1
                usage.rawBytes += head.byteCount(of: single)
                days[UTCDay.number(time)] = usage
            }
        }
        return Array(days.values)
    }
}
