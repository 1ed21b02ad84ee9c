import LineStages
import LogEngine
import LogModel
import LogQL

/// Separates patterns that match each other's lines, so that each one's filter selects exactly the sampled lines that count for it.
///
/// A line counts for the most specific pattern that matches it. The others that match it exclude it with `!>`.
struct PatternOverlaps {
    /// A filter with more exclusions is too slow and too long to read.
    private static let exclusionsMax = 100
    private static let placeholder = "<_>"
    /// A variable that never contains one of these excludes all lines in which it does.
    private static let delimiters = ["/", " "]
    private static let phraseBytes = 4...40
    private static let gramBytes = 4
    private static let bucketBits: UInt32 = 16

    /// By row of the sample, the pattern that it counts for.
    private(set) var owners: [Int32]
    private let sample: LineSample
    private let patterns: [String]
    private let compiled: [LinePattern?]
    /// By pattern: its own rows, and the rows of other patterns that it matches.
    private var ownRows: [[Int32]]
    private var foreignRows: [[Int32]]

    /// - Parameter owners: by row, the pattern that was mined from it.
    init(_ sample: LineSample, patterns: [String], owners: [Int32], _ context: QueryContext) throws(QueryError) {
        try context.reserve((40 << Self.bucketBits) + 16 * owners.count + patterns.reduce(0) { $0 + 200 + 2 * $1.utf8.count })
        self.sample = sample
        self.patterns = patterns
        self.owners = owners
        compiled = patterns.map { try? LinePattern(Array($0.utf8)) }
        ownRows = patterns.map { _ in [] }
        foreignRows = ownRows
        try assignRows(context)
    }

    /// Returns the patterns for `!>` that follow this one's `|>`, or nil if it needs too many.
    func exclusions(of pattern: Int32, _ context: QueryContext) throws(QueryError) -> [String]? {
        let foreign = foreignRows[Int(pattern)]
        if foreign.isEmpty { return [] }
        let general = generalExclusions(of: pattern)
        var chosen: [(text: String, filter: LinePattern)] = []
        for (index, row) in foreign.enumerated() {
            if index & 0xFF == 0 { try context.check() }
            if chosen.contains(where: { matches($0.filter, row) }) { continue }
            let owner = Int(owners[Int(row)])
            guard chosen.count < Self.exclusionsMax, let ownFilter = compiled[owner] else { return nil }
            chosen.append(general.first { matches($0.filter, row) } ?? (patterns[owner], ownFilter))
        }
        return chosen.map(\.text).sorted()
    }

    /// Returns the stages that select the lines of a pattern of headlines.
    func stages(of pattern: Int32, excluding exclusions: [String]) -> [String] {
        let filters = [HeadlineFilter(patterns[Int(pattern)])] + exclusions.map { HeadlineFilter($0, isNegative: true) }
        let stages = filters.map { Stage.headline($0).description }
        // Among many lines, an indexed filter saves reading most headlines.
        guard !sample.isComplete, let phrase = commonPhrase(of: pattern) else { return stages }
        return ["|= " + GoQuote.quoted(String(decoding: phrase, as: UTF8.self))] + stages
    }

    /// The pattern's longest run of words that all of its sampled lines contain.
    private func commonPhrase(of pattern: Int32) -> [UInt8]? {
        let runs = patterns[Int(pattern)].utf8.split { !Bytes.isNameByte($0) && $0 != 0x20 }
        let phrases = runs.map { Array($0.split(separator: 0x20).joined(separator: [0x20]).prefix(Self.phraseBytes.upperBound)) }
        return phrases.filter { Self.phraseBytes.contains($0.count) }.sorted { $0.count > $1.count }.first { phrase in
            ownRows[Int(pattern)].allSatisfy { row in sample.withLine(sample.rows[Int(row)]) { Bytes.find(phrase, in: $0) != nil } }
        }
    }

