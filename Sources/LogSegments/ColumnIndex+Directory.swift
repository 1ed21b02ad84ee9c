import LogColumns
import LogModel

extension ColumnIndex {
    /// - Parameter heads: for each range of columns the length of its index, then the index.
    convenience init(_ directory: SegmentDirectory, heads: [UInt8]) throws(FormatError) {
        let places = try heads.withBytes { (bytes) throws(FormatError) in
            var (reader, places) = (ByteReader(bytes), [(range: Range<Int>, rows: Int)?]())
            for block in directory.blocks {
                for column in [SegmentFormat.Column.lines, .metadata] {
                    let count = block[column].codec == .columns ? try reader.bytes(count: reader.varintCount()).count : nil
                    places.append(count.map { ((reader.offset - $0)..<reader.offset, block.rows) })
                }
            }
            guard reader.atEnd else { throw FormatError(.invalid("\(reader.left) bytes after the indexes"), at: reader.offset) }
            return places
        }
        let templates = directory.templates.map(LineTemplate.init)
        self.init(templates: templates, heads: heads, places: places, version: directory.version, filterBytes: directory.filters.rawBytes)
    }
}
