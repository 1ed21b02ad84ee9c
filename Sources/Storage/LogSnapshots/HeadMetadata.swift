import LogColumns
import LogHead
import LogModel
import LogScan

/// The metadata of some unflushed rows, read in place. Adjacent rows mostly have the same.
struct HeadMetadata {
    /// Rows of the batch, and the place of their pairs in the head.
    private struct Stretch {
        var rows: Range<Int>
        let chunk: Int
        let bytes: Range<Int>
    }

    private let head: HeadColumns
    private var stretches: [Stretch] = []
    private var count = 0

    /// - Parameter runs: in the order of the batch's rows.
    init(of runs: [HeadColumns.Run], in head: HeadColumns) {
        self.head = head
        for run in runs {
            let chunk = head.chunks[run.chunk]
            chunk.metadata.withUnsafeBytes { metadata in
                var shared: UnsafeRawBufferPointer?
                for row in run.rows {
                    let bytes = chunk.metadataRange(row)
                    let pairs = UnsafeRawBufferPointer(rebasing: metadata[bytes])
                    if let shared, ByteOrder.areEqual(pairs, shared) {
                        let last = stretches.count - 1
                        stretches[last].rows = stretches[last].rows.lowerBound..<count + 1
                    } else {
                        stretches.append(
                            Stretch(rows: count..<count + 1, chunk: run.chunk, bytes: bytes))
                        shared = pairs
                    }
                    count += 1
                }
            }
        }
    }

    /// Binds the names of a request, and answers its tests of metadata.
    func source(for request: ScanRequest, _ hints: ScanHints) throws -> BlockMetadata {
        let present = try names(
            among: request.unboundNames(hints).subtracting(EntryTag.hiddenNames))
        var metadata = BlockMetadata(
            scope: NameScope(streamLabels: request.streamLabels, metadataNames: present))
        metadata.search = { factors, _ in try rows { try MetadataSearch.pairs($0, hold: factors) } }
        metadata.rowsOfSets = { label in
            let name = Array(label.origin.name.utf8)
            return try rows { pairs in
                var passes = label.mayPassWithoutMetadata
                try Self.forEachPair(of: pairs) { own, value in
                    if own.elementsEqual(name) { passes = label.verdict(ofLabel: value) != .fails }
                }
                return passes
            }
        }
        return metadata
    }

    private func names(among wanted: Set<String>) throws -> Set<String> {
        var absent = wanted.map { Array($0.utf8) }
        for stretch in stretches where !absent.isEmpty {
            try withPairs(of: stretch) { pairs in
                try Self.forEachPair(of: pairs) { name, _ in
                    let found = absent.firstIndex {
                        $0.count == name.count && $0.elementsEqual(name)
                    }
                    if let found { absent.remove(at: found) }
                }
            }
        }
        return wanted.subtracting(absent.map { String(decoding: $0, as: UTF8.self) })
    }

    private func rows(where isIncluded: (UnsafeRawBufferPointer) throws -> Bool) throws -> RowBits {
        var found: [UInt32] = []
        for stretch in stretches where try withPairs(of: stretch, isIncluded) {
            found += UInt32(stretch.rows.lowerBound)..<UInt32(stretch.rows.upperBound)
        }
        return RowBits(found, count: count)
    }

    private func withPairs<Result>(
        of stretch: Stretch, _ body: (UnsafeRawBufferPointer) throws -> Result
    ) throws -> Result {
        try head.chunks[stretch.chunk].metadata.withUnsafeBytes {
            try body(UnsafeRawBufferPointer(rebasing: $0[stretch.bytes]))
        }
    }

    private static func forEachPair(
        of pairs: UnsafeRawBufferPointer,
        _ body: (_ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Void
    ) throws(FormatError) {
        var reader = ByteReader(pairs)
        while !reader.atEnd {
            let name = try reader.bytes(count: reader.varintCount())
            body(name, try reader.bytes(count: reader.varintCount()))
        }
    }
}
