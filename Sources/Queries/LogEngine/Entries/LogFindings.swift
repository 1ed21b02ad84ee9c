import LogModel

/// Entries that a log query has found in a part of its time or data.
struct LogFindings: Sendable {
    /// After ``keepFirst(_:isForward:)`` in the order of the answer.
    private(set) var entries: [LogSink.Entry] = []
    private(set) var labelSets: [LogSink.LabelSet] = []
    /// The memory that is reserved for them.
    private(set) var reserved = 0

    init(entries: [LogSink.Entry] = [], labelSets: [LogSink.LabelSet] = [], reserved: Int = 0) {
        (self.entries, self.labelSets, self.reserved) = (entries, labelSets, reserved)
    }

    init(_ sink: LogSink) { self.init(entries: sink.entries, labelSets: sink.labelSets, reserved: sink.reserved) }

    mutating func append(_ other: LogFindings) {
        let shift = labelSets.count
        for var entry in other.entries {
            entry.labels += shift
            entries.append(entry)
        }
        labelSets += other.labelSets
        reserved += other.reserved
    }

    /// Returns the memory that is no longer needed.
    mutating func keepFirst(_ limit: Int, isForward: Bool) -> Int {
        entries.sort { $0.precedes($1, isForward: isForward) }
        entries.removeLast(max(0, entries.count - limit))
        let old = exchange(&labelSets, with: [])
        var (numbers, needed) = ([Int](repeating: -1, count: old.count), 0)
        for index in entries.indices {
            let set = entries[index].labels
            if numbers[set] < 0 {
                numbers[set] = labelSets.count
                labelSets.append(old[set])
                needed += old[set].reservedBytes
            }
            entries[index].labels = numbers[set]
            needed += entries[index].byteCount
        }
        return exchange(&reserved, with: min(reserved, needed)) - reserved
    }

    private func labels(_ index: Int) -> LogSink.LabelSet { labelSets[entries[index].labels] }

    /// The stream's labels, the metadata and the fields of an entry.
    func allLabels(_ index: Int) -> Labels {
        let parts = labels(index)
        var all = parts.stream
        for label in parts.metadata.pairs + parts.parsed.pairs { all[label.name] = label.value }
        return all
    }

    func line(_ index: Int) -> TailLine {
        let (entry, labels) = (entries[index], labels(index))
        var result = ResultEntry(time: entry.time, line: entry.line, structuredMetadata: labels.metadata, parsed: labels.parsed)
        result.id = entry.id == 0 ? nil : entry.id
        return TailLine(labels: labels.stream, entry: result)
    }

    /// The entries in their order, in one stream for each run of entries with equal labels.
    var runs: [ResultStream] {
        var runs: [ResultStream] = []
        for line in entries.indices.lazy.map(line) {
            if runs.last?.labels != line.labels { runs.append(ResultStream(labels: line.labels, entries: [])) }
            runs[runs.count - 1].entries.append(line.entry)
        }
        return runs
    }

    /// What an entry takes in an answer.
    func byteCount(_ index: Int) -> Int { LogSink.entryBytes + entries[index].line.count + labels(index).byteCount }
}
