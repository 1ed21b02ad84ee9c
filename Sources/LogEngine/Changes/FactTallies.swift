import LogModel

/// How many lines have each fact, and when. All counts are weighted, so they estimate the lines that a sample stands for.
struct FactTallies {
    struct Tally {
        /// By slice of the baseline.
        var slices = SIMD8<Double>()
        /// By slice, the most lines in one bin.
        var peaks = SIMD8<Double>()
        /// Of the lines that are compared.
        var count = 0.0
        var peak = 0.0
        var peakBin = 0
        /// In the baseline: the first and last time, and the longest pause.
        var first = Timestamp.max
        var last = Timestamp.min
        var gapMax: Int64 = 0
        /// The last time among the lines that are compared.
        var lastLine: Timestamp?
        var errors = 0.0
        /// The sum over the blocks of their squared count.
        fileprivate var squares = 0.0
        fileprivate var bin = (number: -1, count: 0.0)
        fileprivate var block = (number: Int32.min, count: 0.0)

        var base: Double { slices.sum() }
        var isError: Bool { 2 * errors > count + base }
    }

    /// The compared time has so many bins, in which bursts are looked for.
    static let bins = 24
    /// A fact with fewer rows cannot be significant, unless it is the pattern of an error.
    private static let rowsMin = 4

    private(set) var tallies: [(fact: Int32, tally: Tally)] = []
    private(set) var all = Tally()
    /// All compared lines by bin.
    private(set) var ofBins = [Double](repeating: 0, count: bins)
    let window: TimeRange
    /// The length of the compared time in slices of the baseline.
    let slicesInWindow: Double
    /// By side, for other lines and errors: the mean weight of a row.
    private var weights = [SIMD2<Double>(1, 1), SIMD2<Double>(1, 1)]
    private var blockWeights = SIMD2<Double>(1, 1)

    init(_ facts: LineFacts, window: TimeRange, baseTime: TimeRange, _ context: QueryContext) throws(QueryError) {
        self.window = window
        let length = Double(window.end.saturatingSubtract(window.start))
        slicesInWindow = length / max(1, Double(baseTime.end.saturatingSubtract(baseTime.start))) * Double(LineFacts.slices)
        var places = [Int32](repeating: -1, count: facts.facts.count)
        let errors = Set(facts.rows.lazy.filter(\.isError).compactMap { facts.facts(of: $0).first })
        try context.reserve((errors.count + facts.facts.count { $0.rows >= Self.rowsMin }) * (MemoryLayout<Tally>.stride + 64))
        for (number, fact) in facts.facts.enumerated() where fact.rows >= Self.rowsMin || errors.contains(Int32(number)) {
            places[number] = Int32(tallies.count)
            tallies.append((Int32(number), Tally()))
        }
        func forEachTally(of row: LineFacts.Row, _ body: (inout Tally) -> Void) {
            body(&all)
            for fact in facts.facts(of: row) where places[Int(fact)] >= 0 { body(&tallies[Int(places[Int(fact)])].tally) }
        }
        for row in facts.rows.sorted(by: { $0.isBase != $1.isBase ? $0.isBase : $0.time < $1.time }) {
            let bin = Double(row.time.saturatingSubtract(row.isBase ? baseTime.start : window.start)) / length * Double(Self.bins)
            let number = row.isBase ? Self.bins + Int(min(bin, 1e15)) : Int(min(bin, Double(Self.bins - 1)))
            if !row.isBase { ofBins[number] += Double(row.weight) }
            forEachTally(of: row) { $0.add(row, bin: number) }
        }
        try context.check()
        for row in facts.rows.sorted(by: { $0.isBase != $1.isBase ? $0.isBase : $0.block < $1.block }) {
            let side = row.isBase ? 1 : 0
            weights[side][row.isError ? 1 : 0] = max(weights[side][row.isError ? 1 : 0], Double(row.weight))
            blockWeights[side] = max(blockWeights[side], Double(row.blockWeight))
            forEachTally(of: row) { $0.addToBlock(row) }
        }
    }

    /// For each side, how many lines are one independent observation: sampled rows stand for several, and those of a block are sampled together.
    func dispersion(of tally: Tally) -> SIMD2<Double> {
        let perBlock = tally.squares / max(1, tally.count / blockWeights[0] + tally.base / blockWeights[1])
        let stratum = tally.isError ? 1 : 0
        return SIMD2(weights[0][stratum], weights[1][stratum]) + perBlock * (blockWeights - 1)
    }
}

extension FactTallies.Tally {
    /// Rows come by time.
    fileprivate mutating func add(_ row: LineFacts.Row, bin number: Int) {
        let weight = Double(row.weight)
        bin = (number, (bin.number == number ? bin.count : 0) + weight)
        if row.isError { errors += weight }
        if row.isBase {
            slices[Int(row.slice)] += weight
            peaks[Int(row.slice)] = max(peaks[Int(row.slice)], bin.count)
            if first <= last { gapMax = max(gapMax, row.time.saturatingSubtract(last)) }
            (first, last) = (min(first, row.time), row.time)
        } else {
            (count, lastLine) = (count + weight, row.time)
            if bin.count > peak { (peak, peakBin) = (bin.count, number) }
        }
    }

    /// Rows come by block.
    fileprivate mutating func addToBlock(_ row: LineFacts.Row) {
        let number = row.isBase ? ~row.block : row.block
        let (before, weight) = (block.number == number ? block.count : 0, Double(row.weight / row.blockWeight))
        block = (number, before + weight)
        squares += block.count * block.count - before * before
    }
}
