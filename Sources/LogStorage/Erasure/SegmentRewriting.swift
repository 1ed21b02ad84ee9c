import LogCatalog
import LogModel
import LogScan
import LogSegments
import ObjectStores

/// Writes one segment anew without some of its rows, a block at a time, and puts it in the old one's place. Which rows go is the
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
        /// No row was dropped.
        case unchanged
        /// The new segment; nil when no row is left.
        case rewritten(UInt64?)
        /// The old segment was merged or has expired in the meantime: what took its place is to be looked at.
        case superseded
    }

    /// Of the batches: `LogBatch.Run.stream` is an index into it.
    public let streams: StreamList
    public let blocks: Int
    private let erasure: Erasure
    private let live: LiveSegment
    private let prefetch: SharedObjectPrefetch
    private let reader: SegmentReader
    private let scratch = Scratch()
    private var nextBlock = 0
    /// Once it is known that all blocks are read.
    private var readAhead: SequentialReadAhead?
    private var output: Output?
    private var finished: Finished?

    /// Whether the block read last is in the output.
    private var isCopied = false

    /// A complete output that is not committed yet.
    private struct Finished {
        /// Nil if no row is left.
        let record: SegmentRecord?
    }

    private final class Output {
        let id: UInt64
        /// Log files up to this number were in segments when it was begun.
        let log: UInt64
        let writer: SegmentWriter
        /// Number of the stream that is open.
        var stream = -1
        var entries = EntryColumns()

        init(id: UInt64, log: UInt64, writer: SegmentWriter) {
            self.id = id
            self.log = log
            self.writer = writer
        }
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

    /// Runs the calls of `next` and `drop`, and completes the new segment, in the turn and under the budget of a merge (decision 0032).
    ///
    /// - Parameter extraBytes: what the caller needs to choose the rows.
    /// - Throws: ``BudgetError`` `.cancelled` if `isStopping` ends the wait for the turn.
    public func runAsMerge(extraBytes: Int, isStopping: () -> Bool, _ body: () throws -> Void) throws {
        // Unlike a merge, it holds each block twice: for the caller, and for the writer.
        let bytes = MergePlan.memoryBytes(of: reader.directory) + MergePlan.blockBytes(of: reader.directory) + extraBytes
        try erasure.merger.budgets.run(.merge, memoryBytes: bytes, rawBytes: live.record.rawBytes, isStopping: isStopping) {
            defer {
                output.take()?.writer.abandon()
                readAhead = nil
            }
            try body()
            try finish()
        }
    }

    /// Reads the next block, all of its rows; false at the end. A block whose rows are not dropped stays as it is.
    ///
    /// - Parameter wanted: blocks without any of these streams are passed over; nil: none is.
    public func next(_ batch: inout LogBatch, holding wanted: Set<Int>? = nil) throws(StorageError) -> Bool {
        // The block before, if nobody dropped rows of it.
        if output != nil && nextBlock > 0 && !isCopied { try copy(nextBlock - 1, without: []) }
        while let wanted, nextBlock < blocks, !reader.directory.blocks[nextBlock].runs.contains(where: { wanted.contains($0.stream) }) {
            if output != nil { try copy(nextBlock, without: []) }
            nextBlock += 1
        }
        guard nextBlock < blocks else { return false }
        readAhead?.advance(to: nextBlock)
        try reader.read(nextBlock, into: &batch, scratch: scratch)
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
        if output == nil {
            try begin()
            readAhead = SequentialReadAhead(reader, bytes: erasure.options.readAheadBytes(sources: 1))
            for block in 0..<nextBlock - 1 { try copy(block, without: []) }
        }
        try copy(nextBlock - 1, without: rows)
    }

    private func begin() throws(StorageError) {
        try erasure.repair.ensureStarted()
        guard live.record.storedBytes <= (try erasure.merger.roomForRemoval()) else {
            throw StorageError(.unavailable, "cannot rewrite \(live.record.objectName): not enough free disk space")
        }
        let log = erasure.state.withLock { $0.wal.flushedLog }
        do throws(ObjectStoreError) {
            let id = try erasure.catalog.ids.take(1).lowerBound
            let writer = try SegmentWriter(
                erasure.objects, name: SegmentRecord.objectName(id), tenant: live.record.tenant,
                options: erasure.options.writing, version: max(4, reader.directory.version))
            output = Output(id: id, log: log, writer: writer)
        } catch { throw failure(error) }
    }

    private func copy(_ number: Int, without rows: [UInt32]) throws(StorageError) {
        guard let output else { return }
        readAhead?.advance(to: number)
        try reader.readEntries(number, into: &output.entries, scratch: scratch)
        var (start, next) = (0, 0)
        for run in reader.directory.blocks[number].runs {
            let end = start + run.rows
            while start < end {
                // Rows up to the next one that is dropped.
                let kept = start..<min(end, next < rows.count ? Int(rows[next]) : end)
                if !kept.isEmpty {
                    if output.stream != run.stream { output.writer.begin(streams[run.stream]) }
                    output.stream = run.stream
                    do throws(ObjectStoreError) { try output.writer.append(output.entries, rows: kept) } catch { throw failure(error) }
                }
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
        let origin = SegmentOrigin(replacing: [(old.id, old.order, reader.directory.origin)], level: old.level, log: output.log)
        do throws(ObjectStoreError) { finished = Finished(record: try output.writer.finish(id: output.id, origin: origin)) } catch {
            output.writer.abandon()
            throw failure(error)
        }
    }

    /// To be called when `next` has answered false: the new segment takes the old one's place in one transaction.
    public func commit() throws(StorageError) -> Outcome {
        try finish()
        guard let written = finished.take() else { return .unchanged }
        let (old, record) = (live.record, written.record)
        var isHandedOver = false
        defer { if !isHandedOver, let record { erasure.objects.abandon([record.objectID]) } }
        return try erasure.merger.maintain { () throws(StorageError) in
            isHandedOver = true
            return try replace(old, with: record)
        }
    }

    private func replace(_ old: SegmentRecord, with new: SegmentRecord?) throws(StorageError) -> Outcome {
        let isThere = erasure.state.withLock { $0.segments.index.contains(id: old.id) }
        guard isThere else {
            if let new { erasure.objects.abandon([new.objectID]) }
            return .superseded
        }
        do throws(StorageError) { try erasure.merger.commit(new.map { [$0] } ?? [], replacing: [live], .erased) } catch {
            throw failure(error)
        }
        return .rewritten(new?.id)
    }

    private func failure(_ error: any Error) -> StorageError {
        StorageError(.unavailable, "cannot rewrite segment \(live.record.objectName) without its deleted rows: \(error)")
    }
}
