import LogCatalog
import LogModel
import ObjectStores
import Synchronization

/// What a store does as one of several over a catalog.
extension LogStore {
    /// Returns when this store has everything that was acknowledged anywhere before the call. Blocks, except on a single node.
    ///
    /// - Throws: ``StorageError`` `.unavailable` when lines may be missing.
    public func catchUp() throws(StorageError) {
        if let fault { throw fault }
        if node > 0 { try peerReader.run() }
    }

    /// Set while the store belongs to another process or its catalog has been replaced.
    public var fault: StorageError? { state.withLock { $0.fault } }

    /// Takes what others have changed in the catalog, and leaves their newest lines to who asks for them.
    public func readCatalog() throws(StorageError) { try following.follow() }

    /// What this server's log has behind a place, for others.
    ///
    /// - Parameter node: whose log is meant. Nil: it is not this server's.
    public func excerpt(behind place: LogPlace, of node: UInt64) -> LogExcerpt? {
        state.withLock { $0.cluster.node } == node ? copies.excerpt(behind: place) : nil
    }

    /// The other servers, as of the last reading of the catalog.
    public var neighbours: [OtherServer] { state.withLock { $0.cluster.peers } }

    /// Of the others the one with the most lines in no segment, when all of them together come close to what may be held of them here.
    public var fullestNeighbour: OtherServer? {
        state.withLock { state in
            guard state.cluster.peerBytes > options.othersBytesMax / 2 else { return nil }
            let fullest = state.cluster.peerWALs.max { $0.value.bytes < $1.value.bytes }?.key
            return state.cluster.peers.first { $0.node == fullest }
        }
    }

    /// Which of them this one is; 0: it is alone.
    public var node: UInt64 { state.withLock { $0.cluster.node } }

    /// Tells of the requests to delete lines whenever the catalog has changed.
    public func followDeletes(_ body: @escaping @Sendable ([DeleteRecord]) -> Void) { following.onDeletes.withLock { $0 = body } }

    /// Brings the log of a server that is dead into segments, and ends it. Should it live after all, it acknowledges nothing more.
    public func takeOver(_ node: UInt64) throws(StorageError) { try failover.takeOver(node) }

    /// Which servers live, this one among them: they share the work that any of them could do.
    public func share(among living: [UInt64]) {
        state.change { state in
            if state.cluster.work.living == living { return }
            state.cluster.work = SharedWork(node: state.cluster.node, living: living)
            state.segments.unmerged = Set(state.segments.byTenant.keys)
        }
    }

    public var work: SharedWork { state.withLock { $0.cluster.work } }

    /// While somebody reads along, what others take is asked for several times a second. Answers false when the store stops.
    func tailPass() -> Bool {
        if state.wait(nanoseconds: 200_000_000, { $0.stopping ? true : nil }) == true { return false }
        if state.withLock({ !$0.subscribers.followers.isEmpty && !$0.cluster.peers.isEmpty }) { try? catchUp() }
        return true
    }
}
