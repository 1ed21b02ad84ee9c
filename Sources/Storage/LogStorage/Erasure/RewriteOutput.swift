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
    /// The entries that the open stream has at its latest time.
    private var seen: DistinctEntries?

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

    /// Leaves out duplicates, which a segment must not have. Earlier releases have merged entries
    /// with their masked forms.
    func appendDistinct(_ entries: PushedEntries) throws(ObjectStoreError) {
        let columns = entries.columns
        for stream in entries.streams where !stream.rows.isEmpty {
            open(stream.labels)
            var start = stream.rows.lowerBound
            for row in stream.rows {
                let time = columns.timestamps[row]
                if time != seen?.time {
                    seen = DistinctEntries(at: time, in: stream.labels) { nil }
                }
                if seen?.insert(row, of: columns) == true { continue }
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
        seen = nil
    }
}
