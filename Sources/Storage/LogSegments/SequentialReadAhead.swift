import LogColumns
import LogModel
import ObjectStores

/// Keeps the next blocks of a remote segment in flight for whoever reads all of them in order. They bypass the page cache, where they would
/// displace what queries need.
public final class SequentialReadAhead {
    private let reader: SegmentReader
    private let bytes: Int
    private let index: [Prefetch]
    /// Runs of blocks, oldest first.
    private var windows: [(blocks: Range<Int>, held: [Prefetch?])] = []

    /// Requests the first blocks at once.
    public init(_ reader: SegmentReader, bytes: Int) {
        (self.reader, self.bytes, index) = (reader, bytes, reader.prefetch([reader.unloadedIndex], caches: false))
        advance(to: 0)
    }

    public func advance(to block: Int) {
        guard let remote = reader.remote else { return }
        windows.removeAll { $0.blocks.upperBound <= block }
        let blocks = reader.directory.blocks
        while windows.count < 2, case let first = windows.last?.blocks.upperBound ?? block, first < blocks.count {
            let limit = blocks[first][.times].offset + bytes
            let end = max(first + 1, blocks[first...].partition { $0[.metadata].range.upperBound <= limit })
            let ranges = blocks[first..<end].flatMap { $0.columns.map(\.range) }
            windows.append((first..<end, remote.prefetch(ranges, caches: false, requestBytesMax: bytes)))
        }
    }
}
