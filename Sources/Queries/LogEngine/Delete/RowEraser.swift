import LogModel
import LogScan

/// Finds the rows of a block that tombstones cover; for one thread at a time.
public struct RowEraser {
    private struct Part {
        var tombstone: Tombstone
        /// By stream of the scan.
        var matches: [Bool]
        var pipeline: RowPipeline
    }

    private var parts: [Part] = []
    private let streams: StreamList

    public init(_ tombstones: [Tombstone], streams: StreamList) throws(QueryError) {
        self.streams = streams
        for tombstone in tombstones {
            let matches = streams.map { tombstone.matching.matches($0) }
            if !matches.contains(true) { continue }
            parts.append(Part(tombstone: tombstone, matches: matches, pipeline: RowPipeline(tombstone.plan)))
        }
    }

    /// An estimate of what an eraser takes, without the label names that its pipelines reserve themselves.
    public static func memoryBytes(tombstones: Int, streams: Int) -> Int { streams * (tombstones + 32) }

    /// No stream of the scan is concerned.
    var isIdle: Bool { parts.isEmpty }

    /// Covered rows among those that count, ascending.
    ///
    /// - Parameter need: that which the batch meets; tombstones that need more have no rows in it.
    public mutating func rows(of batch: LogBatch, upTo need: PendingEdit.Need = .unfilteredRows) throws(QueryError) -> [UInt32] {
        var found: [UInt32] = []
        var hasSeveral = false
        for index in parts.indices where parts[index].tombstone.edit.need <= need {
            var part = batch
            part.runs = []
            // What storage has tested are the filters of the query, not those of the tombstone.
            part.openRows = .untested
            for run in batch.runs where parts[index].matches[run.stream] {
                let rows = batch.timestamps.covered(by: parts[index].tombstone.time, of: run.rows)
                if !rows.isEmpty { part.runs.append(LogBatch.Run(stream: run.stream, rows: rows)) }
            }
            if part.runs.isEmpty { continue }
            hasSeveral = !found.isEmpty
            var sink = CoveredRows(takesFailedRows: parts[index].tombstone.takesFailedRows)
            // The query's author cannot simplify the regular expressions of a delete request.
            try Regex2.allowingSlowMatches { () throws(QueryError) in try parts[index].pipeline.run(part, streams: streams, into: &sink) }
            found += sink.rows
            // Together the pipelines keep no more label names than one alone would.
            if parts.count > 1 && parts[index].pipeline.names.table.memoryBytes > LabelNameTable.bytesMax / parts.count {
                parts[index].pipeline = RowPipeline(parts[index].tombstone.plan)
            }
        }
        return hasSeveral ? Set(found).sorted() : found
    }
}

/// Gathers the numbers of the rows that pass.
struct CoveredRows: RowSink {
    let takesFailedRows: Bool
    private(set) var rows: [UInt32] = []
    /// The number of rows that a query shows with an error, and that are not covered.
    private(set) var failedCount = 0

    init(takesFailedRows: Bool) { self.takesFailedRows = takesFailedRows }

    mutating func begin(_ batch: LogBatch) {}

    mutating func take(_ rows: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        var made = RowLabels()
        var known: [Int: Verdict] = [:]
        try rows.forEach { (row) throws(QueryError) in
            let kind = labels.kinds[row]
            if known[kind] == nil { known[kind] = try labels.make(&made, of: row, in: batch, &names) ? verdict(made) : .filtered }
            add(row, known[kind] ?? .filtered)
        }
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) {
        add(row, verdict(labels))
    }

    private enum Verdict { case covered, failed, filtered }

    private func verdict(_ labels: RowLabels) -> Verdict { labels.error == nil || takesFailedRows ? .covered : .failed }

    private mutating func add(_ row: Int, _ verdict: Verdict) {
        switch verdict {
        case .covered: rows.append(UInt32(row))
        case .failed: failedCount += 1
        case .filtered: break
        }
    }
}

extension [Timestamp] {
    /// Of ascending rows those with times in the range.
    fileprivate func covered(by time: TimeRange, of rows: Range<Int>) -> Range<Int> {
        let slice = self[rows]
        let start = slice.firstIndex { $0 >= time.start } ?? rows.upperBound
        let end = slice[start...].firstIndex { $0 >= time.end } ?? rows.upperBound
        return start..<end
    }
}
