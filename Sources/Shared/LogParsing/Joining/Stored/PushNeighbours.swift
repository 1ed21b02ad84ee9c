import LineReading
import LogModel

/// A push without the lines that are stored already, and with the stored rows beside its new ones.
///
/// Joining these rows gives the entries that one push of all lines would have given
/// (decision 0101). ``completion(of:reference:)`` then tells what has to be written.
public struct PushNeighbours: Sendable {
    public typealias MaskTest = @Sendable (ArraySlice<UInt8>) -> Bool

    public struct Options: Sendable {
        /// As for the ``PushJoiner``.
        public var bytesMax: Int
        /// The protocol moves coarse timestamps by the time of their arrival.
        public var movesCoarseTimes = false
        /// The sender joins within its batches, so a row of several lines may be part of an entry.
        public var continuesEntries = false
        /// Nil if the tenant has no masks.
        public var endsWithMask: MaskTest?

        public init(bytesMax: Int) { self.bytesMax = bytesMax }
    }

    enum Origin: Sendable {
        case pushed(row: Int)
        case stored(stream: Int, row: Int)
    }

    /// What happens around the pushed rows of one stream. Stored rows are numbered by stream.
    private struct Changes {
        var omitted: Set<Int> = []
        var before: [Int: [Int]] = [:]
        var after: [Int: [Int]] = [:]
        /// Parts that begin with the rest of a secret whose beginning is masked.
        var continuesMask: Set<Int> = []

        var isEmpty: Bool { omitted.isEmpty && before.isEmpty && after.isEmpty }
    }

    /// The rows to join. They have the streams of the push, of which some may be empty.
    public private(set) var entries = PushedEntries()
    /// For the ``PushJoiner``.
    public private(set) var unfinishedRows: Set<Int> = []
    /// By row of `entries`.
    private(set) var origins: [Origin] = []
    let stored: [Int: EntryColumns]
    let pushedCount: Int

    /// Returns nil if the stored rows do not concern the push.
    ///
    /// - Parameters:
    ///   - masked: the same rows after the tenant's masks.
    ///   - entryRows: for each row, its entry if the push is joined by itself.
    ///   - stored: by the position of a stream, its rows around the time of the push, ascending.
    public init?(
        _ push: PushedEntries, masked: PushedEntries, entryRows: [Int]?,
        stored: [Int: EntryColumns], options: Options
    ) {
        self.stored = stored
        pushedCount = push.count
        var changes: [Int: Changes] = [:]
        for (stream, rows) in stored where !rows.isEmpty {
            let found = Self.changes(
                of: push.streams[stream].rows, in: masked.columns, entryRows, stored: rows, options)
            if !found.isEmpty { changes[stream] = found }
        }
        if changes.isEmpty { return nil }
        var columns = EntryColumns()
        var streams = push.streams
        for index in streams.indices {
            let start = columns.count
            let own = changes[index] ?? Changes()
            for row in streams[index].rows where !own.omitted.contains(row) {
                let time = push.columns.timestamps[row]
                let statesLevel =
                    own.before[row] != nil
                    && push.columns.metadata(ofRow: row).has("detected_level")
                for neighbour in own.before[row] ?? [] {
                    append(
                        neighbour, of: index, notAfter: time, keepsLevel: statesLevel, to: &columns)
                }
                if options.continuesEntries && own.before[row] != nil {
                    unfinishedRows.insert(columns.count)
                }
                if own.continuesMask.contains(row) {
                    Self.append(withoutToken: row, of: push.columns, to: &columns)
                } else {
                    columns.append(push.columns, rows: row..<row + 1)
                }
                origins.append(.pushed(row: row))
                for neighbour in own.after[row] ?? [] {
                    append(neighbour, of: index, notAfter: .max, keepsLevel: true, to: &columns)
                }
            }
            streams[index].rows = start..<columns.count
        }
        entries = PushedEntries(streams: streams, columns: columns)
    }

