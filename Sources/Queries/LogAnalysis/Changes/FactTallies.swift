import ChangeStatistics
import LogEngine
import LogModel

/// The rows of each fact that is frequent enough to be tested, and their ``FactTally``.
struct FactTallies {
    /// An ordinary fact with fewer rows, or a smaller share of both sides, cannot be significant.
    private static let rowsMin = 4
    private static let shareMin = 0.0005
    private static let bytesPerTally = 700

    private(set) var all = FactTally()
    private(set) var tallies: [(fact: Int32, tally: FactTally)] = []
    let timeline: ChangeTimeline
    private let rows: [LineFacts.Row]
    /// By fact: its place in `tallies` and `postings`, or -1.
    private var places: [Int32]
    /// Numbers of rows: those of the baseline first, and each side in order of time.
    private var postings: [[Int32]] = []
    private var binTotals: [Double]
    /// By side, for other lines and for errors: the highest weight of a row.
    private var rowWeights = [SIMD2<Double>(1, 1), SIMD2<Double>(1, 1)]
    private var blockWeights = SIMD2<Double>(1, 1)

    init(_ facts: LineFacts, timeline: ChangeTimeline, _ context: QueryContext) throws(QueryError) {
        self.timeline = timeline
        rows = facts.rows
        places = Array(repeating: -1, count: facts.facts.count)
        binTotals = Array(repeating: 0, count: timeline.binCount)
        let chosen = Self.testable(facts)
        try context.reserve(chosen.count * Self.bytesPerTally + 8 * facts.ofRows.count + 12 * facts.facts.count)
        for (place, fact) in chosen.enumerated() { places[Int(fact)] = Int32(place) }
        postings = Array(repeating: [], count: chosen.count)
        let order = facts.rows.indices.map(Int32.init).sorted { first, second in
            let one = facts.rows[Int(first)]
            let other = facts.rows[Int(second)]
            return one.isBase != other.isBase ? one.isBase : one.time < other.time
        }
        for number in order {
            let row = rows[Int(number)]
            let side = row.isBase ? 1 : 0
            let stratum = row.isError ? 1 : 0
            binTotals[Int(row.bin)] += Double(row.weight)
            rowWeights[side][stratum] = max(rowWeights[side][stratum], Double(row.weight))
            blockWeights[side] = max(blockWeights[side], Double(row.blockWeight))
            for fact in facts.facts(of: row) where places[Int(fact)] >= 0 { postings[Int(places[Int(fact)])].append(number) }
        }
        all = tally(of: order)
        for (place, fact) in chosen.enumerated() {
            if place & 0xFF == 0 { try context.check() }
            tallies.append((fact, tally(of: postings[place])))
        }
    }

    /// The rows that have a tallied fact on one side, in order of time.
    func rows(of fact: Int32, inBase: Bool) -> ArraySlice<Int32> {
        let posting = postings[Int(places[Int(fact)])]
        let split = posting.firstIndex { !rows[Int($0)].isBase } ?? posting.count
        return inBase ? posting[..<split] : posting[split...]
    }

    private static func testable(_ facts: LineFacts) -> [Int32] {
        var counts = [SIMD2<Float>](repeating: .zero, count: facts.facts.count)
        var totals = SIMD2<Double>.zero
        for row in facts.rows {
            let side = row.isBase ? 1 : 0
            totals[side] += Double(row.weight)
            for fact in facts.facts(of: row) { counts[Int(fact)][side] += row.weight }
        }
        let needed = SIMD2<Float>(totals * shareMin)
        return facts.facts.indices.filter { number in
            let fact = facts.facts[number]
            if fact.severity != .normal { return true }
            let isFrequent = counts[number][0] > needed[0] || counts[number][1] > needed[1]
            return fact.rows >= rowsMin && (isFrequent || fact.kind == .label || fact.kind == .pattern)
        }.map(Int32.init)
    }

    private func tally(of posting: [Int32]) -> FactTally {
        var tally = FactTally()
        var errors = 0
        var next = 0
        var eventStart = Timestamp.min
        while next < posting.count {
            let first = rows[Int(posting[next])]
            var times = first.isBase ? tally.baseTimes : tally.times
            var count = 0.0
            while next < posting.count, case let row = rows[Int(posting[next])], row.bin == first.bin {
                if times.events > 0 { times.longestPause = max(times.longestPause, row.time.saturatingSubtract(times.last)) }
                if times.events == 0 || row.time.saturatingSubtract(eventStart) >= FactTally.eventLength {
                    times.events += 1
                    eventStart = row.time
                }
                times.first = min(times.first, row.time)
                times.last = row.time
                count += Double(row.weight)
                errors += row.isError ? 1 : 0
                next += 1
            }
            if first.isBase {
                let slice = Int(first.slice)
                tally.baseTimes = times
                tally.baseCount += count
                tally.slices[slice].lines += count
                tally.slices[slice].squares += count * count
                tally.slices[slice].products += count * binTotals[Int(first.bin)]
                tally.slices[slice].peak = max(tally.slices[slice].peak, count)
            } else {
                tally.times = times
                tally.count += count
                tally.bins[Int(first.bin)] = count
            }
        }
        let stratum = 2 * errors > posting.count ? 1 : 0
        let perBlock = linesPerBlock(posting)
        tally.sampling = rowWeights[0][stratum] + perBlock * (blockWeights[0] - 1)
        tally.baseSampling = rowWeights[1][stratum] + perBlock * (blockWeights[1] - 1)
        return tally
    }

    /// The lines of a block are sampled together. Returns how many of these a typical line shares its block with, if blocks were skipped.
    private func linesPerBlock(_ posting: [Int32]) -> Double {
        guard blockWeights.max() > 1 else { return 0 }
        var counts: [Int32: Double] = [:]
        for number in posting {
            let row = rows[Int(number)]
            counts[row.isBase ? ~row.block : row.block, default: 0] += Double(row.weight / row.blockWeight)
        }
        return counts.values.reduce(0) { $0 + $1 * $1 } / max(1, counts.values.reduce(0, +))
    }
}
