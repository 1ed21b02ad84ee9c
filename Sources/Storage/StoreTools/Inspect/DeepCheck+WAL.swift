import LogCatalog
import LogSegments
import LogWAL

extension DeepCheck {
    /// Checks the unflushed WAL objects of a cluster.
    ///
    /// - Returns: one line for each that is corrupt or missing.
    public func checkWALObjects() throws -> [String] {
        var found: [String] = []
        for node in try catalog().others where !node.keepsLog {
            let wal = BucketLog(objects: objects, node: node.node)
            let contents = try wal.contents(after: node.flushedLog)
            guard !contents.isIntact, let flushed = try catalog().others.first(where: { $0.node == node.node })?.flushedLog else {
                continue
            }
            for number in Set(contents.missing + contents.corrupt.map(\.number)).sorted() where number > flushed {
                found.append(
                    "WAL object \(wal.name(number)) is corrupt or missing: if node \(node.node) is running, POST /flush saves its lines; "
                        + "otherwise restore it, or start a node, which recovers the rest")
            }
        }
        return found
    }
}
