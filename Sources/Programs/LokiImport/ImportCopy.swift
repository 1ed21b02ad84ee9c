import APIClient
import LogModel
import LokiAPI
import ServerSupport

/// Copies lines from one server to another: day by day, oldest first, and within a day a few streams at a time.
public struct ImportCopy {
    /// Streams that need several pages are read in groups of the smallest size. Larger groups must fit into one page.
    private static let groupSizes = 4...256
    private static let hourlyListingMin = 100
    /// The precision with which damage in the source is skipped.
    private static let damageSpan = 300 * Timestamp.nanosecondsPerSecond

    /// Rows of the source, and how many different entries they are.
    struct Counts {
        var read = 0
        var distinct = 0

        static func += (sum: inout Counts, other: Counts) {
            sum.read += other.read
            sum.distinct += other.distinct
        }
    }

    var source: ImportSource
    public private(set) var target: ImportTarget
    public private(set) var progress: ImportProgress
    var skipped = SkippedLines()
    let status = ImportStatus()
    /// False once even the smallest requests have returned fewer lines than the source counts.
    var smallerRequestsHelp = true
    /// Lists streams, with a time span of its own; nil once the source has refused to.
    private var lister: ImportSource?
    private var groupSize = groupSizes.lowerBound
    /// The state file, during the first pass.
    private var path: String?
    /// 0: no limit.
    private let bytesPerSecond: Double
    private let clock = WallClock.system

    public init(source: ImportSource, target: ImportTarget, bytesPerSecond: Double, progress: ImportProgress) {
        (self.source, self.target, self.bytesPerSecond, self.progress) = (source, target, bytesPerSecond, progress)
        lister = ImportSource(source.client, batch: 1)
    }

    /// Names the lines that could not be copied.
    public var skippedLines: [String] { skipped.descriptions }

    /// - Parameter path: the state file, which is written after each acknowledged batch.
    public mutating func run(savingTo path: String) throws {
        self.path = path
        defer {
            self.path = nil
            status.show(nil)
        }
        try progress.write(path)
        while progress.day.start < progress.range.end {
            let day = TimeRange(start: progress.day.start, end: min(progress.range.end, UTCDay.end(UTCDay.number(progress.day.start))))
            status.show("\(progress.lines) lines read; listing the streams at \(RFC3339.text(day.start))")
            _ = try copy(try streams(in: day), in: day, resuming: progress.day)
            progress.day = ImportProgress.Day(start: day.end)
            try progress.write(path)
        }
    }

    mutating func streams(in range: TimeRange) throws -> StreamList {
        do {
            if let streams = try lister?.streams(in: range) {
                var list = StreamList(streams: streams)
                if streams.count >= Self.hourlyListingMin { try addLifetimes(to: &list, in: range) }
                return list
            }
        } catch {
            let cause = (error as? CommandFailure)?.sentence ?? "\(error)"
            StandardError.print("warning: cannot list the streams, so each request reads all of them and costs the source more: \(cause)")
            // After timeouts, another day may have fewer streams.
            if lister?.lastError?.isTransient == false { lister = nil }
        }
        return StreamList(labels: path == nil ? ImportProgress.ordered(try source.labelNames(in: range)) : progress.labels)
    }

    /// Loki runs a query for each hour of a range, also for hours without lines. With many groups, listing each hour costs less.
    private mutating func addLifetimes(to list: inout StreamList, in range: TimeRange) throws {
        let hour = 3600 * Timestamp.nanosecondsPerSecond
        for start in stride(from: range.start - range.start % hour, to: range.end, by: Int(hour)) {
            let part = range.intersection(TimeRange(start: start, end: start + hour))
            list.add(try lister?.streams(in: part) ?? [], activeIn: part)
        }
    }

    /// Copies a range, group by group.
    mutating func copy(_ list: StreamList, in range: TimeRange, resuming day: ImportProgress.Day? = nil) throws -> Counts {
        for labels in list.unselectable {
            skip(Skip(streams: labels.description, range: range, reason: "no query can select them, as each label name is a LogQL keyword"))
        }
        var counts = Counts()
        var index = list.count(through: day?.copied ?? "")
        // The items before `end` are copied up to `time`.
        var begun = (end: list.count(through: day?.copying ?? ""), time: day?.time ?? range.start)
        while index < list.positions.count {
            let group = list.group(index..<min(index + groupSize, index < begun.end ? begun.end : list.positions.count))
            var rest = range.intersection(group.lifetime)
            if index < begun.end { rest.start = max(rest.start, begun.time) }
            let before = counts.read
            do {
                try copy(group, of: list, in: range, rest: &rest, counts: &counts)
            } catch is ImportSource.Damage {
                // Only the damaged stream is skipped.
                if index >= begun.end || rest.start > begun.time { begun = (group.indices.upperBound, rest.start) }
                groupSize = 1
                continue
            }
            guard rest.isEmpty else {
                groupSize = max(Self.groupSizes.lowerBound, group.indices.count / 4)
                continue
            }
            let fitting = 7 * min(source.limit, 1 << 30) * group.indices.count / (10 * max(1, counts.read - before))
            groupSize = max(Self.groupSizes.lowerBound, min(Self.groupSizes.upperBound, 4 * groupSize, fitting))
            index = group.indices.upperBound
        }
        return counts
    }

