import ChangeStatistics
import LogModel

/// Finds the spikes and steps of the compared range in its own histogram, so it needs no baseline.
struct RangeSpikes {
    /// Each bin is a whole number of seconds long.
    private static let binsMax: Int64 = 120
    private static let second = Timestamp.nanosecondsPerSecond
    private static let millisecond = second / 1000

    private let range: TimeRange
    private let binLength: Int64
    private let kind: LineSpike.Kind
    /// In order of time.
    private let lines: [(time: Timestamp, weight: Double)]

    /// Returns them in order of time. Where they overlap, errors precede warnings, and these all lines.
    static func find(in sample: LineSample, until end: Timestamp) -> [LineSpike] {
        let rows = sample.rows.sorted { $0.time < $1.time }
        guard let first = rows.first?.time, first < end else { return [] }
        let range = TimeRange(start: first.saturatingSubtract(first % second), end: end)
        let binLength = (max(0, end.saturatingSubtract(range.start) - 1) / second / binsMax + 1) * second
        let levels = sample.levels.map { PatternSeverity.of(level: $0) }
        let warnings = rows.filter { levels[Int($0.level)] == .warning }
        let errors = rows.filter { row in
            sample.bytes[row.start..<row.start + Int(row.lineCount)].withUnsafeBytes {
                PatternSeverity.isError(line: $0, level: levels[Int(row.level)])
            }
        }
        var found: [LineSpike] = []
        for (kind, chosen) in [(LineSpike.Kind.errors, errors), (.warnings, warnings), (.lines, rows)] {
            let search = RangeSpikes(range: range, binLength: binLength, kind: kind, lines: chosen.map { ($0.time, sample.weight(of: $0)) })
            for spike in search.spikes() where !found.contains(where: { $0.time.start < spike.time.end && spike.time.start < $0.time.end })
            {
                found.append(spike)
            }
        }
        return found.sorted { $0.time.start < $1.time.start }
    }

    /// The step is first, because the spikes within it are its fragments.
    private func spikes() -> [LineSpike] {
        var counts = [Double](repeating: 0, count: bin(of: range.end - 1) + 1)
        for line in lines { counts[min(bin(of: line.time), counts.count - 1)] += line.weight }
        let weight = lines.reduce(1) { max($0, $1.weight) }
        let step = StepSearch.step(in: counts, weight: weight, findsDrops: kind == .lines)
        let spikes = kind == .warnings ? [] : SpikeSearch.spikes(in: counts, weight: weight)
        return ([step].compactMap { $0 } + spikes).map { run in
            let time = TimeRange(start: start(ofBin: run.bins.lowerBound), end: start(ofBin: run.bins.upperBound))
            var spike = LineSpike(kind: kind, time: time, count: Int(run.count.rounded()), expected: Int(run.expected.rounded()))
            spike.isLasting = time.end == range.end
            return spike.isLasting || run == step ? dated(spike) : spike
        }
    }

    /// Moves the start from the edge of a bin to the line with which it begins.
    private func dated(_ spike: LineSpike) -> LineSpike {
        let rate = Double(spike.expected) / Double(max(1, spike.time.end.saturatingSubtract(spike.time.start)))
        let around = TimeRange(start: range.start, end: spike.time.end)
        let expected = rate * Double(around.end.saturatingSubtract(around.start))
        let earlier = lines.filter { around.contains($0.time) }
        guard let onset = Onset.find(earlier, in: around, expected: expected, isRise: spike.count > spike.expected) else { return spike }
        var dated = spike
        dated.time.start = onset.saturatingSubtract(onset % (binLength > Self.second ? Self.second : Self.millisecond))
        dated.count = Int(earlier.reduce(0) { $0 + ($1.time >= dated.time.start ? $1.weight : 0) }.rounded())
        dated.expected = Int((rate * Double(around.end.saturatingSubtract(dated.time.start))).rounded())
        return dated
    }

    private func bin(of time: Timestamp) -> Int { Int(max(0, time.saturatingSubtract(range.start)) / binLength) }

    private func start(ofBin bin: Int) -> Timestamp {
        min(range.end, range.start.saturatingAdd(binLength.saturatingMultiply(by: Int64(bin))))
    }
}