    /// Appends a stored row without what the server has derived from its unfinished text.
    private mutating func append(
        _ row: Int, of stream: Int, notAfter limit: Timestamp, keepsLevel: Bool,
        to columns: inout EntryColumns
    ) {
        guard let source = stored[stream] else { preconditionFailure("a neighbour is stored") }
        let time = min(source.timestamps[row], limit)
        let last = min(source.lastTime(ofRow: row), limit)
        var metadata = source.metadata(ofRow: row)
        JoinTag.remove(from: &metadata)
        if source.span(ofRow: row) != nil {
            metadata[JoinTag.spanName] = "\(last.saturatingSubtract(time))"
        }
        // With the tag of a masked entry, the longer one would count as its duplicate.
        metadata["sigyn_redaction_id"] = nil
        let unfinished = TraceFragment.unfinishedLabel
        if metadata[unfinished.name] == unfinished.value { metadata[unfinished.name] = nil }
        if metadata["detected_level"] == "unknown" || !keepsLevel && !metadata.has("fragment") {
            metadata["detected_level"] = nil
        }
        unfinishedRows.insert(columns.count)
        columns.append(time: time, line: source.lines[source.lineRange(row)], metadata: metadata)
        origins.append(.stored(stream: stream, row: row))
    }

    private static func append(
        withoutToken row: Int, of source: EntryColumns, to columns: inout EntryColumns
    ) {
        var single = EntryColumns()
        single.append(source, rows: row..<row + 1)
        let batch = StreamBatch(labels: Labels(), entries: single)
        let start =
            PushedLines(PushedEntries([batch]), unwrapsAll: true).body(ofRow: 0)?.lowerBound ?? 0
        let line = single.lines[..<start] + single.lines[start...].drop(while: WriterRows.isOfToken)
        columns.append(time: single.timestamps[0], line: line, metadata: single.metadata(ofRow: 0))
    }

    private static func changes(
        of pushed: Range<Int>, in masked: EntryColumns, _ entryRows: [Int]?, stored: EntryColumns,
        _ options: Options
    ) -> Changes {
        var both = stored
        both.append(masked, rows: pushed)
        let batch = StreamBatch(labels: Labels(), entries: both)
        let columns = PushedLines(PushedEntries([batch]), unwrapsAll: true).columns
        let shift = pushed.lowerBound - stored.count
        var changes = Changes()
        var writers = RowWriters()
        writers.forEach(in: 0..<columns.count, of: columns) { all in
            let own = all.filter { $0 >= stored.count || !stored.isVacated(row: $0) }
            let split = own.partition { $0 < stored.count }
            let rows = WriterRows(columns: columns, stored: own[..<split], pushed: own[split...])
            guard !rows.stored.isEmpty, let last = rows.pushed.last else { return }
            let resent = ResentLines(rows, endsWithMask: options.endsWithMask) {
                entryRows?[$0 + shift] ?? $0
            }
            changes.omitted.formUnion(resent.omitted.map { $0 + shift })
            var adjacent = AdjacentRows(rows, options: options)
            var followsStored = true
            for row in rows.pushed {
                let isNew = !resent.known.contains(row)
                let before = isNew && followsStored ? adjacent.before(row) : []
                if let previous = before.last {
                    changes.before[row + shift] = before
                    if rows.isContinued(previous, by: row),
                        options.endsWithMask?(rows.text(previous)) == true
                    {
                        changes.continuesMask.insert(row + shift)
                    }
                }
                followsStored = !isNew
            }
            let after = followsStored ? [] : adjacent.after(last)
            if !after.isEmpty { changes.after[last + shift] = after }
        }
        return changes
    }
}

extension EntryColumns {
    /// Whether the row only removes a line that has moved into another entry.
    fileprivate func isVacated(row: Int) -> Bool {
        lineRange(row).isEmpty && !replacedReferences(ofRow: row).isEmpty
    }
}
