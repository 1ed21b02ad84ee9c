import LogModel
import LogScan

/// A pipeline with what one worker has gathered.
package struct PipelineWorker<State>: @unchecked Sendable {
    // Sendable: one task uses it, and hands it over when it is done.
    package var pipeline: RowPipeline
    package var state: State

    package init(_ plan: PipelinePlan, state: State) { (pipeline, self.state) = (RowPipeline(plan), state) }
}

extension RowPipeline {
    /// Returns the rows that pass, in ascending order.
    package mutating func passingRows(of batch: LogBatch, streams: StreamList) throws(QueryError) -> [UInt32] {
        var sink = PassingRows()
        try run(batch, streams: streams, into: &sink)
        return sink.rows
    }
}

private struct PassingRows: RowSink {
    var rows: [UInt32] = []

    mutating func begin(_ batch: LogBatch) {}

    mutating func take(_ run: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        var (made, passes) = (RowLabels(), [Int: Bool]())
        try run.forEach(newestFirst: false) { (row) throws(QueryError) in
            let kind = labels.kinds[row]
            if passes[kind] == nil { passes[kind] = try labels.make(&made, of: row, in: batch, &names) }
            if passes[kind] == true { rows.append(UInt32(row)) }
        }
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) {
        rows.append(UInt32(row))
    }
}
