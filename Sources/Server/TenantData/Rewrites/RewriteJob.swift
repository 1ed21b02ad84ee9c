import LogCatalog
import LogEngine
import LogModel
import Synchronization

/// What a request, or the rules of one age, have to do to the segments of a tenant.
struct RewriteJob: Sendable {
    /// Names its stored progress.
    let name: String
    let examined: ExaminedSegments
    let time: TimeRange
    /// Either of these.
    var tombstone: Tombstone?
    var rewrite: KeyedRewrite?
    /// Whether it leaves out a segment that reaches beyond `time`.
    var needsWholeSegments = false

    func concerns(_ segment: SegmentRecord) -> Bool {
        if needsWholeSegments { return time.contains(segment.lastTime) }
        return time.overlaps(first: segment.firstTime, last: segment.lastTime)
    }

    func needs(_ segment: SegmentRecord) -> Bool {
        concerns(segment) && !examined.contains(segment.id)
    }

    /// Returns a hash for each day, of its first segments that are examined. It fits no other segments,
    /// so after a merge or an adoption the day is examined again.
    func checkpoints(_ days: [SegmentIndex.Day]) -> [UInt64] {
        days.compactMap { day in runningHashes(day).prefix { examined.contains($0.id) }.last?.hash }
    }

    func resume(from checkpoints: Set<UInt64>, _ days: [SegmentIndex.Day]) {
        for hashes in days.map(runningHashes) {
            guard let last = hashes.lastIndex(where: { checkpoints.contains($0.hash) }) else {
                continue
            }
            for segment in hashes[...last] { examined.insert(segment.id) }
        }
    }

    private func runningHashes(_ day: SegmentIndex.Day) -> [(id: UInt64, hash: UInt64)] {
        var hash: UInt64 = 0
        return day.records.filter(concerns).map { segment in
            var bytes: [UInt8] = []
            bytes.append(uint64: segment.id)
            bytes.append(int64: Int64(segment.storedBytes))
            hash = bytes.withUnsafeBytes { KeyedHash.stable($0, seed: hash) }
            return (segment.id, hash)
        }
    }
}

/// The segments in which a job has nothing to change.
final class ExaminedSegments: Sendable {
    private let ids = Mutex<Set<UInt64>>([])

    var all: Set<UInt64> { ids.withLock { $0 } }

    func contains(_ id: UInt64) -> Bool { ids.withLock { $0.contains(id) } }

    func insert(_ id: UInt64) { ids.withLock { _ = $0.insert(id) } }

    func keep(in index: SegmentIndex) { ids.withLock { $0 = $0.filter(index.contains(id:)) } }
}
