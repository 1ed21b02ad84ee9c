/// Counts, by step of time, the lines that patterns find; for each level its own patterns.
struct PatternCounter: Sendable {
    struct Pattern: Sendable {
        var text: String
        var filter: LinePattern
    }

    private let patterns: [String: [Pattern]]
    /// By level one count for each of its patterns, by step.
    private(set) var counts: [String: [[Int64: Int]]]

    /// By level: the probes of all its patterns, and where those of each pattern end.
    private let probes: [String: (bits: [UInt16], ends: [Int])]
    private var sieve = PatternSieve()

    init(_ patterns: [String: [Pattern]]) {
        self.patterns = patterns
        probes = patterns.mapValues { patterns in
            patterns.reduce(into: (bits: [], ends: [])) { all, pattern in
                all.bits += PatternSieve.probes(of: pattern.filter.requiredTexts)
                all.ends.append(all.bits.count)
            }
        }
        counts = patterns.mapValues { [[Int64: Int]](repeating: [:], count: $0.count) }
    }

    mutating func take(_ line: UnsafeRawBufferPointer, level: String, step: Int64) {
        guard let patterns = patterns[level], let (bits, ends) = probes[level] else { return }
        // Loading the sieve costs as much as a few searches.
        let sifts = patterns.count > 8
        if sifts { sieve.load(line) }
        bits.withUnsafeBufferPointer { bits in
            for index in patterns.indices where !sifts || sieve.has(bits[(index == 0 ? 0 : ends[index - 1])..<ends[index]]) {
                if patterns[index].filter.matches(line) { counts[level]![index][step, default: 0] += 1 }
            }
        }
    }

    mutating func take(_ other: PatternCounter) {
        for (level, all) in other.counts {
            for (index, steps) in all.enumerated() { counts[level]![index].merge(steps, uniquingKeysWith: +) }
        }
    }
}
