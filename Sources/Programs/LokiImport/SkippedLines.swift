import LogModel

/// Lines that cannot be copied.
struct Skip {
    /// A label set or a selector.
    let streams: String
    var range: TimeRange
    let reason: String

    var description: String {
        "lines of \(streams) from \(RFC3339.text(range.start)) to \(RFC3339.text(range.end - 1)): \(reason.prefix(400))"
    }
}

/// Names what an import has skipped, once for each stream.
struct SkippedLines {
    private static let namedMax = 100

    private var named: [Skip] = []
    private var hasMore = false

    /// - Returns: whether the streams are new.
    mutating func add(_ skip: Skip) -> Bool {
        if let index = named.firstIndex(where: { $0.streams == skip.streams }) {
            let known = named[index].range
            named[index].range = TimeRange(start: min(known.start, skip.range.start), end: max(known.end, skip.range.end))
            return false
        }
        hasMore = named.count == Self.namedMax
        if !hasMore { named.append(skip) }
        return !hasMore
    }

    var descriptions: [String] { named.map { "skipped " + $0.description } + (hasMore ? ["skipped lines of further streams"] : []) }
}