    /// `GET /<_>/<_> done` for `GET /<_> done`, if none of that pattern's lines has a longer path.
    private func generalExclusions(of pattern: Int32) -> [(text: String, filter: LinePattern)] {
        let text = patterns[Int(pattern)]
        var found: [(text: String, filter: LinePattern)] = []
        for variable in text.ranges(of: Self.placeholder) {
            for delimiter in Self.delimiters {
                let longer = String(text[..<variable.upperBound]) + delimiter + text[variable.lowerBound...]
                guard let filter = try? LinePattern(Array(longer.utf8)) else { continue }
                if !ownRows[Int(pattern)].contains(where: { matches(filter, $0) }) { found.append((longer, filter)) }
            }
        }
        return found
    }

    private func matches(_ filter: LinePattern, _ row: Int32) -> Bool { sample.withText(sample.rows[Int(row)], filter.matches) }

    private mutating func assignRows(_ context: QueryContext) throws(QueryError) {
        let literals = patterns.map { Array($0.utf8).split(separator: Self.placeholder.utf8).map { Array($0) } }
        let specificity = literals.map { $0.reduce(0) { $0 + $1.count } }
        let (buckets, unindexed) = try index(literals, context)
        var lastTested = [Int](repeating: -1, count: patterns.count)
        var matching: [Int32] = []
        for (number, row) in sample.rows.enumerated() {
            if number & 0x3F == 0 { try context.check() }
            matching.removeAll(keepingCapacity: true)
            sample.withText(row) { line in
                func test(_ pattern: Int32) {
                    guard exchange(&lastTested[Int(pattern)], with: number) != number else { return }
                    if compiled[Int(pattern)]?.matches(line) == true { matching.append(pattern) }
                }
                for pattern in unindexed { test(pattern) }
                Self.forEachBucket(of: line) { bucket in
                    for pattern in buckets[bucket] { test(pattern) }
                }
            }
            // An empty line matches nothing.
            guard let owner = matching.max(by: { (specificity[Int($0)], patterns[Int($0)]) < (specificity[Int($1)], patterns[Int($1)]) })
            else { continue }
            owners[number] = owner
            ownRows[Int(owner)].append(Int32(number))
            for pattern in matching where pattern != owner { foreignRows[Int(pattern)].append(Int32(number)) }
            if matching.count > 2 { try context.reserve(8 * matching.count) }
        }
    }

    /// Lists each pattern under the n-gram of its literals that the lines have least often, so that a line is tested against few.
    private func index(_ literals: [[[UInt8]]], _ context: QueryContext) throws(QueryError) -> (buckets: [[Int32]], unindexed: [Int32]) {
        var counts = [Int](repeating: 0, count: 1 << Self.bucketBits)
        for (number, row) in sample.rows.enumerated() {
            if number & 0xFF == 0 { try context.check() }
            sample.withText(row) { line in Self.forEachBucket(of: line) { counts[$0] += 1 } }
        }
        var buckets = [[Int32]](repeating: [], count: counts.count)
        var unindexed: [Int32] = []
        for (pattern, texts) in literals.enumerated() {
            var rarest: Int?
            for text in texts {
                text.withUnsafeBytes { bytes in
                    Self.forEachBucket(of: bytes) { bucket in
                        if counts[bucket] < rarest.map({ counts[$0] }) ?? .max { rarest = bucket }
                    }
                }
            }
            if let rarest { buckets[rarest].append(Int32(pattern)) } else { unindexed.append(Int32(pattern)) }
        }
        return (buckets, unindexed)
    }

    @inline(__always)
    private static func forEachBucket(of text: UnsafeRawBufferPointer, _ body: (Int) -> Void) {
        var offset = 0
        while offset + gramBytes <= text.count {
            let gram = text.loadUnaligned(fromByteOffset: offset, as: UInt32.self)
            body(Int((gram &* 0x9E37_79B1) >> (32 - bucketBits)))
            offset += 1
        }
    }
}
