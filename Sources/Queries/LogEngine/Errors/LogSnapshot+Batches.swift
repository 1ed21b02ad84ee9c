import LogModel
import LogScan

extension LogSnapshot {
    /// Reads on the calling thread, until `body` returns false.
    func forEachBatch(
        _ request: ScanRequest, _ hints: ScanHints, _ body: (LogBatch, StreamList) throws -> Bool
    ) throws {
        let scan = try scan(request, hints)
        try scan.forEachBatch { batch, _ in try body(batch, scan.streams) }
    }
}

extension LogScan {
    func forEachBatch(_ body: (LogBatch, ScanUnit) throws -> Bool) throws {
        let readAhead = readAhead(mayStopEarly: false)
        var batch = LogBatch()
        var statistics = QueryStatistics()
        for unit in units.indices {
            let held = try readAhead?.prepare(unit) { _ in true }
            defer { withExtendedLifetime(held) {} }
            try read(unit, into: &batch, statistics: &statistics)
            guard try body(batch, units[unit]) else { break }
        }
        // An interrupted match has an arbitrary result.
        try StorageError.underBudget(Budget.check)
    }
}
