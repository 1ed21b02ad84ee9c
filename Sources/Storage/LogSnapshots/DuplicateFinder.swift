import LogColumns
import LogHead
import LogModel
import LogSegments
import ObjectStores

/// Finds rows that an earlier source holds too: duplicates, as ``DistinctEntries`` defines them, count once, also across segments.
/// It also finds the rows that ``Replacements`` removes, in any source.
///
/// Sources whose times of a stream do not overlap cannot share rows, which is the rule: then nothing is read. What two segments share is looked for
/// once and then known (``KnownCopies``). For the rest, the overlapping sources are read once, a range of streams at a time: times tell which rows may
/// have copies, and the contents of those alone are looked at.
final class DuplicateFinder: Sendable {
    typealias Place = Contests.Place

    /// A row of a head that an earlier source has.
    struct Copy: Sendable {
        var time: Timestamp
        /// Its number among the rows of that time that its stream has in its source.
        var ofTime: Int
    }

    /// What a task has found.
    struct Found: Sendable {
        /// Of segments: numbers among all rows that the stream has there, ascending.
        var rows: [Place: [UInt32]] = [:]
        /// Of heads.
        var copies: [Place: [Copy]] = [:]
        /// Of `rows` those that one other segment has or replaces.
        var shared: [Place: [Int: [UInt32]]] = [:]
    }

    private enum Progress {
        case running
        case done(Found)
    }

    /// Rows that are gone through together: few enough for all threads of a query to have some.
    private static let rowsAtOnce = 1 << 16
    /// So many tasks are done before anybody asks for what they find, by so many threads.
    private static let tasksAhead = 64
    private static let threadsAhead = 4

    let readers: [SegmentReader]
    let heads: [HeadColumns]
    let numbers: [[Int32]]
    let scratch: ScratchPool
    let places: StreamPlaces
    let tagKey: TagKey
    private let segments: [UInt64]
    private let known: KnownCopies?
    private let contests: Contests
    /// Pieces of work: the time that each is about. One of many streams is about all time.
    private let tasks: [TimeRange]
    /// By contest: the tasks that go through its stream.
    private let tasksOfContest: [Range<Int>]
    private let progress = Monitor<[Int: Progress]>([:])

    /// - Parameters:
    ///   - segments: numbers of those that are read.
    ///   - numbers: of each source, readers before heads: its stream number → number in the scan, -1: none.
    ///   - time: no other rows are asked about.
    ///   - isPlain: everything is looked for anew.
    init(
        readers: [SegmentReader], segments: [UInt64], numbers: [[Int32]], places: StreamPlaces, time: TimeRange, cache: SegmentCache,
        tenant: String, isPlain: Bool, meter: inout Meter
    ) throws(BudgetError) {
        (self.readers, self.segments, heads, self.numbers, scratch) = (readers, segments, places.heads, numbers, cache.scratch)
        self.places = places
        tagKey = cache.tagKey(of: tenant)
        known = isPlain ? nil : cache.copies
        var replacing: [Int: Bool] = [:]
        contests = try Contests(places, segments: segments, time: time, copies: known, meter: &meter) { extent in
            if extent.source >= readers.count {
                return places.heads[extent.source - readers.count].streams[Int(extent.local)].mayReplaceEntries
            }
            let mayReplace = replacing[extent.source] ?? readers[extent.source].mayReplaceEntries
            replacing[extent.source] = mayReplace
            return mayReplace
        }
        let compared = contests.compared
        var tasks: [TimeRange] = []
        var tasksOf: [Range<Int>] = []
        tasksOf.reserveCapacity(contests.all.count)
        // Of the task that takes further streams.
        var rowsOpen = Int.max
        for contest in contests.all {
            let (stream, time) = (contest.stream, contest.time)
            let extents = places.extents(stream).filter { compared.contains(Place(source: $0.source, stream: stream)) }
            // A stream in a source takes as much memory as several rows.
            let rows = extents.reduce(0) { $0 + 4 + Int(Double($1.rows) * time.share(ofFirst: $1.first, last: $1.last)) }
            if rows > Self.rowsAtOnce {
                let start = tasks.count
                tasks += time.cut(into: rows / Self.rowsAtOnce + 1)
                tasksOf.append(start..<tasks.count)
                rowsOpen = .max
                continue
            }
            if rowsOpen > Self.rowsAtOnce - rows {
                tasks.append(.all)
                rowsOpen = 0
            }
            rowsOpen += rows
            tasksOf.append(tasks.count - 1..<tasks.count)
        }
        (self.tasks, tasksOfContest) = (tasks, tasksOf)
    }

