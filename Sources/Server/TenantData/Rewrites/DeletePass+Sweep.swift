import IngestRules
import LogCatalog
import LogModel
import LogSnapshots
import LogStorage
import Logging

extension DeletePass {
    private static let saveInterval: Int64 = 5 * .nanosecondsPerSecond

    /// Rewrites the segments that jobs have not examined, also those that merges make meanwhile. One that
    /// fails, such as a corrupt one, delays only the jobs that need it.
    ///
    /// - Parameters:
    ///   - jobs: called before each segment, because a job may be cancelled. All or none have a tombstone.
    ///   - changed: called when a segment may have been replaced.
    /// - Returns: the names of the jobs that have no segment left.
    func sweep(_ tenant: String, jobs: () throws -> [RewriteJob], changed: () -> Void) throws
        -> Set<String>
    {
        var days: [SegmentIndex.Day] { store.cluster.segments.tenants[tenant] ?? [] }
        let first = try jobs()
        var failed = Set<UInt64>()
        var savedAt = requests.clock.monotonic()
        var isSaved = true
        func save() {
            if exchange(&isSaved, with: true) { return }
            logging(tenant) {
                for job in first { try requests.ledger?.save(job, of: tenant, days) }
            }
            savedAt = requests.clock.monotonic()
        }
        defer { save() }
        try store.cluster.readCatalog()
        for job in first { requests.ledger?.resume(job, of: tenant, days) }
        while !isStopping() {
            let current = try jobs()
            let segments = days.flatMap(\.records)
            let left = segments.filter { segment in current.contains { $0.needs(segment) } }
            if left.allSatisfy({ failed.contains($0.id) }) {
                return Set(current.filter { !left.contains(where: $0.needs) }.map(\.name))
            }
            for segment in left where !failed.contains(segment.id) && !isStopping() {
                var mayHaveChanged = true
                failed.insert(segment.id)
                logging(tenant) {
                    mayHaveChanged = try rewrite(segment, for: try jobs())
                    failed.remove(segment.id)
                    isSaved = false
                }
                // A commit that seemed to fail may have succeeded.
                if mayHaveChanged { changed() }
                // This throws if the catalog is unavailable, and shows what another node has replaced.
                if failed.contains(segment.id) { try store.cluster.readCatalog() }
                if requests.clock.monotonic() - savedAt >= Self.saveInterval { save() }
            }
        }
        return []
    }

    /// Returns whether the segment had entries to change.
    private func rewrite(_ segment: SegmentRecord, for jobs: [RewriteJob]) throws -> Bool {
        let needing = jobs.filter { $0.needs(segment) }
        guard !needing.isEmpty,
            let rewriting = try store.erasure.rewriting(segment: segment.id, tenant: segment.tenant)
        else { return false }
        let rewrites = needing.compactMap(\.rewrite)
        let pending = { requests.pending(segment.tenant) }
        let tombstones = needing.compactMap(\.tombstone)
        let outcome =
            rewrites.isEmpty
            ? try rewriting.erase(tombstones, isStopping: isStopping)
            : try rewriting.apply(rewrites, pending: pending, isStopping: isStopping) {
                try requests.ledger?.addMasked(of: segment.tenant, $0)
            }
        for job in jobs where job.concerns(segment) {
            if outcome == .unchanged { job.examined.insert(segment.id) }
            if case .rewritten(let new?) = outcome { job.examined.insert(new) }
        }
        if case .rewritten(let new) = outcome { logAgeRules(rewrites, from: segment, to: new) }
        return outcome != nil && outcome != .unchanged
    }
}
