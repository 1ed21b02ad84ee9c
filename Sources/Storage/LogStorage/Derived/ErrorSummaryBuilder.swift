import LogModel
import LogScan
import LogSegments

/// Joins error indexes and shorter summaries.
///
/// Exact duplicates change no first or last time. But a masked entry hides its original, which may
/// be another error, so segments that could hold such a pair get no summary.
struct ErrorSummaryBuilder {
    private let memoryBytesMax: Int
    private var summary = ErrorSummary()
    private var streams: [Labels: Int] = [:]
    private var texts: [[UInt8]: Int] = [:]
    private var places: [ErrorSummary.Kind: Int] = [:]
    /// By the hash of a stream, its last time in any segment and in those with tags.
    private var ends: [Int: (any: Timestamp, tagged: Timestamp)] = [:]
    private var memoryBytes = 0
    private var hasTitles = true

    /// - Parameter readMemory: the pool of the queries that will read the summary.
    init(readMemory: MemoryPool) {
        memoryBytesMax = readMemory.derivedBytesMax(atMost: 32 << 20)
    }

    var hasFailed: Bool { memoryBytes + 48 * ends.count > memoryBytesMax }

    mutating func fail() { memoryBytes += memoryBytesMax + 1 }

    mutating func add(_ part: ErrorSummary) {
        if hasFailed { return }
        let streams = part.streams.map { number(of: $0) }
        let texts = part.texts.map { number(of: $0) }
        if part.titles.count < part.entries.count { hasTitles = false }
        for (place, (kind, first, last)) in part.entries.enumerated() {
            let own = ErrorSummary.Kind(
                stream: streams[kind.stream], fingerprint: texts[kind.fingerprint],
                version: texts[kind.version], variant: kind.variant)
            add(own, title: hasTitles ? texts[part.titles[place]] : 0, first: first, last: last)
        }
    }

    /// Segments have to be added in the order of their first times.
    mutating func add(_ index: ErrorIndex, of reader: SegmentReader, in time: TimeRange) {
        let table = reader.directory.streams
        let hasTags = reader.mayHaveTags
        for stream in 0..<table.count {
            let hash = table.labels(stream).hashValue
            let end = ends[hash] ?? (.min, .min)
            let last = min(table.lasts[stream], time.end - 1)
            let first = max(table.firsts[stream], time.start)
            if first <= (hasTags ? end.any : end.tagged) { return fail() }
            ends[hash] = (max(end.any, last), hasTags ? max(end.tagged, last) : end.tagged)
        }
        let fingerprints = index.groups.map { number(of: $0.fingerprint) }
        let titles = index.groups.map { number(of: $0.title) }
        let versions = index.texts.map { number(of: $0) }
        var stream = (local: -1, number: 0)
        for entry in index.selecting({ ($0, time) }).entries {
            guard let first = entry.times.first, let last = entry.times.last else { continue }
            if entry.stream != stream.local {
                stream = (entry.stream, number(of: table.labels(entry.stream)))
            }
            let kind = ErrorSummary.Kind(
                stream: stream.number, fingerprint: fingerprints[entry.kind.group],
                version: versions[entry.kind.version], variant: entry.kind.variant)
            add(kind, title: titles[entry.kind.group], first: first, last: last)
        }
    }

    func finish() -> ErrorSummary? {
        var finished = summary
        if !hasTitles { finished.titles = [] }
        return hasFailed ? nil : finished
    }

    private mutating func add(
        _ kind: ErrorSummary.Kind, title: Int, first: Timestamp, last: Timestamp
    ) {
        guard let place = places[kind] else {
            places[kind] = summary.entries.count
            summary.entries.append((kind, first, last))
            summary.titles.append(title)
            memoryBytes += 136
            return
        }
        if last > summary.entries[place].last { summary.titles[place] = title }
        summary.entries[place].first = min(summary.entries[place].first, first)
        summary.entries[place].last = max(summary.entries[place].last, last)
    }

    private mutating func number(of labels: Labels) -> Int {
        if let number = streams[labels] { return number }
        streams[labels] = summary.streams.count
        summary.streams.append(labels)
        memoryBytes += 32 + labels.memoryBytes
        return summary.streams.count - 1
    }

    private mutating func number(of text: String) -> Int {
        let bytes = Array(text.utf8)
        if let number = texts[bytes] { return number }
        texts[bytes] = summary.texts.count
        summary.texts.append(text)
        memoryBytes += 96 + 2 * bytes.count
        return summary.texts.count - 1
    }
}
