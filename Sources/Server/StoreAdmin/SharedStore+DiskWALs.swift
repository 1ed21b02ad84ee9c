import LogCatalog
import LogStorage
import SharedCatalog

/// Reads and writes the ``DiskWALMarkers`` of a cluster. All calls block.
extension SharedStore {
    /// Returns the advice for a node whose lines are missing until it starts.
    public static func absenceNote(of node: UInt64, about: String) -> String {
        "node \(node) on \(about) has its WAL on its own disk: start it, or run `sigyn catalog forget \(node)`"
    }

    /// Returns the nodes whose disks may have unflushed lines, and that a catalog has lost, with their descriptions.
    ///
    /// - Parameter state: as read after the markers.
    public func lostDiskWALs(_ markers: DiskWALMarkers, in state: JournalState) throws(CatalogError)
        -> [UInt64: String]
    {
        var lost: [UInt64: String] = [:]
        for node in markers.open where state.nodes[node] == nil && !state.hasRecordedEnd(of: node) {
            let bytes = try prefix.get(DiskWALMarkers.name(of: node))?.bytes ?? []
            lost[node] =
                bytes.isEmpty
                ? "an unknown host" : String(decoding: bytes.prefix(256), as: UTF8.self)
        }
        return lost
    }

    /// Records a node that has just joined, before it acknowledges anything.
    ///
    /// - Parameter former: the earlier numbers of its disk. Their ends are recorded second, so that a marker always covers the disk.
    func markDiskWAL(of catalog: JournalCatalog, about: String, continuing former: [UInt64])
        throws(CatalogError)
    {
        let (node, state) = (catalog.node, catalog.state)
        _ = try prefix.put(DiskWALMarkers.name(of: node), Array(about.utf8), .always)
        let markers = DiskWALMarkers(among: try prefix.list(DiskWALMarkers.prefix))
        let continued = former.filter {
            $0 < node && state.nodes[$0] == nil && !markers.ended.contains($0)
        }
        // A node without a marker may continue one that the catalog has ended.
        let areAllMarked = markers.nodes.isSuperset(of: state.nodes.filter(\.value.keepsLog).keys)
        try markDiskWALsEnded(
            Set(continued + (areAllMarked ? markers.open.filter(state.hasRecordedEnd) : [])))
    }

    func markDiskWALsEnded(_ nodes: some Sequence<UInt64>) throws(CatalogError) {
        for node in nodes { _ = try prefix.put(DiskWALMarkers.endName(of: node), [], .always) }
    }
}

extension OtherServer {
    /// Its name in messages. A node that a rebuild has found has no address.
    public var label: String { address.isEmpty ? "node \(node)" : "node \(node) at \(address)" }
}
