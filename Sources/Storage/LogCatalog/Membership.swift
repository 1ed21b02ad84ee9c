/// The nodes of the store. A single node is node 0 of a cluster without peers.
public struct Membership: Sendable {
    public private(set) var node: UInt64 = 0
    /// ``CatalogState/number`` at the last read of the catalog.
    public private(set) var catalogNumber: UInt64 = 0
    public private(set) var peers: [OtherServer] = []
    /// See ``CatalogState/nextNode`` and ``CatalogState/highestFlushedLog``.
    public private(set) var nextNode: UInt64 = 0
    public private(set) var highestFlushedLog: UInt64 = 0
    public var work = SharedWork()

    public init() {}

    public var nodes: Set<UInt64> { Set(peers.map(\.node) + [node]) }

    /// Whether this node does the tasks that one node should do for all. Two nodes may briefly both think so.
    public var isCoordinator: Bool { node == (work.living.min() ?? nodes.min()) }

    public func peer(_ number: UInt64) -> OtherServer? { peers.first { $0.node == number } }

    public mutating func follow(_ catalog: CatalogState) {
        // A node that has just joined lives, and one that has ended does not, whatever the last heartbeat has shown.
        if !work.living.isEmpty {
            let (before, after) = (nodes, Set(catalog.others.map(\.node) + [node]))
            work.living = work.living.filter(after.contains) + after.subtracting(before).subtracting(work.living).sorted()
        }
        (node, catalogNumber, peers) = (catalog.node, catalog.number, catalog.others)
        (nextNode, highestFlushedLog) = (catalog.nextNode, catalog.highestFlushedLog)
    }

    public mutating func remove(_ peer: UInt64) { peers.removeAll { $0.node == peer } }
}