    private func tasks(of stream: Int) -> Range<Int> { contests.number(of: stream).map { tasksOfContest[$0] } ?? 0..<0 }

    /// Empty if nothing of the stream has to be looked at.
    private func contestedTime(of stream: Int) -> TimeRange {
        contests.number(of: stream).map { contests.all[$0].time } ?? TimeRange(start: 0, end: 0)
    }

    /// The time of a stream that a task goes through; empty: none.
    func time(of stream: Int, in task: Int) -> TimeRange {
        tasks(of: stream).contains(task) ? contestedTime(of: stream).intersection(tasks[task]) : TimeRange(start: 0, end: 0)
    }

    /// Whether the rows that a source has of a stream have to be compared with others.
    func isCompared(_ stream: Int, in source: Int) -> Bool {
        stream >= 0 && !tasks(of: stream).isEmpty && contests.compared.contains(Place(source: source, stream: stream))
    }

    /// Requests columns of the remote blocks that have a wanted run.
    ///
    /// - Parameter isWanted: asked with the stream, the source, the numbers of the run's rows among those of the stream there, and the run.
    func prefetch(_ columns: [SegmentFormat.Column], where isWanted: (Int, Int, Range<Int>, SegmentDirectory.Run) -> Bool) -> [Prefetch] {
        var held: [Prefetch] = []
        for (source, reader) in readers.enumerated() where reader.remote != nil {
            var (ranges, previous, before) = ([Range<Int>](), -1, 0)
            for (number, block) in reader.directory.blocks.enumerated() {
                var isNeeded = false
                for run in block.runs {
                    if run.stream != previous { (previous, before) = (run.stream, 0) }
                    let stream = Int(numbers[source][run.stream])
                    if !isNeeded && stream >= 0 && isWanted(stream, source, before..<before + run.rows, run) {
                        isNeeded = isCompared(stream, in: source)
                    }
                    before += run.rows
                }
                if isNeeded { ranges += reader.missingRanges(of: number, columns, cache: scratch.cache) }
            }
            if !ranges.isEmpty { held += reader.prefetch(ranges + (columns.count > 1 ? [reader.unloadedIndex] : [])) }
        }
        return held
    }

    /// Looks for everything, if that is not too much: ``mayRepeat(_:in:)`` knows it then.
    func findAll() throws(StorageError) {
        if tasks.isEmpty || tasks.count > Self.tasksAhead { return }
        let open = progress.withLock { progress in tasks.indices.filter { progress[$0] == nil } }
        let held =
            open.isEmpty
            ? [] : prefetch([.times]) { stream, _, _, run in contestedTime(of: stream).overlaps(first: run.first, last: run.last) }
        defer { withExtendedLifetime(held) {} }
        // These threads take the place of the caller's.
        _ = try PoolThreads.blocking { () throws(StorageError) in
            try OwnThread.map(Array(tasks.indices), threads: Self.threadsAhead) { [self] (task) throws(StorageError) in
                _ = try found(by: task)
            }
        }
    }

    /// Whether rows that this source has of the stream may be copies of an earlier one's.
    func mayRepeat(_ stream: Int, in source: Int) -> Bool {
        let place = Place(source: source, stream: stream)
        if contests.known[place] != nil { return true }
        guard contests.open.contains(place) else { return false }
        return progress.withLock { progress in
            tasks(of: stream).contains { task in
                guard case .done(let found) = progress[task] else { return true }
                return found.rows[place] != nil || found.copies[place] != nil
            }
        }
    }

