import LogCatalog

extension JournalCatalog {
    /// Watches the heartbeats of a cluster whose format this release does not write, and changes
    /// nothing. It returns at once if the level can rise without fencing.
    ///
    /// - Parameter pause: waits between two readings, and returns false once a silent node counts
    ///   as dead.
    /// - Returns: the nodes that have stayed silent, for ``upgrade(fencing:storeID:)``.
    /// - Throws: ``CatalogError`` `.incompatible` if a node is running.
    public func stoppedNodes(pause: () -> Bool) throws(CatalogError) -> Set<UInt64> {
        let listed = state.nodes
        guard state.isHeldByEarlierRelease else { return Set(listed.keys) }
        let first = try beats()
        while pause() {
            let latest = try beats()
            _ = try load(after: state.number)
            guard state.format < .oldestWritten else { break }
            for (number, node) in listed {
                guard let text = latest[number], text != first[number] else { continue }
                throw .earlierRelease(runsOn: number, about: node.about)
            }
        }
        return Set(listed.keys)
    }
}

extension CatalogError {
    static func earlierRelease(runsOn node: UInt64, about: String) -> CatalogError {
        CatalogError(
            .incompatible,
            "cannot join the cluster: it has the format of a release before 0.8.0, and node "
                + "\(node) on \(about) is running: stop all nodes, then start the upgraded ones")
    }
}
