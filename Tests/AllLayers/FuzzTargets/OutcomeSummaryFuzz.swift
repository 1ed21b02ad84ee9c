import LogCatalog
import LogModel
import LogScan
import LogSegments

extension FuzzTarget {
    /// The body of an outcome summary: an invalid one is an error, and a valid one keeps its rows
    /// when it is joined, stored and queried.
    static let outcomeSummary = FuzzTarget(name: "outcome-summary") { input in
        let record = SegmentRecord(
            id: 1, tenant: "t", order: 1, level: 0, firstTime: 0, lastTime: 500 * MinuteSlot.minute,
            rows: 1 << 30, streams: 4, rawBytes: 0, storedBytes: 0, tailOffset: 0)
        func decode(_ bytes: [UInt8]) -> OutcomeSummary? {
            bytes.withUnsafeBytes { buffer in
                var reader = ByteReader(buffer)
                let memory = Budget.reservation()
                return try? OutcomeSummaryObject.decode(&reader, of: record, memory: memory)
            }
        }
        func totals(_ summary: OutcomeSummary) -> [Int] {
            var totals = [0, 0]
            for cell in summary.cells {
                totals[0] += Int(cell.rows)
                DurationHistogram.forEachBin(of: cell.durations, in: summary.bins) {
                    totals[1] += $0 * $1
                }
            }
            return totals
        }
        guard let summary = decode(input) else { return nil }
        var builder = OutcomeSummaryBuilder()
        builder.add(summary)
        let joined = builder.finish()
        var stored: [UInt8] = []
        OutcomeSummaryObject.encode(joined, of: record, &stored)
        guard decode(stored) == joined else { return "it differs after encoding" }
        var wanted = WantedOutcomes(readsNames: false) { _, _ in true }
        wanted.readsDurations = true
        let (served, _) = wanted.divide(summary, streams: (0..<4).map { ($0, .all) })
        return [joined, served].allSatisfy { totals($0) == totals(summary) }
            ? nil : "rows or durations have changed"
    }
}
