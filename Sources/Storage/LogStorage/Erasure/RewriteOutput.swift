import LogModel
import LogSegments
import ObjectStores

/// The new segment of a ``SegmentRewriting``.
final class RewriteOutput {
    let id: UInt64
    /// WAL files up to this number were in segments when it was begun.
    let log: UInt64
    let writer: SegmentWriter
    private var openStream: Labels?
    /// The distinct entries that the open stream has at `seenTime`.
    private var seen = NumberedTexts()
    private var seenTime: Timestamp?

    init(id: UInt64, log: UInt64, writer: SegmentWriter) {
        self.id = id
        self.log = log
        self.writer = writer
    }

    func append(
        _ labels: Labels, _ entries: EntryColumns, rows: Range<Int>,
        from columns: BlockColumns = BlockColumns()
    ) throws(ObjectStoreError) {
        if rows.isEmpty { return }
        open(labels)
        try writer.append(entries, rows: rows, from: columns)
    }

    /// Leaves out exact duplicates, which a segment must not have. A changed entry becomes one if a
    /// merge has put it next to a copy that was changed earlier.
    func appendDistinct(_ entries: PushedEntries) throws(ObjectStoreError) {
        let columns = entries.columns
        for stream in entries.streams where !stream.rows.isEmpty {
            open(stream.labels)
            var start = stream.rows.lowerBound
            for row in stream.rows {
                let time = columns.timestamps[row]
                let isLast = row + 1 == stream.rows.upperBound
                let mayRepeat = time == seenTime || isLast || time == columns.timestamps[row + 1]
                guard mayRepeat, !insert(row, of: columns) else { continue }
                try append(stream.labels, columns, rows: start..<row)
                start = row + 1
            }
            try append(stream.labels, columns, rows: start..<stream.rows.upperBound)
        }
    }

    private func open(_ labels: Labels) {
        if labels == openStream { return }
        writer.begin(labels)
        openStream = labels
        seenTime = nil
    }

    /// Returns whether the entry is new.
    private func insert(_ row: Int, of columns: EntryColumns) -> Bool {
        if seenTime != columns.timestamps[row] { seen = NumberedTexts() }
        seenTime = columns.timestamps[row]
        var entry: [UInt8] = []
        entry.append(varint: columns.lineRange(row).count)
        entry += columns.lines[columns.lineRange(row)]
        entry += columns.metadata[columns.metadataRange(row)]
        return entry.withUnsafeBytes { seen.number(of: $0).isNew }
    }
}
