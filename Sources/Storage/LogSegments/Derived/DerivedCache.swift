import LogCatalog
import LogModel
import LogScan
import ObjectStores
import Synchronization

/// Loads derived objects, many at a time and through the page cache, and keeps them decoded.
public final class DerivedCache: Sendable {
    /// Why a query has read lines although their derived object is stored.
    public enum Fallback: String, Sendable, CaseIterable {
        /// It was too large to be built.
        case omitted
        /// The query had no room for it.
        case memory
    }

    private enum Entry {
        case loaded(DerivedObject.Contents)
        case missing(until: ContinuousClock.Instant)
    }

    private enum Load {
        case cached(DerivedObject.Contents?)
        /// Nil for a local store.
        case reading(PendingRead?)
    }

    private static let readsAheadMax = 256
    private static let bytesAheadMax = 16 << 20
    /// A missing summary is not requested again for this long, unless this node writes it.
    private static let missingInterval = Duration.seconds(60)

    private let entries: Mutex<RecentlyUsed<String, Entry>>
    private let bytesMax: Int
    private let failed = Mutex<Set<String>>([])
    private let problem = Mutex<StorageEvent?>(nil)
    private let fallbackCounts = Mutex<[Fallback: Int]>([:])

    init(bytesMax: Int) {
        entries = Mutex(RecentlyUsed(bytesMax: bytesMax))
        self.bytesMax = bytesMax
    }

    public func remove(_ name: String) { entries.withLock { $0.remove(name) } }

    func removeAll() { entries.withLock { $0.removeAll { _ in true } } }

    /// Returns the names of the objects that could not be read since the last call.
    public func takeFailures() -> Set<String> { failed.withLock { exchange(&$0, with: []) } }

    /// Returns a warning about the last of them that is not merely missing.
    public func takeWarning() -> StorageEvent? { problem.withLock { $0.take() } }

    public var fallbacks: [Fallback: Int] { fallbackCounts.withLock { $0 } }

    public func count(_ fallback: Fallback) {
        fallbackCounts.withLock { $0[fallback, default: 0] += 1 }
    }

    /// Visits the objects in their order. The contents are nil for one that is missing, corrupt or
    /// unavailable.
    public func forEach(
        of wanted: [DerivedObject], in objects: SegmentObjects,
        _ body: (_ number: Int, DerivedObject.Contents?) throws(StorageError) -> Void
    ) throws(StorageError) {
        var ahead: [Int: Load] = [:]
        var bytesAhead = 0
        for (number, object) in wanted.enumerated() {
            for next in (number + ahead.count..<wanted.count) {
                if ahead.count >= Self.readsAheadMax || bytesAhead >= Self.bytesAheadMax { break }
                ahead[next] = beginLoading(wanted[next], from: objects)
                bytesAhead += wanted[next].estimatedBytes
            }
            bytesAhead -= object.estimatedBytes
            let memory = Budget.reservation()
            defer { withExtendedLifetime(memory) {} }
            try StorageError.underBudget(Budget.check)
            let contents =
                switch ahead.removeValue(forKey: number) ?? .reading(nil) {
                case .cached(let contents): contents
                case .reading(let read): try receive(object, read, from: objects.store, memory)
                }
            if case .omitted = contents { count(.omitted) }
            try body(number, contents)
        }
    }

    /// Visits the error index of each of the segments that has one.
    public func forEachErrorIndex(
        of segments: [LiveSegment], _ body: (_ number: Int, ErrorIndex) throws(StorageError) -> Void
    ) throws(StorageError) {
        try forEach(.errorIndex, of: segments) { (number, contents) throws(StorageError) in
            if case .errorIndex(let index) = contents { try body(number, index) }
        }
    }

    /// Visits the object of this kind of each of the segments that has one.
    public func forEach(
        _ kind: DerivedObject.Kind, of segments: [LiveSegment],
        _ body: (_ number: Int, DerivedObject.Contents) throws(StorageError) -> Void
    ) throws(StorageError) {
        guard let objects = segments.first?.objects else { return }
        let numbers = segments.indices.filter {
            ErrorIndexObject.isWorthwhile(segments[$0].record, isLocal: !segments[$0].isRemote)
        }
        let wanted = numbers.map { DerivedObject(kind, of: segments[$0].record) }
        try forEach(of: wanted, in: objects) { (place, contents) throws(StorageError) in
            if let contents { try body(numbers[place], contents) }
        }
    }

    private func beginLoading(_ object: DerivedObject, from objects: SegmentObjects) -> Load {
        switch entries.withLock({ $0.value(object.name) }) {
        case .loaded(let contents): return .cached(contents)
        case .missing(let until) where .now < until: return .cached(nil)
        case .missing, nil: break
        }
        let read = objects.scheduler?.submit(bytes: object.estimatedBytes) {
            [store = objects.store, name = object.name] () throws(ObjectStoreError) in
            try store.readCached(name, refreshes: false)
        }
        return .reading(read)
    }

    private func receive(
        _ object: DerivedObject, _ read: PendingRead?, from store: any ObjectStore,
        _ memory: Reservation
    ) throws(StorageError) -> DerivedObject.Contents? {
        let name = object.name
        do {
            var contents: DerivedObject.Contents
            do {
                contents = try object.decode(read?.wait() ?? store.readAll(name), memory: memory)
            } catch is FormatError where read != nil {
                // Another node may have replaced the object since it was cached.
                let bytes = try store.readCached(name, refreshes: true)
                contents = try object.decode(bytes, memory: memory)
            }
            keep(.loaded(contents), for: name, bytes: 256 + contents.memoryBytes)
            return contents
        } catch {
            try StorageError.underBudget(Budget.check)
            failed.withLock { _ = $0.insert(name) }
            if error is BudgetError {
                count(.memory)
            } else if (error as? ObjectStoreError)?.kind != .notFound {
                let message = "cannot read an error index or a summary, queries read its segments"
                let warning = StorageEvent(
                    .warning, message, ["object": name, "error": "\(error)"])
                problem.withLock { $0 = warning }
            }
            if !object.kind.isPerSegment {
                keep(.missing(until: .now + Self.missingInterval), for: name, bytes: 256)
            }
            return nil
        }
    }

    private func keep(_ entry: Entry, for name: String, bytes: Int) {
        if bytes <= bytesMax { entries.withLock { _ = $0.keep(entry, for: name, bytes: bytes) } }
    }
}
