import LogCatalog
import LogColumns
import LogModel
import LogScan
import ObjectStores

/// Writes one segment: streams in the order of their labels, the rows of each ascending by time.
///
///     let writer = try SegmentWriter(store, record id, tenant, options)
///     try writer.begin(labels); try writer.append(columns, rows: 0..<columns.count) …
///     let record = try writer.finish()
public final class SegmentWriter {
    private let object: any ObjectWriter
    private let options: SegmentOptions
    private let zstd: Zstd
    private var directory = SegmentDirectory()
    private var streams = StreamTableBuilder()
    private var block = BlockBuilder()
    private var offset = 0
    /// Closed blocks, until there is one for each encoder.
    private var waiting: [BlockBuilder] = []
    /// Emptied blocks, whose buffers serve the next ones.
    private var spare: [BlockBuilder] = []
    private var encoders: [BlockEncoder]
    private let threads: Int
    private var templates: [LineTemplate] = []
    private var templateNumbers: [TemplateText: Int] = [:]
    private var indexes: [UInt8] = []
    private var filters: [UInt8] = []
    private var bloomFilters: [UInt8] = []
    private var summary = SummaryBuilder()
    private var counts: CountTableBuilder
    private var ids = IDIndex.Builder()
    /// The first block that `ids` covers.
    private var idsStart = 0

    /// Raw bytes taken so far.
    public var rawBytes: Int { directory.rawBytes }
    /// Rows taken so far.
    public var rows: Int { directory.rows }

    public convenience init(_ store: any ObjectStore, name: String, tenant: String, options: SegmentOptions) throws(ObjectStoreError) {
        try self.init(store.write(name), tenant: tenant, options: options)
    }

    /// - Parameter threads: that encode blocks; more than one only for rows that are not moved from other blocks.
    init(_ object: any ObjectWriter, tenant: String, options: SegmentOptions, zstd: Zstd = Zstd(), threads: Int = 1)
        throws(ObjectStoreError)
    {
        (self.object, self.zstd) = (object, zstd)
        self.options = options
        (encoders, self.threads) = ([BlockEncoder(options: options, zstd: zstd)], threads)
        directory.tenant = tenant
        counts = CountTableBuilder(share: options.countsShare)
        var header = SegmentFormat.magic
        header.append(uint32: directory.version)
        header.append(uint32: 0)
        try write(header)
    }

    /// The stream of the rows that follow.
    public func begin(_ labels: Labels) {
        streams.begin(labels)
    }

    /// Takes rows that ascend by time.
    ///
    /// - Parameter source: what all of `columns` was read from.
    public func append(_ columns: EntryColumns, rows: Range<Int>, from source: BlockColumns = BlockColumns()) throws(ObjectStoreError) {
        var row = rows.lowerBound
        while row < rows.upperBound {
            let start = columns.lineRange(row).lowerBound
            var end = row + 1
            let rowsLeft = options.blockRowsMax - block.rows
            let bytesLeft = options.blockBytes - block.bytes
            while end < rows.upperBound && end - row < rowsLeft && Int(columns.lineEnds[end - 1]) - start < bytesLeft { end += 1 }
            do throws(FormatError) { try block.append(stream: streams.count - 1, columns: columns, rows: row..<end, from: source) } catch {
                throw Self.unreadable(error)
            }
            note(
                rows: end - row, bytes: columns.byteCount(of: row..<end), first: columns.timestamps[row], last: columns.timestamps[end - 1])
            if block.bytes >= options.blockBytes || block.rows >= options.blockRowsMax {
                let bytes = block.lines.count
                try closeBlock()
                if block.lines.capacity == 0 { block.reserve(bytes: bytes + bytes / 16) }
            }
            row = end
        }
    }

    private static func unreadable(_ error: FormatError) -> ObjectStoreError {
        ObjectStoreError(.unavailable, "cannot read a source segment: \(error)")
    }

    private func note(rows: Int, bytes: Int, first: Timestamp, last: Timestamp) {
        streams.add(rows: rows, rawBytes: bytes, first: first, last: last)
        directory.rows += rows
        directory.rawBytes += bytes
        directory.first = min(directory.first, first)
        directory.last = max(directory.last, last)
    }

    private func closeBlock() throws(ObjectStoreError) {
        if block.rows > 0 { waiting.append(exchange(&block, with: BlockBuilder())) }
        if waiting.count >= threads { try encodeWaiting() }
        if let next = spare.popLast() { block = next }
    }

    /// A block with the encoder that has it to itself for the time being.
    private final class Job: @unchecked Sendable {
        // Sendable: one thread works on it while the writer waits.
        var block: BlockBuilder
        let encoder: BlockEncoder

        init(_ block: BlockBuilder, _ encoder: BlockEncoder) { (self.block, self.encoder) = (block, encoder) }
    }

