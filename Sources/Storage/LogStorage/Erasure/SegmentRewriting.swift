import LogCatalog
import LogModel
import LogScan
import LogSegments
import ObjectStores

/// Writes one segment again with some rows removed or changed, a block at a time, and puts it in the old one's place. Which rows is the
/// caller's business, so that storage needs to know neither retention rules nor a query language.
///
///     guard let rewriting = try store.erasure.rewriting(segment: 42, tenant: "fake") else { return }    // gone meanwhile
///     while try rewriting.next(&batch) { try rewriting.drop(rows) }                              // ascending rows of the batch
///     let outcome = try rewriting.commit()
///
/// Nothing is written before the first row is dropped, and nothing has happened before the commit: an object that is cut off by a crash
/// is found by the reconciler.
public final class SegmentRewriting {
    public enum Outcome: Equatable, Sendable {
        /// No row was dropped or changed.
        case unchanged
        /// The new segment; nil when no row is left.
        case rewritten(UInt64?)
        /// The catalog has changed meanwhile, as by a merge: its segments are to be examined again.
        case superseded
    }

    /// Of the batches: `LogBatch.Run.stream` is an index into it.
    public let streams: StreamList
    public let blocks: Int
    /// Whether no error is dropped or changed, so that the old error index holds for the new segment.
    public var keepsErrors = false
    /// The blocks that `next` and `edit` read; nil: all. The others stay as they are.
    public var wantedBlocks: Set<Int>?
    /// Whether the kept rows of a block that loses others are moved column by column, as retention
    /// does. Otherwise they are encoded again, so that no template has text of the dropped ones.
    public var movesColumns = false
    private let erasure: Erasure
    private let live: LiveSegment
    private let prefetch: SharedObjectPrefetch
    private let reader: SegmentReader
    private let scratch = Scratch()
    private var nextBlock = 0
    /// Once it is known that all blocks are read.
    private var readAhead: SequentialReadAhead?
    private var output: RewriteOutput?
    private var entries = EntryColumns()
    private var isEditing = false
    private var finished: Finished?

    /// Whether the block read last is in the output.
    private var isCopied = false

    /// A complete output that is not committed yet.
    private struct Finished {
        /// Nil if no row is left.
        let record: SegmentRecord?
    }

    init(_ erasure: Erasure, _ live: LiveSegment) throws(StorageError) {
        self.erasure = erasure
        self.live = live
        prefetch = SharedObjectPrefetch([live])
        reader = try erasure.catalog.cache.reader(live)
        let table = reader.directory.streams
        streams = StreamList(count: table.count) { table.labels($0) }
        blocks = reader.directory.blocks.count
    }

    deinit {
        output?.writer.abandon()
        if let record = finished?.record { erasure.objects.abandon([record.objectID]) }
    }

    /// The old segment alone. It names no tenant, so that a scan hides no replaced sample of a series.
    public var view: TenantView {
        let days = SegmentIndex([live.record]).tenants[live.record.tenant] ?? []
        let segments = TenantSegments(days: days, objects: erasure.catalog.segmentObjects)
        return TenantView(tenant: "", segments: segments, cache: erasure.catalog.cache)
    }

    /// Runs `next` and `drop`, or `edit`, and completes the new segment, in the turn and under the budget of a merge (decision 0032).
    ///
    /// - Parameter extraBytes: what the caller needs to choose the rows.
    /// - Throws: ``BudgetError`` `.cancelled` if `isStopping` ends the wait for the turn.
    public func runAsMerge(extraBytes: Int, isStopping: () -> Bool, _ body: () throws -> Void)
        throws
    {
        // Unlike a merge, it holds each block twice: for the caller, and for the writer.
        let bytes =
            MergePlan.memoryBytes(of: reader.directory) + MergePlan.blockBytes(of: reader.directory)
            + extraBytes
        try erasure.merger.budgets.run(
            .merge, memoryBytes: bytes, rawBytes: live.record.rawBytes, isStopping: isStopping
        ) {
            defer {
                output.take()?.writer.abandon()
                readAhead = nil
            }
            try body()
            try finish()
        }
    }

    /// Moves to the next wanted block, and copies those before it; false at the end.
    private func advance() throws(StorageError) -> Bool {
        // The block before, if nobody dropped rows of it.
        if output != nil && nextBlock > 0 && !isCopied { try copy(nextBlock - 1, without: []) }
        while nextBlock < blocks, wantedBlocks?.contains(nextBlock) == false {
            if output != nil { try copy(nextBlock, without: []) }
            nextBlock += 1
        }
        guard nextBlock < blocks else { return false }
        if readAhead == nil, wantedBlocks?.count ?? 0 > max(1, blocks / 2) { startReadAhead() }
        readAhead?.advance(to: nextBlock)
        return true
    }

    private func startReadAhead() {
        readAhead = SequentialReadAhead(reader, bytes: erasure.options.readAheadBytes(sources: 1))
    }

    /// Lets `body` remove entries of each wanted block, or change their lines and metadata.
    public func edit(_ body: (inout PushedEntries) throws -> Void) throws {
        isEditing = true
        while try advance() {
            let stored = try wholeEntries(of: nextBlock)
            nextBlock += 1
            isCopied = false
            var edited = stored
            try body(&edited)
            if edited == stored { continue }
            try beginIfNeeded()
            try appendDistinct(edited)
        }
    }

    private func wholeEntries(of block: Int) throws(StorageError) -> PushedEntries {
        var columns = EntryColumns()
        try reader.readEntries(block, into: &columns, scratch: scratch)
        var start = 0
        let runs = reader.directory.blocks[block].runs.map { run in
            defer { start += run.rows }
            return PushedEntries.Stream(labels: streams[run.stream], rows: start..<start + run.rows)
        }
        return PushedEntries(streams: runs, columns: columns)
    }

