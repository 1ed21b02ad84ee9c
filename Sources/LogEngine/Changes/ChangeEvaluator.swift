import LogModel
import LogQL

/// Looks at some lines of either side, spread over its time, and at what they have.
struct ChangeEvaluator {
    /// Times from which lines are taken, and how many from each.
    static let slices = 8
    static let linesOfSlice = 400
    private static let lineBytesMax = 4096

    let request: ChangeRequest
    let context: QueryContext

    func run() async throws(QueryError) -> LineChanges {
        var reader = FactReader()
        let lines = try await rows(request.lines, &reader)
        let base = try await rows(request.base, &reader)
        let (some, others) = (reader.patterned(lines), reader.patterned(base))
        let finder = ChangeFinder(facts: reader.facts, lines: some, base: others, isOneTime: request.lines.time == request.base.time)
        return LineChanges(lines: lines.count, baseLines: base.count, changes: finder.changes(limit: request.limit))
    }

    private func rows(_ side: ChangeRequest.Side, _ reader: inout FactReader) async throws(QueryError) -> [ChangeFinder.Row] {
        var rows: [ChangeFinder.Row] = []
        let (start, end) = (side.time.start, side.time.end)
        let length = end.saturatingSubtract(start)
        for slice in 0..<Self.slices {
            func edge(_ number: Int) -> Timestamp { number == Self.slices ? end : start + length / Int64(Self.slices) * Int64(number) }
            let time = TimeRange(start: edge(slice), end: edge(slice + 1))
            if time.isEmpty { continue }
            let some = LogQueryRequest(
                query: side.query, time: time, limit: Self.linesOfSlice, categorizeLabels: true, plain: request.plain)
            guard case .streams(let streams) = try await LogEvaluator(some, context: context).run() else { continue }
            for stream in streams {
                for entry in stream.entries {
                    try context.check()
                    // Names and values found, which are about what the line holds.
                    try context.reserve(3 * min(entry.line.count, Self.lineBytesMax))
                    rows.append(
                        ChangeFinder.Row(slice: slice, facts: reader.read(entry, of: stream.labels, lineBytesMax: Self.lineBytesMax)))
                }
            }
        }
        return rows
    }
}

/// Numbers what lines have.
struct FactReader {
    private static let valueBytesMax = 200
    private static let patternsMax = 300

    private(set) var facts: [ChangeFinder.Fact] = []
    private var numbers: [ChangeFinder.Fact: Int] = [:]
    private var fields = FieldReader()
    /// By level: lines of different ones never make one pattern.
    private var miners: [String: PatternMiner] = [:]
    /// In the order of the rows, for their patterns, which are known when all are read.
    private var lines: [(text: [UInt8], level: String)] = []
    private var patternedLines = 0

    mutating func read(_ entry: ResultEntry, of stream: Labels, lineBytesMax: Int) -> [Int] {
        let line = Array(entry.line.prefix(lineBytesMax))
        let level = entry.structuredMetadata["detected_level"] ?? stream["detected_level"] ?? stream["level"] ?? ""
        lines.append((line, level))
        line.withUnsafeBytes { miners[level, default: PatternMiner()].take($0) }
        var own = Set(stream.pairs.map(\.name))
        var found = stream.pairs.map { fact(.label, $0.name, $0.value) }
        for pair in entry.structuredMetadata.pairs where own.insert(pair.name).inserted {
            found.append(fact(.metadata, pair.name, pair.value))
        }
        for pair in entry.parsed.pairs where own.insert(pair.name).inserted { found.append(fact(.field, pair.name, pair.value)) }
        let read = entry.line.withUnsafeBytes { fields.read($0) }
        for field in read.fields where own.insert(field.name).inserted { found.append(fact(.field, field.name, field.value, read.parser)) }
        return found.compactMap { $0 }
    }

    private mutating func fact(_ kind: LineChange.Kind, _ name: String, _ value: String, _ parser: String = "") -> Int? {
        if value.isEmpty || value.utf8.count > Self.valueBytesMax || name.hasPrefix("__error") { return nil }
        return number(ChangeFinder.Fact(kind: kind, name: name, value: value, parser: parser))
    }

    private mutating func number(_ fact: ChangeFinder.Fact) -> Int {
        if let known = numbers[fact] { return known }
        numbers[fact] = facts.count
        facts.append(fact)
        return facts.count - 1
    }

    /// The rows with the patterns that their lines follow; to be called in the order in which they were read.
    mutating func patterned(_ rows: [ChangeFinder.Row]) -> [ChangeFinder.Row] {
        var patterns: [String: [(LinePattern, Int)]] = [:]
        for (level, miner) in miners {
            for template in miner.templates.sorted(by: { $0.lines > $1.lines }).prefix(Self.patternsMax) {
                let text = template.checkedText
                guard text != Array("<_>".utf8), let pattern = try? LinePattern(text) else { continue }
                let fact = ChangeFinder.Fact(kind: .pattern, name: level, value: String(decoding: text, as: UTF8.self), parser: "")
                patterns[level, default: []].append((pattern, number(fact)))
            }
        }
        return rows.map { row in
            var row = row
            let line = lines[patternedLines]
            patternedLines += 1
            let found = line.text.withUnsafeBytes { text in patterns[line.level]?.first { $0.0.matches(text) } }
            if let found { row.facts.append(found.1) }
            return row
        }
    }
}
