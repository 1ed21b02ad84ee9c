import LogColumns
import LogModel

extension ColumnIndex {
    /// - Parameter bytes: the decompressed range of the indexes (docs/format/segment.md, "Indexes").
    convenience init(
        _ directory: SegmentDirectory, bytes: ArraySlice<UInt8>, cache: BlockIndexCache?, account: @escaping @Sendable (Int) -> Void
    )
        throws(FormatError)
    {
        let (templates, encoded) = try bytes.withBytes { (bytes) throws(FormatError) in
            var reader = ByteReader(bytes)
            var templates = TemplateTable(directory.templates.map { LineTemplate($0) })
            // The range is empty if no block has columns.
            if directory.version >= SegmentFormat.framesVersion && !reader.atEnd {
                templates = try TemplateTable(&reader, version: directory.version, sharing: cache?.recentTemplates ?? [])
            }
            let start = reader.offset
            var places: [(range: Range<Int>, rows: Int)?] = []
            for block in directory.blocks {
                for column in [SegmentFormat.Column.lines, .metadata] {
                    let count = block[column].codec == .columns ? try reader.bytes(count: reader.varintCount()).count : nil
                    let end = reader.offset - start
                    places.append(count.map { ((end - $0)..<end, block.rows) })
                }
            }
            guard reader.atEnd else { throw FormatError(.invalid("\(reader.left) bytes after the indexes"), at: reader.offset) }
            let filterBytes = (directory.filters(.trigrams).rawBytes, directory.filters(.bloom).rawBytes)
            let encoded = Encoded(bytes: Array(bytes[start...]), places: places, version: directory.version, filterBytes: filterBytes)
            return (templates, encoded)
        }
        self.init(templates: templates, encoded: encoded, cache: cache, account: account)
    }
}
