import LogModel

/// Entries of a log query, put together by stream.
struct LogAnswer {
    private var entries: [Labels: [ResultEntry]] = [:]

    mutating func add(_ index: Int, of found: LogFindings) {
        let line = found.line(index)
        entries[line.labels, default: []].append(line.entry)
    }

    /// In the order of their label text.
    var streams: [ResultStream] {
        entries.map { (key: $0.key.description, stream: ResultStream(labels: $0.key, entries: $0.value)) }
            .sorted { Labels.bytesLess($0.key, $1.key) }.map(\.stream)
    }
}
