import LineRules
import LogModel

/// What the `drop` and `sample` rules decide for the rows of one push.
struct Thinning {
    private enum Decision: Equatable {
        case open
        case dropped
        /// Kept by the sampler with this index.
        case sampled(Int)
    }

    /// By row; empty as long as no rule has selected one.
    private var decisions: [Decision] = []
    private var samplers: [Sampler] = []
    /// False for stored entries, which a rule that keeps all of them should not rewrite.
    var marksFullRate = true

    var droppedRows: [Int] { decisions.indices.filter { decisions[$0] == .dropped } }

    /// Decides the selected rows that no earlier rule has decided. Without a sampler, all are dropped.
    ///
    /// - Returns: what is dropped.
    mutating func decide(_ selection: EntrySelection, of entries: PushedEntries, sampler: Sampler?) -> RuleCounts {
        let columns = entries.columns
        var dropped = RuleCounts()
        for (index, stream) in entries.streams.enumerated() where selection.hasStream(index) {
            for row in stream.rows where selection.hasRow(row) {
                if decisions.isEmpty { decisions = [Decision](repeating: .open, count: columns.count) }
                // An entry that completes a stored one is kept, as its beginning was.
                guard decisions[row] == .open, !columns.withMetadata(of: row..<row + 1, JoinTag.mayReplace) else { continue }
                if let sampler, keeps(row, of: columns, in: stream.labels, sampler) {
                    decisions[row] = .sampled(samplers.count)
                } else {
                    decisions[row] = .dropped
                    dropped.add(columns, rows: row..<row + 1)
                }
            }
        }
        if let sampler { samplers.append(sampler) }
        return dropped
    }

    /// Removes the dropped rows, and gives the sampled ones their rate.
    func apply(to entries: inout PushedEntries) throws(BudgetError) {
        if decisions.isEmpty { return }
        let source = entries.columns
        var meter = Meter()
        try meter.reserve(source.memoryBytes)
        var columns = EntryColumns()
        columns.reserve(rows: source.count, bytes: source.lines.count)
        var streams: [PushedEntries.Stream] = []
        let rates = samplers.map { $0.rateText(after: nil) }
        for var stream in entries.streams {
            let start = columns.count
            for row in stream.rows {
                switch decisions[row] {
                case .open: columns.append(source, rows: row..<row + 1)
                case .dropped: break
                case .sampled(let index) where samplers[index].rate == 1 && !marksFullRate: columns.append(source, rows: row..<row + 1)
                case .sampled(let index):
                    var metadata = source.metadata(ofRow: row)
                    metadata[Sampler.rateName] = metadata[Sampler.rateName].map(samplers[index].rateText) ?? rates[index]
                    try meter.reserve(metadata.encoded.count)
                    guard columns.metadata.count + metadata.encoded.count <= Int(UInt32.max) else { throw .columnOverflow }
                    source.withLine(ofRow: row) { line in
                        metadata.encoded.withUnsafeBytes { columns.append(time: source.timestamps[row], line: line, metadata: $0) }
                    }
                }
            }
            stream.rows = start..<columns.count
            if !stream.rows.isEmpty { streams.append(stream) }
        }
        columns.trim()
        entries = PushedEntries(streams: streams, columns: columns)
    }

    private func keeps(_ row: Int, of columns: EntryColumns, in labels: Labels, _ sampler: Sampler) -> Bool {
        func value(_ name: String) -> [UInt8]? {
            columns.metadata(ofRow: row).withValue(of: name) { Array($0) } ?? labels.withValue(of: name) { Array($0) }
        }
        let earlier = columns.metadata(ofRow: row)[Sampler.rateName]
        return columns.withLine(ofRow: row) { sampler.keeps(time: columns.timestamps[row], line: $0, after: earlier, value: value) }
    }
}

extension EntryColumns {
    func withLine<T>(ofRow row: Int, _ body: (UnsafeRawBufferPointer) -> T) -> T {
        lines.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[lineRange(row)])) }
    }
}
