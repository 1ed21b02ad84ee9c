import LogCatalog
import LogModel
import LogSegments

/// A second view of one tenant's unflushed entries, for queries: older entries encoded as segments in memory, and the newest as they arrived.
///
/// It exists only once the tenant is queried. The flush and the WAL do not depend on it.
public struct HeadIndex: Sendable {
    /// Oldest first.
    public private(set) var segments: [LiveSegment] = []
    /// The entries after those, while they are being encoded.
    private(set) var encoding: HeadColumns?
    private(set) var newest: HeadColumns
    /// What it takes besides the head.
    private(set) var memoryBytes = 0
    /// The part of it for `encoding` and `newest`.
    private var rowBytes = (encoding: 0, newest: 0)

    init(_ all: HeadColumns) { newest = all }

    public var heads: [HeadColumns] { (encoding.map { [$0] } ?? []) + (newest.streams.isEmpty ? [] : [newest]) }

    /// Segments grow with the head, so that there are never many of them.
    func isDue(bytesMin: Int) -> Bool {
        encoding == nil && newest.memoryBytes >= max(bytesMin, segments.reduce(0) { $0 + $1.record.rawBytes } / 16)
    }

    mutating func append(_ entries: PushedEntries) {
        let before = newest.memoryBytes
        newest.append(entries)
        let added = newest.memoryBytes - before - (HeadColumns.shares(entries.columns) ? entries.columns.memoryBytes : 0)
        rowBytes.newest += added
        memoryBytes += added
    }

    mutating func beginEncoding() -> HeadColumns {
        let entries = exchange(&newest, with: HeadColumns())
        (encoding, rowBytes) = (entries, (rowBytes.newest, 0))
        return entries
    }

    mutating func finishEncoding(_ segment: LiveSegment) {
        segments.append(segment)
        memoryBytes += segment.record.storedBytes - rowBytes.encoding
        encoding = nil
    }
}
