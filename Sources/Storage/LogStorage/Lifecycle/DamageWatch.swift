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
        /// The result of the last reconciliation that was seen.
        var missing: Set<UInt64> = []
    }

    private static let retryInterval: Int64 = 60 * .nanosecondsPerSecond
    /// A verification reads the whole segment, up to its first error.
    private static let verificationsPerPass = 4

    private let catalog: CatalogWriter
    private let state = Mutex(State())

    init(catalog: CatalogWriter) { self.catalog = catalog }

    /// The IDs of the live segments that are known to be corrupt or missing.
    public var damagedSegments: Set<UInt64> {
        let set = catalog.state.withLock { $0.segments }
        let (suspects, seen) = state.withLock { ($0.suspects, $0.missing) }
        var damaged = Set(suspects.filter(\.value.isConfirmed).keys)
        damaged.formUnion(set.unreadable.filter(\.value.isCorrupt).keys)
        damaged.formUnion(set.missing.map(\.id).filter { !seen.contains($0) })
        return damaged.filter(set.index.contains(id:))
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
        for record in dueSuspects(in: set, now: now).compactMap({ set.index[id: $0] }) {
            let error = check.firstFailure(among: [record], isStopping: isStopping)?.error
            if isStopping() { return }
            state.withLock { state in
                guard let error else {
                    state.suspects[record.id] = nil
                    return
                }
                state.suspects[record.id]?.due = now + Self.retryInterval
                if error.kind == .corrupt { state.suspects[record.id]?.isConfirmed = true }
            }
        }
    }

    private func dueSuspects(in set: SegmentSet, now: Int64) -> [UInt64] {
        let missing = Set(set.missing.map(\.id))
        let corrupt = set.unreadable.filter(\.value.isCorrupt).keys
        let reported = catalog.cache.takeSuspects()
        return state.withLock { state in
            let newlyMissing = missing.subtracting(exchange(&state.missing, with: missing))
            for id in newlyMissing.union(corrupt) {
                state.suspects[id, default: Suspect()].isConfirmed = true
            }
            for id in reported where state.suspects[id] == nil { state.suspects[id] = Suspect() }
            state.suspects = state.suspects.filter { set.index.contains(id: $0.key) }
            let due = state.suspects.filter { $0.value.due <= now }
            let oldestFirst = due.sorted { ($0.value.due, $0.key) < ($1.value.due, $1.key) }
            return oldestFirst.prefix(Self.verificationsPerPass).map(\.key)
        }
    }
}