    private func appendDistinct(_ block: PushedEntries) throws(StorageError) {
        do throws(ObjectStoreError) { try output?.appendDistinct(block) } catch {
            throw failure(error)
        }
        isCopied = true
    }

    /// Returns whether a block begins with the stream and timestamp with which the one before ends.
    private func continuesTimestamp(_ block: Int) -> Bool {
        guard block > 0, block < blocks else { return false }
        let before = reader.directory.blocks[block - 1].runs.last
        let after = reader.directory.blocks[block].runs.first
        return before?.stream == after?.stream && before?.last ?? .max >= after?.first ?? .min
    }

    /// Reads the next wanted block, all of its rows; false at the end. A block whose rows are not dropped stays as it is.
    public func next(_ batch: inout LogBatch, withLines: Bool = true) throws(StorageError) -> Bool {
        guard try advance() else { return false }
        try reader.read(nextBlock, into: &batch, scratch: scratch, withLines: withLines)
        batch.selection = nil
        batch.openRows = .untested
        batch.runs.removeAll(keepingCapacity: true)
        var start = 0
        for run in reader.directory.blocks[nextBlock].runs {
            batch.runs.append(LogBatch.Run(stream: run.stream, rows: start..<start + run.rows))
            start += run.rows
        }
        nextBlock += 1
        isCopied = false
        return true
    }

    /// Leaves out rows of the block read last.
    ///
    /// - Parameter rows: ascending, each once.
    public func drop(_ rows: [UInt32]) throws(StorageError) {
        if rows.isEmpty { return }
        try beginIfNeeded()
        try copy(nextBlock - 1, without: rows)
    }

    /// Begins the output with the blocks before the one read last.
    private func beginIfNeeded() throws(StorageError) {
        guard output == nil else { return }
        try erasure.repair.ensureStarted()
        guard live.record.storedBytes <= (try erasure.merger.roomForRemoval()) else {
            throw StorageError(
                .unavailable, "cannot rewrite \(live.record.objectName): not enough free disk space"
            )
        }
        let log = erasure.state.withLock { $0.wal.flushedLog }
        do throws(ObjectStoreError) {
            let id = try erasure.catalog.ids.take(1).lowerBound
            let writer = try SegmentWriter(
                erasure.objects, name: SegmentRecord.objectName(id), tenant: live.record.tenant,
                options: erasure.options.writing)
            output = RewriteOutput(id: id, log: log, writer: writer)
        } catch { throw failure(error) }
        if readAhead == nil || nextBlock > 1 { startReadAhead() }
        for block in 0..<nextBlock - 1 { try copy(block, without: []) }
    }

    private func copy(_ number: Int, without rows: [UInt32]) throws(StorageError) {
        guard let output else { return }
        readAhead?.advance(to: number)
        if isEditing && (continuesTimestamp(number) || continuesTimestamp(number + 1)) {
            return try appendDistinct(try wholeEntries(of: number))
        }
        let isMoving = rows.isEmpty || movesColumns
        let read = try reader.readEntries(
            number, into: &entries, scratch: scratch, isMoving: isMoving)
        let columns = isMoving ? read : BlockColumns()
        var (start, next) = (0, 0)
        for run in reader.directory.blocks[number].runs {
            let end = start + run.rows
            let labels = streams[run.stream]
            while start < end {
                // Rows up to the next one that is dropped.
                let kept = start..<min(end, next < rows.count ? Int(rows[next]) : end)
                do throws(ObjectStoreError) {
                    try output.append(labels, entries, rows: kept, from: columns)
                } catch { throw failure(error) }
                start = kept.upperBound
                if start < end {
                    start += 1
                    next += 1
                }
            }
        }
        isCopied = true
    }

    private func finish() throws(StorageError) {
        guard let output = output.take() else { return }
        if output.writer.rows == 0 {
            output.writer.abandon()
            finished = Finished(record: nil)
            return
        }
        let old = live.record
        let origin = SegmentOrigin(
            replacing: [(old.id, old.order, reader.directory.origin)], level: old.level,
            log: output.log)
        do throws(ObjectStoreError) {
            finished = Finished(record: try output.writer.finish(id: output.id, origin: origin))
        } catch {
            output.writer.abandon()
            throw failure(error)
        }
    }

    private func copyErrorIndex(to new: SegmentRecord) {
        do { try erasure.merger.indexer.copy(ErrorIndex.self, of: [live], to: new) } catch {
            let message = "cannot copy an error index, the segment is indexed again"
            erasure.report(StorageEvent(.debug, message, ["error": "\(error)"]))
        }
    }

    /// To be called when `next` has answered false: the new segment takes the old one's place in one transaction.
    public func commit() throws(StorageError) -> Outcome {
        try finish()
        guard let written = finished.take() else { return .unchanged }
        let (old, record) = (live.record, written.record)
        if keepsErrors, let record { copyErrorIndex(to: record) }
        var isHandedOver = false
        defer { if !isHandedOver, let record { erasure.objects.abandon([record.objectID]) } }
        return try erasure.merger.maintain { () throws(StorageError) in
            guard erasure.state.withLock({ $0.segments.index.contains(id: old.id) }) else {
                return .superseded
            }
            isHandedOver = true
            do throws(StorageError) {
                try erasure.merger.commit(record.map { [$0] } ?? [], replacing: [live], .erased)
            } catch { throw failure(error) }
            return .rewritten(record?.id)
        }
    }

    private func failure(_ error: any Error) -> StorageError {
        StorageError(
            .unavailable,
            "cannot rewrite segment \(live.record.objectName) without its deleted rows: \(error)")
    }
}