    /// - Parameter rest: advances with each batch. It stays as it is if a large group does not fit into one page.
    /// - Throws: ``ImportSource/Damage`` only for a group of several streams.
    private mutating func copy(
        _ group: StreamList.Group, of list: StreamList, in range: TimeRange, rest: inout TimeRange, counts: inout Counts
    ) throws {
        var mustFit = group.indices.count > Self.groupSizes.lowerBound
        // Narrows the requests down to the damage.
        var narrowedEnd = Timestamp.min
        while !rest.isEmpty {
            show(group, of: list, in: range, at: rest.start)
            let began = clock.now()
            let part = TimeRange(start: rest.start, end: narrowedEnd > rest.start ? narrowedEnd : rest.end)
            let batch: ImportSource.Batch?
            do {
                batch = mustFit ? try source.onePage(group.selector, in: part) : try source.next(group.selector, in: part)
            } catch let damage as ImportSource.Damage where group.indices.count == 1 {
                let failed = TimeRange(start: rest.start, end: damage.end)
                if failed.end - failed.start > Self.damageSpan {
                    narrowedEnd = failed.start + (failed.end - failed.start) / 2
                    continue
                }
                skip(
                    Skip(streams: group.selector.replacing(StreamSelector.userStreams, with: ""), range: failed, reason: damage.description)
                )
                batch = ImportSource.Batch(rows: [], end: failed.end)
            }
            guard let batch else { return }
            let rows = list.rows(batch.rows, of: group)
            let stored = try target.store(rows)
            for found in batch.skips + stored.skips { skip(found) }
            counts += Counts(read: rows.count, distinct: stored.distinct)
            rest.start = batch.end
            mustFit = false
            try save(group, of: list, rows: rows, rest: rest)
            pace(rows, since: began)
        }
    }

    private mutating func skip(_ skip: Skip) {
        if skipped.add(skip), path != nil { StandardError.print("warning: skipping " + skip.description) }
        progress.incompleteDays.formUnion(UTCDay.number(skip.range.start)...UTCDay.number(skip.range.end - 1))
    }

    private mutating func save(_ group: StreamList.Group, of list: StreamList, rows: [LogRow], rest: TimeRange) throws {
        guard let path else { return }
        if progress.origin == nil { progress.origin = rows.first?.entry.time }
        progress.lines += rows.count
        progress.day.copying = list.positions[group.indices.upperBound - 1]
        progress.day.time = rest.start
        if rest.isEmpty { progress.day.copied = progress.day.copying }
        try progress.write(path)
    }

    private func pace(_ rows: [LogRow], since began: Timestamp) {
        guard let rate = [bytesPerSecond, target.bytesPerSecond].filter({ $0 > 0 }).min() else { return }
        let seconds = Double(rows.reduce(0) { $0 + $1.entry.line.count + $1.entry.structuredMetadata.encoded.count }) / rate
        OwnThread.sleep(seconds: min(seconds - Double(clock.now() - began) / 1e9, 60))
    }

    /// The percentage counts from the first line, so days without lines before it are not progress.
    private func show(_ group: StreamList.Group, of list: StreamList, in day: TimeRange, at time: Timestamp) {
        let place = "stream \(group.indices.lowerBound + 1) of \(list.positions.count) is at \(RFC3339.text(time))"
        guard path != nil else { return status.show("copying again; " + place) }
        let origin = progress.origin ?? day.end
        let start = max(day.start, origin)
        let ofGroup = Double(max(0, time - start)) / Double(max(1, day.end - start))
        let ofDay = (Double(group.indices.lowerBound) + ofGroup * Double(group.indices.count)) / Double(list.positions.count)
        let done = (Double(start - origin) + ofDay * Double(day.end - start)) / Double(max(1, progress.range.end - origin))
        status.show("\(progress.lines) lines read, \(Int(100 * done))% of the range; " + place)
    }
}
