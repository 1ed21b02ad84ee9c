import LogModel

/// Takes every row that passes, with its labels as an answer shows them.
struct TailSink: RowSink {
    let categorizeLabels: Bool
    var lines: [TailLine] = []
    /// Of each line.
    private(set) var rows: [Int] = []
    private var meter = Meter(Budget.reservation())

    init(categorizeLabels: Bool) { self.categorizeLabels = categorizeLabels }

    mutating func begin(_ batch: LogBatch) {}

    mutating func take(_ rows: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        var made = RowLabels()
        // By kind; nil: such rows fail.
        var known: [Int: TailLine?] = [:]
        try rows.forEach { (row) throws(QueryError) in
            let kind = labels.kinds[row]
            if known[kind] == nil { known[kind] = .some(try labels.make(&made, of: row, in: batch, &names) ? line(made, names) : nil) }
            guard var line = known[kind]! else { return }
            line.entry.time = batch.timestamps[row]
            line.entry.line = Array(batch.lines[batch.lineRange(row)])
            try append(line, row)
        }
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) throws(QueryError) {
        var made = self.line(labels, names)
        made.entry.time = time
        made.entry.line = line.withBytes { [UInt8]($0) }
        try append(made, row)
    }

    private mutating func append(_ line: TailLine, _ row: Int) throws(QueryError) {
        try QueryError.underBudget { () throws(BudgetError) in try meter.reserve(line.byteCount + 128) }
        lines.append(line)
        rows.append(row)
    }

    /// A line of these labels, its time and text to be filled in.
    private func line(_ labels: RowLabels, _ names: RowNames) -> TailLine {
        var entry = ResultEntry(time: 0, line: [])
        guard categorizeLabels else { return TailLine(labels: labels.labels(names, [.stream, .metadata, .parsed]), entry: entry) }
        entry.structuredMetadata = labels.labels(names, [.metadata])
        entry.parsed = labels.labels(names, [.parsed])
        return TailLine(labels: labels.labels(names, [.stream]), entry: entry)
    }
}
