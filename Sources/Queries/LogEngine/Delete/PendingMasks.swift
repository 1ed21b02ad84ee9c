import LogModel
import LogScan

/// The redaction requests that queries apply until the segments are rewritten.
public struct PendingMasks: Sendable {
    public static let none = PendingMasks([], mask: { _ in })

    /// They find the entries to mask.
    public let searches: [Tombstone]
    private let spares: @Sendable (Label) -> Bool
    private let mask: @Sendable (inout PushedEntries) throws -> Void

    /// - Parameter mask: changes lines and metadata, and keeps every row in its place.
    public init(
        _ searches: [Tombstone], sparing: @escaping @Sendable (Label) -> Bool = { _ in false },
        mask: @escaping @Sendable (inout PushedEntries) throws -> Void
    ) {
        self.searches = searches
        self.mask = mask
        spares = sparing
    }

    public func apply(to entries: inout PushedEntries) throws(QueryError) {
        if try entries.rows(of: searches).isEmpty { return }
        do { entries = try masked(entries) } catch { throw QueryError(error) }
    }

    func mayChangeMetadata(_ names: Set<String>, of batch: LogBatch) -> Bool {
        batch.metadataSets.joined().contains { names.contains($0.name) && !spares($0) }
    }

    /// - Parameter rows: ascending, of a batch with whole rows.
    func apply(to rows: [UInt32], of batch: inout LogBatch, _ streams: StreamList)
        throws(StorageError)
    {
        if rows.isEmpty { return }
        let result = try masked(batch.entries(rows, streams)).columns
        precondition(result.count == rows.count, "a mask removes no entry")
        let sets = batch.metadataSets.map { MetadataCodec.encode($0) }
        var columns = EntryColumns()
        var next = 0
        for row in 0..<batch.count {
            if next < rows.count && rows[next] == row {
                columns.append(result, rows: next..<next + 1)
                next += 1
            } else {
                batch.append(row, to: &columns, sets: sets)
            }
        }
        batch.lines = columns.lines
        batch.lineEnds = columns.lineEnds
        let storedTags = batch.tagHashes
        // The old sets go too, so that no reader of the batch finds the text.
        try MetadataDictionary.fill(
            &batch, ends: columns.metadataEnds, bytes: columns.metadata, names: nil)
        if batch.tagHashes.isEmpty { batch.tagHashes = storedTags }
        for (row, hash) in storedTags.enumerated() where hash != 0 { batch.tagHashes[row] = hash }
    }

    private func masked(_ stored: PushedEntries) throws(StorageError) -> PushedEntries {
        var entries = stored
        do { try mask(&entries) } catch {
            try StorageError.underBudget(Budget.check)
            // The error may quote an entry.
            throw StorageError(
                .unavailable, "cannot apply a redaction request: it has exceeded a limit")
        }
        return entries
    }
}
