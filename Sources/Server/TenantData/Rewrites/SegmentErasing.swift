import IngestRules
import LogEngine
import LogModel
import LogSnapshots
import LogStorage

/// Each of these returns nil if the server is stopping; nothing has happened then.
extension SegmentRewriting {
    /// For the copies of a block that rules make.
    private static let editingBytes = 16 << 20

    /// Takes the covered entries out of the segment for good, a block at a time.
    func erase(_ tombstones: [Tombstone], isStopping: () -> Bool) throws -> Outcome? {
        try run(on: tombstones, extraBytes: 0, isStopping: isStopping) {
            var eraser = try RowEraser(tombstones, streams: streams)
            var batch = LogBatch()
            keepsErrors = try !mayCoverErrors(tombstones)
            let needsLines = tombstones.contains(where: \.needsLines)
            while try next(&batch, withLines: needsLines) {
                if isStopping() { throw BudgetError.cancelled }
                try drop(try eraser.rows(of: batch))
            }
        }
    }

    /// - Parameters:
    ///   - pending: returns the tenant's requests that are not processed.
    ///   - list: gets identities of masked entries before the commit; see ``KeyedRewrite/listsMasked``.
    func apply(
        _ rewrites: [KeyedRewrite], pending: () -> PendingRequests, isStopping: () -> Bool,
        list: ([String]) throws -> Void
    ) throws -> Outcome? {
        let filters = rewrites.flatMap(\.rewrite.filters)
        if rewrites.allSatisfy(\.rewrite.onlyDrops) {
            movesColumns = true
            return try erase(filters, isStopping: isStopping)
        }
        return try run(on: filters, extraBytes: Self.editingBytes, isStopping: isStopping) {
            var masked: [String] = []
            try edit { entries in
                if isStopping() { throw BudgetError.cancelled }
                for step in KeyedRewrite.steps(rewrites) {
                    try Budget.forOneBlock { try step.apply(to: &entries, pending: pending()) }
                }
                guard let tag = rewrites.first(where: \.listsMasked)?.tag else { return }
                for stream in entries.streams where masked.count < RewriteLedger.maskedMax {
                    let rows = stream.rows.filter {
                        !RedactionTag.parts(ofRow: $0, in: entries.columns).isEmpty
                    }
                    masked += rows.map { entries.identity(ofRow: $0, in: stream, tag) }
                }
            }
            try list(masked)
        }
    }

    private func run(
        on filters: [Tombstone], extraBytes: Int, isStopping: () -> Bool, _ body: () throws -> Void
    ) throws -> Outcome? {
        let eraserBytes = RowEraser.memoryBytes(tombstones: filters.count, streams: streams.count)
        do {
            try runAsMerge(extraBytes: extraBytes + eraserBytes, isStopping: isStopping) {
                wantedBlocks = try findBlocks(filters)
                if wantedBlocks?.isEmpty != true { try body() }
                // An interrupted regular expression has an arbitrary result, which must not be committed.
                try Budget.check()
            }
        } catch {
            if isStopping() { return nil }
            throw error
        }
        return try commit()
    }

    private func mayCoverErrors(_ tombstones: [Tombstone]) throws -> Bool {
        var mayCover = true
        do {
            try Regex2.allowingSlowMatches {
                mayCover = try tombstones.contains { try $0.mayCoverErrors(in: snapshot) }
            }
        } catch let error as StorageError where error.kind == .corrupt { return true }
        return mayCover
    }

    /// Searches as a query does. Returns nil if that fails on a corrupt index, which a rewrite may not need.
    private func findBlocks(_ filters: [Tombstone]) throws -> Set<Int>? {
        var found = Set<Int>()
        do {
            try Regex2.allowingSlowMatches {
                for filter in filters where found.count < blocks {
                    found.formUnion(try filter.units(in: snapshot).map(block(of:)))
                }
            }
        } catch let error as StorageError where error.kind == .corrupt { return nil }
        return found
    }
}
