import LogCatalog
import LogModel
import LogScan
import ObjectStores
import Synchronization

/// Reads the error indexes of segments for queries. Where one is missing, corrupt or unavailable, a
/// query reads the segment.
public final class ErrorIndexCache: Sendable {
    private static let readsAhead = 32

    private let known: Mutex<RecentlyUsed<UInt64, ErrorIndex?>>
    private let bytesMax: Int
    private let failed = Mutex<Set<UInt64>>([])

    init(bytesMax: Int) {
        known = Mutex(RecentlyUsed(bytesMax: bytesMax))
        self.bytesMax = bytesMax
    }

    func remove(_ segment: UInt64) { known.withLock { $0.remove(segment) } }

    func removeAll() { known.withLock { $0.removeAll { _ in true } } }

    /// Returns the segments whose index could not be read since the last call.
    public func takeFailures() -> Set<UInt64> { failed.withLock { exchange(&$0, with: []) } }

    /// Calls `body` for each of the segments that has an index.
    public func forEach(
        of segments: [LiveSegment], _ body: (_ number: Int, ErrorIndex) throws(StorageError) -> Void
    ) throws(StorageError) {
        let numbers = segments.indices.filter {
            ErrorIndexObject.isWorthwhile(segments[$0].record, isLocal: !segments[$0].isRemote)
        }
        for start in stride(from: 0, to: numbers.count, by: Self.readsAhead) {
            let loads = numbers[start...].prefix(Self.readsAhead).map {
                (number: $0, load: beginLoading(segments[$0]))
            }
            for (number, load) in loads {
                let index = load()
                try StorageError.underBudget(Budget.check)
                if let index { try body(number, index) }
            }
        }
    }

    private func beginLoading(_ segment: LiveSegment) -> () -> ErrorIndex? {
        let record = segment.record
        if let held = known.withLock({ $0.value(record.id) }) { return { held } }
        let fetch = { @Sendable [store = segment.objects.store] () throws(ObjectStoreError) in
            try store.readAll(ErrorIndexObject.name(record))
        }
        let pending = segment.objects.scheduler?.submit(bytes: 256 << 10, fetch)
        return { [self] in
            do {
                let index = try ErrorIndexObject.decode(pending?.wait() ?? fetch(), of: record)
                let bytes = 256 + (index?.memoryBytes ?? 0)
                if bytes <= bytesMax {
                    known.withLock { _ = $0.keep(index, for: record.id, bytes: bytes) }
                }
                return index
            } catch {
                failed.withLock { _ = $0.insert(record.id) }
                return nil
            }
        }
    }
}
