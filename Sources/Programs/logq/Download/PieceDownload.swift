import APIClient
import LokiAPI

/// The lines of one piece of time, in memory until it is its turn to be printed.
struct PieceDownload: Sendable {
    var rows: [LogRow] = []
    var warnings: [String] = []
    var statistics = QueryCost()
    /// Why it is not whole: the rows before are good, and printed first.
    var failure: LokiClientError?

    init(_ download: LogDownload) {
        var download = download
        do { while let more = try download.next() { rows += more } } catch { failure = error }
        (warnings, statistics) = (download.warnings, QueryCost(download))
    }
}

/// What `--stats` prints.
struct QueryCost: Sendable, CustomStringConvertible {
    var requests = 0
    var bytes = 0
    var seconds = 0.0

    init() {}

    init(_ download: LogDownload) { (requests, bytes, seconds) = (download.requests, download.bytes, download.seconds) }

    init(_ answer: QueryAnswer) { (requests, bytes, seconds) = (1, answer.bytesProcessed ?? 0, answer.seconds ?? 0) }

    mutating func add(_ other: QueryCost) {
        (requests, bytes, seconds) = (requests + other.requests, bytes &+ other.bytes, seconds + other.seconds)
    }

    var description: String { "requests: \(requests), bytes processed: \(bytes), execution time: \((seconds * 1000).rounded() / 1000) s" }
}