    /// Of `rows` of one stream in a block of a segment those that an earlier source holds, ascending.
    ///
    /// - Parameter block: its number, and where the run of the stream starts in it.
    func duplicates(
        stream: Int, source: Int, rows: Range<Int>, in block: (number: Int, runStart: Int), timestamps: [Timestamp]
    ) throws(StorageError) -> [UInt32] {
        let place = Place(source: source, stream: stream)
        var lists = contests.known[place] ?? []
        if contests.open.contains(place) {
            let (first, last) = (timestamps[rows.lowerBound], timestamps[rows.upperBound - 1])
            for task in tasks(of: stream) where time(of: stream, in: task).overlaps(first: first, last: last) {
                if let found = try found(by: task).rows[place] { lists.append(found) }
            }
        }
        if lists.isEmpty { return [] }
        // What makes a number in the source of one in the block.
        let shift = block.runStart - rowsBefore(block: block.number, of: stream, in: source)
        var copies: [UInt32] = []
        for list in lists {
            for row in list[list.partition { Int($0) + shift < rows.lowerBound }...] {
                if Int(row) + shift >= rows.upperBound { break }
                copies.append(UInt32(Int(row) + shift))
            }
        }
        if lists.count == 1 { return copies }
        // Several segments may have a row, and what is known of one may have been found again.
        copies.sort()
        return copies.enumerated().filter { $0 == 0 || copies[$0 - 1] != $1 }.map(\.element)
    }

    /// … and of those that a head has, ascending by time.
    func duplicates(stream: Int, source: Int, rows: Range<Int>, timestamps: [Timestamp]) throws(StorageError) -> [UInt32] {
        let place = Place(source: source, stream: stream)
        guard contests.open.contains(place), !rows.isEmpty else { return [] }
        let (first, last) = (timestamps[rows.lowerBound], timestamps[rows.upperBound - 1])
        var copies: [UInt32] = []
        for task in tasks(of: stream) where time(of: stream, in: task).overlaps(first: first, last: last) {
            guard let found = try found(by: task).copies[place] else { continue }
            for copy in found[found.partition { $0.time < first }...] {
                if copy.time > last { break }
                let row = timestamps[rows].partition { $0 < copy.time } + copy.ofTime
                if rows.contains(row) && timestamps[row] == copy.time { copies.append(UInt32(row)) }
            }
        }
        return copies
    }

    private func rowsBefore(block: Int, of stream: Int, in source: Int) -> Int {
        var rows = 0
        for block in readers[source].directory.blocks[..<block] {
            for run in block.runs where Int(numbers[source][run.stream]) == stream { rows += run.rows }
        }
        return rows
    }

    /// Whoever comes while somebody is at it waits for the same answer.
    private func found(by task: Int) throws(StorageError) -> Found {
        let known = try StorageError.underBudget { () throws(BudgetError) in
            try progress.waitUnderBudget { progress -> Found?? in
                switch progress[task] {
                case .done(let found): return .some(found)
                case .running: return nil
                case nil:
                    progress[task] = .running
                    return .some(nil)
                }
            }
        }
        if let known { return known }
        do throws(StorageError) {
            try StorageError.underBudget(Budget.check)
            let found = try find(task)
            progress.change { $0[task] = .done(found) }
            remember(found, of: task)
            return found
        } catch {
            progress.change { $0[task] = nil }
            throw error
        }
    }

    /// Keeps what segments share of the streams that are gone through to their end.
    private func remember(_ found: Found, of task: Int) {
        guard let known else { return }
        var shared: [KnownCopies.Pair: KnownCopies.Streams] = [:]
        for (stream, pairs) in contests.pairs where tasks(of: stream).contains(task) {
            var parts = [found]
            if tasks(of: stream).count > 1 {
                parts = progress.withLock { progress in
                    tasks(of: stream).compactMap { if case .done(let found) = progress[$0] { found } else { nil } }
                }
                if parts.count < tasks(of: stream).count { continue }
            }
            for pair in pairs {
                let rows = parts.flatMap { $0.shared[Place(source: pair.later, stream: stream)]?[pair.earlier] ?? [] }
                let replaced = parts.flatMap { $0.shared[Place(source: pair.earlier, stream: stream)]?[pair.later] ?? [] }
                shared[KnownCopies.Pair(earlier: segments[pair.earlier], later: segments[pair.later]), default: [:]][pair.local] =
                    KnownCopies.Shared(time: contestedTime(of: stream), rows: rows, replacedRows: replaced)
            }
        }
        for (pair, streams) in shared { known.add(streams, to: pair) }
    }
}

extension TimeRange {
    /// So many parts of about one length.
    fileprivate func cut(into count: Int) -> [TimeRange] {
        // The difference of two times may be more than an Int64 holds.
        let width = UInt64(bitPattern: end &- start) / UInt64(count) + 1
        var parts: [TimeRange] = []
        var from = start
        while from < end {
            let to = UInt64(bitPattern: end &- from) <= width ? end : from &+ Int64(bitPattern: width)
            parts.append(TimeRange(start: from, end: to))
            from = to
        }
        return parts
    }
}
