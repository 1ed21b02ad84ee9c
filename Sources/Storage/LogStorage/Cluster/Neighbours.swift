import LogCatalog
import LogWAL
import ObjectStores

/// What a store needs to know of the other servers over its catalog.
public struct Neighbours: Sendable {
    /// Where the logs of servers lie.
    public var logs: any DeletableStore
    /// This server's log lies on its own disk.
    public var keepsLog: Bool
    /// Asks a peer for unflushed entries; nil: it does not answer.
    public var ask: @Sendable (OtherServer, RowRequest) -> RowExcerpt?
    /// Returns, once, the listing of the store that was made when this node joined.
    public var listing: @Sendable () -> SegmentListing? = { nil }
    /// Returns, once this node has joined, a text that changes when the cluster is restored from a backup.
    public var incarnation: @Sendable () -> String = { "" }
    /// Tells when a query has to wait for the store's ``OwnerCheck``, which resolves its doubts; nil on a single node.
    public var rollbackWatch: RollbackWatch?
    /// Another server has taken this one for dead: all that it had is in the catalog, and it has to begin anew.
    public var onTakenOver: @Sendable () -> Void

    /// A cluster of one: the WAL is local, and there are no WAL objects of peers.
    public static var singleNode: Neighbours { Neighbours(logs: MemoryStore(), keepsLog: true) }

    public init(
        logs: any DeletableStore, keepsLog: Bool = false,
        ask: @escaping @Sendable (OtherServer, RowRequest) -> RowExcerpt? = { _, _ in nil },
        onTakenOver: @escaping @Sendable () -> Void = {}
    ) {
        self.logs = logs
        self.keepsLog = keepsLog
        self.ask = ask
        self.onTakenOver = onTakenOver
    }
}
