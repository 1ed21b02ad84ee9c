import LogCatalog
import LogModel
import LogSegments
import Synchronization

/// Knows which segments are corrupt or missing. It verifies those that a query, a merge or a
/// reconciliation has failed on, and repeats that until they are restored or dropped.
public final class DamageWatch: Sendable {
    private struct Suspect {
        /// The monotonic time of the next verification.
        var due = Int64.min
        var isConfirmed = false
    }

    private struct State {
        var suspects: [UInt64: Suspect] = [:]
        /// The segments that ``recall(_:)`` has been given.
        var recalled: Set<UInt64> = []
        /// A whole store can be missing, so such segments are no suspects. They are verified in
        /// rounds, by descending ID; those below `end` are left in this one.
        var round = (end: UInt64(0), nextStart: Int64.min, segments: 0)
        /// The missing segments that have passed a verification since their reconciliation.
        var restored: Set<UInt64> = []
    }

    private static let retryInterval: Int64 = 60 * .nanosecondsPerSecond
    /// A verification reads the whole segment, up to its first error.
    private static let verificationsPerPass = 4

    private let catalog: CatalogWriter
    private let state = Mutex(State())

    init(catalog: CatalogWriter) { self.catalog = catalog }

    /// Returns the number of live segments that are known to be corrupt or missing, and the
    /// ascending IDs of some.
    public func damagedSegments(namedMax: Int = 0) -> (count: Int, named: [UInt64]) {
        let set = catalog.state.withLock { $0.segments }
        let (suspects, verified) = state.withLock { ($0.suspects, $0.restored) }
        let restored = verified.filter(set.missing.contains(id:))
        let reported = Set(suspects.filter(\.value.isConfirmed).keys)
            .union(set.unreadable.filter(\.value.isCorrupt).keys)
        let others = reported.filter {
            set.index.contains(id: $0) && (restored.contains($0) || !set.missing.contains(id: $0))
        }
        let missing = set.missing.lazy.map(\.id).filter { !restored.contains($0) }
        let named = namedMax == 0 ? [] : others.union(missing.prefix(namedMax)).sorted()
        return (set.missing.count - restored.count + others.count, Array(named.prefix(namedMax)))
    }

    /// Whether the store has been reconciled, and every suspect verified.
    public var isSettled: Bool {
        let isReconciled = catalog.state.withLock { $0.segments.isReconciled }
        return isReconciled && state.withLock { $0.suspects.values.allSatisfy(\.isConfirmed) }
    }

    /// Verifies, once, the segments that an earlier process or another node has reported.
    public func recall(_ segments: [UInt64]) {
        state.withLock { state in
            for id in segments where state.recalled.insert(id).inserted {
                state.suspects[id] = state.suspects[id] ?? Suspect()
            }
        }
    }

    /// Verifies the suspects that are due. Blocks.
    func verify() {
        let set = catalog.state.withLock { $0.segments }
        let now = catalog.clock.monotonic()
        let check = DeepCheck(objects: catalog.objects)
        let isStopping = { self.catalog.state.withLock { $0.stopping } }
        let due = Set(dueSuspects(in: set, now: now) + dueMissing(among: set.missing, now: now))
        for record in due.sorted().compactMap({ set.index[id: $0] }) {
            let error = check.firstFailure(among: [record], isStopping: isStopping)?.error
            if isStopping() { return }
            state.withLock { state in
                guard let error else {
                    state.suspects[record.id] = nil
                    if set.missing.contains(id: record.id) { state.restored.insert(record.id) }
                    return
                }
                state.suspects[record.id]?.due = now + Self.retryInterval
                if error.kind == .corrupt { state.suspects[record.id]?.isConfirmed = true }
            }
        }
    }

    private func dueSuspects(in set: SegmentSet, now: Int64) -> [UInt64] {
        let corrupt = set.unreadable.filter(\.value.isCorrupt).keys
        let reported = catalog.cache.takeSuspects()
        return state.withLock { state in
            for id in corrupt { state.suspects[id, default: Suspect()].isConfirmed = true }
            for id in reported where state.suspects[id] == nil { state.suspects[id] = Suspect() }
            state.suspects = state.suspects.filter { set.index.contains(id: $0.key) }
            let due = state.suspects.filter { $0.value.due <= now }
            let oldestFirst = due.sorted { ($0.value.due, $0.key) < ($1.value.due, $1.key) }
            return oldestFirst.prefix(Self.verificationsPerPass).map(\.key)
        }
    }

    private func dueMissing(among missing: SegmentIndex, now: Int64) -> [UInt64] {
        state.withLock { state in
            state.restored = state.restored.filter(missing.contains(id:))
            let hasGrown = exchange(&state.round.segments, with: missing.count) < missing.count
            if hasGrown || state.round.end == 0 && state.round.nextStart <= now {
                state.round.end = .max
                state.round.nextStart = now + Self.retryInterval
            }
            var due: [UInt64] = []
            while state.round.end > 0 && due.count < Self.verificationsPerPass {
                let next = missing.highestID(in: 0..<state.round.end)
                state.round.end = next ?? 0
                if let next, !state.restored.contains(next) { due.append(next) }
            }
            return due
        }
    }
}
