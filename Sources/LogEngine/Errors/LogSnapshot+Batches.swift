import LogModel
import LogScan

extension LogSnapshot {
    /// Reads on the calling thread, until `body` returns false.
    func forEachBatch(_ request: ScanRequest, _ hints: ScanHints, _ body: (LogBatch, StreamList) throws -> Bool) throws {
        let scan = try scan(request, hints)
        let readAhead = scan.readAhead(mayStopEarly: false)
        var batch = LogBatch()
        var statistics = QueryStatistics()
        for unit in scan.units.indices {
            let held = try readAhead?.prepare(unit) { _ in true }
            defer { withExtendedLifetime(held) {} }
            try scan.read(unit, into: &batch, statistics: &statistics)
            guard try body(batch, scan.streams) else { break }
        }
        // An interrupted match has an arbitrary result.
        try StorageError.underBudget(Budget.check)
    }
}