    private func encodeWaiting() throws(ObjectStoreError) {
        guard !waiting.isEmpty else { return }
        do throws(BudgetError) { try Budget.check() } catch { throw ObjectStoreError(.unavailable, error.description) }
        while encoders.count < waiting.count { encoders.append(BlockEncoder(options: options)) }
        let jobs = zip(exchange(&waiting, with: []), encoders).map(Job.init)
        let encoded: [BlockEncoder.Block]
        do throws(FormatError) {
            encoded = try OwnThread.map(jobs, threads: threads) { (job) throws(FormatError) in try job.encoder.encode(&job.block) }
        } catch { throw Self.unreadable(error) }
        for (job, packed) in zip(jobs, encoded) {
            let (columns, times) = (try packed.ranges.map { (range) throws(ObjectStoreError) in try write(range) }, job.block.timestamps)
            summary.add(lines: packed[.lines], metadata: packed[.metadata], sets: packed.sets)
            ids.add(packed.sets.ids, block: directory.blocks.count - idsStart)
            directory.blocks.append(
                SegmentDirectory.Block(rows: times.count, first: times.min()!, last: times.max()!, columns: columns, runs: job.block.runs))
            count(job.block, templates: packed[.lines]?.shapeCodes)
            if ids.count >= options.idGroupKeysMax || directory.blocks.count - idsStart == IDIndex.groupBlocksMax { try writeIDs() }
        }
        for job in jobs {
            job.block.removeAll()
            spare.append(job.block)
        }
    }

    private func write(_ packed: BlockEncoder.Packed) throws(ObjectStoreError) -> SegmentDirectory.ColumnRange {
        if let (encoded, texts) = packed.columns { keepIndex(encoded, texts) }
        let range = SegmentDirectory.ColumnRange(
            codec: packed.codec, offset: offset, storedBytes: packed.stored.count, rawBytes: packed.rawBytes,
            checksum: CRC32C.checksum(packed.stored))
        try write(packed.stored)
        return range
    }

    /// Counts the rows of the block that was written last.
    private func count(_ block: BlockBuilder, templates: [UInt16]?) {
        counts.add(block, as: directory.blocks[directory.blocks.count - 1], templates: templates, segmentBytes: offset)
    }

    private func writeCounts() throws(ObjectStoreError) {
        let tables = counts.finish(segmentBytes: offset) { encoders[0].packed($0) }
        for (layout, packed) in tables {
            let stored = try write(packed)
            directory.counts.append(SegmentDirectory.Counts(layout: layout, stored: stored))
        }
    }

    private func writeIDs() throws(ObjectStoreError) {
        defer { idsStart = directory.blocks.count }
        if ids.count == 0 { return }
        let pages = try ids.finish().map { page throws(ObjectStoreError) in
            try write(BlockEncoder.Packed(codec: .plain, stored: page, rawBytes: page.count))
        }
        directory.idGroups.append(IDIndex.Group(blocks: idsStart..<directory.blocks.count, pages: pages))
    }

    /// Gives the templates of a block their numbers in the segment, and its filters their places.
    private func keepIndex(_ encoded: ColumnBlockEncoder.Encoded, _ texts: [LineTemplate]) {
        var index = encoded.index
        for (place, template) in texts.enumerated() {
            let number = templateNumbers[template.text] ?? templates.count
            if number == templates.count {
                templateNumbers[template.text] = number
                templates.append(template)
            }
            index.templates[place].number = number
        }
        index.grams = filters.count..<filters.count + encoded.grams.count
        filters += encoded.grams
        index.keys = bloomFilters.count..<bloomFilters.count + encoded.keys.count
        bloomFilters += encoded.keys
        index.addChecksums(of: encoded.stored)
        ids.add(encoded.ids, block: directory.blocks.count - idsStart)
        var bytes: [UInt8] = []
        index.encode(&bytes)
        indexes.append(counted: bytes)
    }

    private func writeIndexes() throws(ObjectStoreError) {
        var table: [UInt8] = []
        directory.bloomFilters = try write(encoders[0].packed(bloomFilters))
        TemplateTable.encode(templates, &table)
        directory.filters = try write(encoders[0].packed(filters))
        directory.indexes = try write(encoders[0].packed(table + indexes))
    }

    /// Ends the segment and makes it durable; the result is what the catalog keeps.
    public func finish(id: UInt64, origin: SegmentOrigin) throws(ObjectStoreError) -> SegmentRecord {
        directory.origin = origin
        try closeBlock()
        try encodeWaiting()
        try writeIDs()
        directory.streams = streams.finish()
        directory.summary = summary.finish(segmentBytes: offset)
        if !indexes.isEmpty { try writeIndexes() }
        try writeCounts()
        let raw = DirectoryCodec.encode(directory)
        let stored = zstd.compress(raw, level: options.compressionLevel)
        let tailOffset = offset
        try write(stored)
        var footer: [UInt8] = []
        footer.append(uint64: UInt64(tailOffset))
        footer.append(uint32: UInt32(stored.count))
        footer.append(uint32: UInt32(raw.count))
        footer.append(uint32: CRC32C.checksum(stored))
        footer.append(uint32: directory.version)
        footer.append(contentsOf: SegmentFormat.magic)
        try write(footer)
        try object.finish()
        return directory.record(id: id, origin: origin, storedBytes: offset, tailOffset: tailOffset)
    }

    public func abandon() { object.abandon() }

    private func write(_ bytes: [UInt8]) throws(ObjectStoreError) {
        try object.append(bytes)
        offset += bytes.count
    }
}
