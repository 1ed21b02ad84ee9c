import LogCatalog
import LogModel
import LogRetention
import LogSegments
import ObjectStores

/// The only path from an open store to its catalog. It commits one change at a time and applies it to the in-memory state.
final class CatalogWriter: Sendable {
    private struct Commit {
        var change: CatalogChange
        var isWrittenHere: Bool
        var apply: @Sendable (inout StoreState) -> Void
    }

    let state: Monitor<StoreState>
    let objects: SegmentStore
    let segmentObjects: SegmentObjects
    let ids: SegmentIDs
    let cache: SegmentCache
    let clock: WallClock
    private let catalog: any Catalog
    private let checkOwner: OwnerCheck
    /// A commit with an unknown outcome. Nothing else is committed until it is known.
    private let undecided = Monitor<Commit?>(nil)

    init(
        catalog: any Catalog, state: Monitor<StoreState>, objects: SegmentStore, scheduler: ReadScheduler?, cache: SegmentCache,
        clock: WallClock,
        checkOwner: @escaping OwnerCheck
    ) {
        (self.catalog, self.state, self.objects, self.cache, self.clock, self.checkOwner) = (
            catalog, state, objects, cache, clock, checkOwner
        )
        segmentObjects = SegmentObjects(objects, scheduler: scheduler)
        ids = SegmentIDs(objects: objects)
    }

    /// The time for evidence, which ignores clock jumps.
    var now: Timestamp { state.withLock { $0.retention.times(clock).trusted } }

    /// Checks that the store and the catalog are still this node's, and stops or resumes its work accordingly.
    func verifyOwnership() throws(StorageError) {
        do throws(CatalogError) {
            try checkOwner()
            state.withLock { $0.fault = nil }
        } catch {
            if error.kind != .unavailable { state.change { $0.fault = StorageError(.unavailable, error.message) } }
            throw StorageError(wrapping: error)
        }
    }

    /// Commits durably.
    ///
    /// - Parameters:
    ///   - isWrittenHere: the added segments were written for this change, and are abandoned if it is rejected.
    ///   - apply: runs atomically with the change of the state. It also runs after an error, if ``settle()`` later finds the change committed.
    func commit(_ change: CatalogChange, isWrittenHere: Bool = false, apply: @escaping @Sendable (inout StoreState) -> Void = { _ in })
        throws(StorageError)
    {
        let commit = Commit(change: change, isWrittenHere: isWrittenHere, apply: apply)
        try undecided.withLock { (undecided) throws(StorageError) in
            do throws(StorageError) { _ = try settle(&undecided) } catch {
                finish(commit, isCommitted: false)
                throw error
            }
            switch catalog.commit(change) {
            case .done: finish(commit, isCommitted: true)
            case .refused(let error):
                finish(commit, isCommitted: false)
                throw StorageError(.unavailable, error.message)
            case .unknown(let error):
                undecided = commit
                guard try settle(&undecided) else { throw StorageError(.unavailable, error.message) }
            }
        }
    }

    /// Determines the outcome of an undecided commit, if there is one.
    func settle() throws(StorageError) {
        _ = try undecided.withLock { (undecided) throws(StorageError) in try settle(&undecided) }
    }

    private func settle(_ undecided: inout Commit?) throws(StorageError) -> Bool {
        if let fault = state.withLock({ $0.fault }) { throw fault }
        guard let commit = undecided else { return true }
        let isCommitted: Bool
        do throws(CatalogError) { isCommitted = commit.change.isIn(try catalog.load()) } catch {
            throw StorageError(.unavailable, "\(error.message); the outcome of the last change is unknown until the catalog can be read")
        }
        finish(commit, isCommitted: isCommitted)
        undecided = nil
        return isCommitted
    }

    private func finish(_ commit: Commit, isCommitted: Bool) {
        let change = commit.change
        guard isCommitted else { return objects.abandon(commit.isWrittenHere ? change.adding.map(\.objectID) : []) }
        state.change { state in
            state.apply(change, clock: clock)
            commit.apply(&state)
        }
        for id in change.removing { cache.forget(id) }
        objects.forget(Set(change.adding.map(\.objectID)))
    }

    /// Passes the catalog to `apply` if another process has changed it since `number`, or always if that is nil. Nothing is committed meanwhile.
    func follow(after number: UInt64?, _ apply: (CatalogState) -> Void) throws(StorageError) {
        try undecided.withLock { (undecided) throws(StorageError) in
            _ = try settle(&undecided)
            do throws(CatalogError) {
                guard let number else { return apply(try catalog.load()) }
                if let known = try catalog.load(after: number) { apply(known) }
            } catch { throw StorageError(.unavailable, error.message) }
        }
    }

    func load() throws(StorageError) -> CatalogState {
        do throws(CatalogError) { return try catalog.load() } catch { throw StorageError(wrapping: error) }
    }

    func close() { catalog.close() }
}

/// Throws unless the store still belongs to this process and its catalog. An error of kind `unavailable` means that this is not known.
public typealias OwnerCheck = @Sendable () throws(CatalogError) -> Void
