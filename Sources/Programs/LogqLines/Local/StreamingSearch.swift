import Glibc
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI

/// Runs a log query over one file after another, and passes on its rows as they are read.
final class StreamingSearch {
    private final class Cursor {
        let file: InputFile
        var window: MatchWindow
        /// The last rows so far, until the end of the file is reached.
        var kept: [LocalRow]?
        var trimmedCount = 0
        var idleMilliseconds: Int32 = 0

        init(_ file: InputFile, _ options: LocalSearch) {
            self.file = file
            window = MatchWindow(options)
        }
    }

    private static let pollMilliseconds: Int32 = 50
    /// After such a pause, no more lines of a stack trace are expected.
    private static let entryMilliseconds: Int32 = 500
    /// The last matches are first sought in so much of a file's end.
    private static let tailBytes = 1 << 20

    private let query: LocalQuery
    private let options: LocalSearch
    private let emit: ([LocalRow]) throws -> Void
    private var search: BatchSearch
    private var unfiltered: BatchSearch
    private var remaining: Int
    private var hasRows = false
    private(set) var cost = LocalCost()

    init(
        _ log: LogQuery, of query: LocalQuery, _ options: LocalSearch,
        emit: @escaping ([LocalRow]) throws -> Void
    ) throws {
        self.query = query
        self.options = options
        self.emit = emit
        search = try BatchSearch(log)
        unfiltered = try BatchSearch(LogQuery(matchers: log.matchers))
        remaining = options.limit ?? .max
    }

    func run() throws {
        var followed: [Cursor] = []
        var notes = InputNotes(of: query)
        let failure = try query.input.forEachPath { path in
            guard remaining > 0 else { return }
            let cursor = try options.last.map { try read(last: $0, of: path) } ?? read(path)
            cost.add(cursor.file)
            notes.add(cursor.file)
            if isFollowed(cursor) { followed.append(cursor) }
        }
        notes.print()
        while remaining > 0 && !followed.isEmpty {
            usleep(UInt32(Self.pollMilliseconds) * 1000)
            followed = try followed.filter { !$0.window.isComplete }.map(follow)
        }
        if let failure { throw failure }
    }

    private func isFollowed(_ cursor: Cursor) -> Bool {
        query.input.follows && cursor.file.size != nil
            && cursor.file.path != LocalInput.standardInput
    }

    private func open(_ path: String) throws -> Cursor {
        let file = try query.open(path, seeking: search.factors)
        // One more entry keeps the groups on both sides of skipped text apart.
        if options.hasContext { file.skipper.margin = max(options.before, options.after) + 1 }
        file.skipper.skipsUnstampedText = query.input.range == nil
        file.skipper.countsLines = options.numbersLines
        return Cursor(file, options)
    }

    private func read(_ path: String) throws -> Cursor {
        let cursor = try open(path)
        try readToEnd(cursor)
        return cursor
    }

    private func read(last count: Int, of path: String) throws -> Cursor {
        let mayReopen = path != LocalInput.standardInput && !query.input.isPlain
        let skipsStart = mayReopen && search.factors == .anything && options.limitPerFile == nil
        var bytes = Self.tailBytes
        while true {
            let cursor = try open(path)
            let start = skipsStart ? (cursor.file.size ?? 0) - bytes : 0
            cursor.file.skipper.skipsAll = true
            while cursor.file.offset < start, try cursor.file.read({ _ in }) {}
            try cursor.file.flush(endsEntry: false) { _ in }
            cursor.file.skipper.skipsAll = false
            // A followed pipe has no end to count from.
            if cursor.file.size != nil || !query.input.follows { cursor.kept = [] }
            try readToEnd(cursor)
            if start <= 0 || cursor.window.matchCount - options.before >= count {
                var rows = cursor.kept.take() ?? []
                cursor.window.trim(&rows, toLast: count)
                try send(rows)
                return cursor
            }
            bytes *= 16
        }
    }

    private func readToEnd(_ cursor: Cursor) throws {
        let file = cursor.file
        let consume = consumer(cursor)
        var flushed = ContinuousClock.now
        while !cursor.window.isComplete, try file.read(consume) {
            let isDue = file.size == nil && .now - flushed > .milliseconds(Self.entryMilliseconds)
            guard isDue || !file.isReadable(withinMilliseconds: Self.pollMilliseconds) else {
                continue
            }
            try file.flush(endsEntry: false, consume)
            flushed = .now
            if !file.isReadable(withinMilliseconds: Self.entryMilliseconds) {
                try file.flush(endsEntry: true, consume)
            }
        }
        if cursor.window.isComplete { return }
        if isFollowed(cursor) {
            try file.flush(endsEntry: true, consume)
        } else {
            try file.end(consume)
        }
    }

    /// Reads what was appended, and returns the cursor for the next time.
    private func follow(_ cursor: Cursor) throws -> Cursor {
        let consume = consumer(cursor)
        let isRotated = cursor.file.isRotated
        while try cursor.file.read(consume) { cursor.idleMilliseconds = 0 }
        if isRotated {
            try cursor.file.end(consume)
            let next = try open(cursor.file.path)
            next.window = cursor.window
            return next
        }
        if cursor.idleMilliseconds < Self.entryMilliseconds {
            cursor.idleMilliseconds += Self.pollMilliseconds
            let endsEntry = cursor.idleMilliseconds >= Self.entryMilliseconds
            try cursor.file.flush(endsEntry: endsEntry, consume)
        }
        return cursor
    }

    private func consumer(_ cursor: Cursor) -> InputFile.Consumer {
        { [self] entries in
            let counted = cursor.window.matchCount
            let room = min(remaining, (options.limitPerFile ?? .max) - counted)
            cursor.window.limit = counted + room
            let rows = cursor.window.choose(among: try rows(entries, path: cursor.file.path))
            guard var kept = cursor.kept.take(), let last = options.last else {
                return try send(rows)
            }
            kept += rows
            if kept.count > 2 * cursor.trimmedCount {
                cursor.window.trim(&kept, toLast: last)
                cursor.trimmedCount = kept.count
            }
            cursor.kept = kept
        }
    }

    private func send(_ rows: consuming [LocalRow]) throws {
        if rows.isEmpty { return }
        if !exchange(&hasRows, with: true) { rows[0].startsGroup = false }
        remaining -= rows.count { !$0.isContext }
        try emit(rows)
    }

    /// Returns the matches, and with context also all other entries.
    private func rows(_ entries: EntryCollector.Entries, path: String) throws -> [LocalRow] {
        func row(_ found: (row: Int, line: TailLine), isContext: Bool) -> LocalRow {
            LocalRow(
                row: LogRow(labels: found.line.labels, entry: found.line.entry), path: path,
                lineNumber: entries.lineNumbers[found.row], isContext: isContext)
        }
        let streams = entries.pushed.streams.map(\.labels)
        var batch = try LogBatch(entries.pushed)
        let all = options.hasContext ? try unfiltered.matches(in: batch, streams: streams) : []
        var time = query.input.range ?? .all
        if query.input.isOpenEnded { time.end = .max }
        batch.select(in: time) { query.ignoresSelectors || search.matching.matches(streams[$0]) }
        let matches = try search.matches(in: batch, streams: streams)
        guard options.hasContext else { return matches.map { row($0, isContext: false) } }
        var rows = all.map { row($0, isContext: true) }
        for match in matches { rows[match.row] = row(match, isContext: false) }
        return rows
    }
}
