import LogModel
import LokiAPI

/// Reads lines from one server and pushes them to another, oldest first, label by label (``ImportProgress``).
struct ImportCopy {
    /// Loki refuses queries over more than a month.
    private static let spanMax: Int64 = 86_400 * .nanosecondsPerSecond
    /// Last characters of lines: each line that has one more than a known ending has it in exactly one of these.
    private static let characters = (0...9).map { "\($0)" } + ["[a-f]", "[g-m]", "[n-s]", "[t-z]", "[A-Z]", "[^0-9A-Za-z]"]
    /// Sixteen to the power of this, times `batch`, lines of one nanosecond.
    private static let depthMax = 24

    let source: LokiClient
    let target: LokiClient
    /// Lines of one request.
    let batch: Int
    /// 0: no bound.
    let bytesPerSecond: Double
    private(set) var progress: ImportProgress
    private let clock = WallClock.system

    init(source: LokiClient, target: LokiClient, batch: Int, bytesPerSecond: Double, progress: ImportProgress) {
        self.source = source
        self.target = target
        self.batch = batch
        self.bytesPerSecond = bytesPerSecond
        self.progress = progress
    }

    /// - Parameter save: called with what the new server has acknowledged.
    mutating func run(_ save: (ImportProgress) throws(CommandFailure) -> Void) throws(CommandFailure) {
        let range = progress.range
        while let selector = progress.selector {
            if try hasStreams(selector) {
                while progress.time < range.end {
                    let end = min(range.end, progress.time + Self.spanMax)
                    try copy(selector, TimeRange(start: progress.time, end: end), save)
                    progress.time = end
                    try save(progress)
                }
            }
            progress.label += 1
            progress.time = range.start
            try save(progress)
        }
    }

    private func hasStreams(_ selector: String) throws(CommandFailure) -> Bool {
        // Nearly all have the first label, and the list would be long.
        if progress.label == 0 { return true }
        return try !ImportCommand.answered { () throws(LokiClientError) in
            try source.series([selector], start: progress.range.start, end: progress.range.end)
        }.isEmpty
    }

    private mutating func copy(
        _ selector: String, _ range: TimeRange, _ save: (ImportProgress) throws(CommandFailure) -> Void
    ) throws(CommandFailure) {
        var range = range
        while true {
            var download = BatchedDownload(start: range.start, end: range.end, limit: nil, batch: batch, direction: .forward)
            var crowded: Timestamp?
            while crowded == nil {
                let request: BatchedDownload.Request?
                do throws(BatchedDownload.Stuck) { request = try download.next() } catch {
                    crowded = error.time
                    break
                }
                guard let request else { return }
                try push(download.received(try read(selector, request.start, request.end)))
                if let boundary = download.boundary {
                    progress.time = boundary
                    try save(progress)
                }
            }
            guard let time = crowded else { return }
            try copyMoment(selector, time, ending: "", depth: 0)
            range.start = time + 1
            progress.time = range.start
            try save(progress)
        }
    }

    /// One nanosecond with more lines than one answer holds, told apart by how they end.
    private mutating func copyMoment(_ selector: String, _ time: Timestamp, ending: String, depth: Int) throws(CommandFailure) {
        // Lines that are the ending alone, or have a byte before it that is no text.
        let bare = " |~ `\(ending)$` !~ `(?s).\(ending)$`"
        for part in [nil] + Self.characters.map({ $0 + ending }) {
            let streams = try read(selector + (part.map { " |~ `\($0)$`" } ?? bare), time, time + 1)
            if streams.reduce(0, { $0 + $1.entries.count }) < batch {
                try push(LogRow.sorted(streams, .forward))
                continue
            }
            guard let part, depth < Self.depthMax else {
                throw CommandFailure(
                    sentence: """
                        more than \(batch) equal lines have the time \(time): raise --batch, and limits_config.max_entries_limit_per_query of \
                        \(source.address); the import goes on there
                        """)
            }
            try copyMoment(selector, time, ending: part, depth: depth + 1)
        }
    }

    private func read(_ query: String, _ start: Timestamp, _ end: Timestamp) throws(CommandFailure) -> [ResultStream] {
        let answer = try ImportCommand.answered { () throws(LokiClientError) in
            try source.queryRange(query, start: start, end: end, limit: batch, direction: .forward, categorizeLabels: true)
        }
        if let warning = answer.warnings.first { throw CommandFailure(sentence: "\(source.address) answered in part only: \(warning)") }
        guard case .streams(let streams) = answer.result else { throw CommandFailure(sentence: "\(source.address) gave no lines") }
        return streams
    }

    private mutating func push(_ rows: [LogRow]) throws(CommandFailure) {
        if rows.isEmpty { return }
        let began = clock.now()
        var places: [Labels: Int] = [:]
        var streams: [StreamBatch] = []
        var bytes = 0
        for row in rows {
            let place = places[row.labels] ?? streams.count
            if place == streams.count {
                places[row.labels] = place
                streams.append(StreamBatch(labels: row.labels))
            }
            row.entry.line.withUnsafeBytes { line in
                row.entry.structuredMetadata.encoded.withUnsafeBytes { metadata in
                    streams[place].entries.append(time: row.entry.time, line: line, metadata: metadata)
                }
            }
            bytes += row.entry.line.count
        }
        do throws(LokiClientError) { try target.push(streams) } catch {
            let advice = "; set limits.reject_old_samples: false there while you import, and the same command goes on"
            throw CommandFailure(sentence: error.message + (error.message.contains("too old") ? advice : ""))
        }
        progress.lines += rows.count
        if bytesPerSecond > 0 {
            let pause = Int64(Double(bytes) / bytesPerSecond * 1e9) - (clock.now() - began)
            OwnThread.sleep(seconds: min(Double(pause) / 1e9, 60))
        }
    }
}
