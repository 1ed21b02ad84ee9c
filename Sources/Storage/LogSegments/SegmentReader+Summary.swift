import LogColumns
import LogModel
import LogScan
import ObjectStores
import Synchronization

/// Pruning by the summary, which needs no block index.
extension SegmentReader {
    /// Returns the blocks in a time range that may have rows for the probe, ascending; nil: the segment has no summary.
    public func candidates(for probe: SummaryProbe, in time: TimeRange, scratch: Scratch) throws(StorageError) -> [Int]? {
        guard let summary = directory.summary else { return nil }
        let pages = IDPages()
        let search = SummarySearch(summary) { (hash) throws(StorageError) in
            try self.blocks(holding: hash, pages: pages)
        } bloomFilters: { () throws(StorageError) in
            try self.filters(.bloom, scratch)
        }
        return try search.candidates(for: probe, among: blocks(in: time))
    }

    /// Requests what ``candidates(for:in:scratch:)`` may read from a bucket.
    public func prefetchLookups(for probe: SummaryProbe, in time: TimeRange) throws(StorageError) -> [Prefetch] {
        guard remote != nil, let summary = directory.summary else { return [] }
        var (ids, ranges) = (Set<UInt64>(), Set<Range<Int>>())
        let search = SummarySearch(summary) { hash in
            let known = self.knownIDs.withLock { $0[hash] }
            if known == nil { ids.insert(hash) }
            return known
        } bloomFilters: {
            let known = self.loadedFilters(.bloom)
            if known == nil { ranges.insert(self.directory.bloomFilters.range) }
            return known
        }
        _ = try search.candidates(for: probe, among: blocks(in: time))
        return prefetch(Array(ranges)) + prefetchIDs(Array(ids))
    }

    private func blocks(in time: TimeRange) -> [Int] {
        directory.blocks.indices.filter { time.overlaps(first: directory.blocks[$0].first, last: directory.blocks[$0].last) }
    }
}
