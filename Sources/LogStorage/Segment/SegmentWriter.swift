import LogCatalog
import LogModel
import ObjectStores

/// Writes one segment: streams in the order of their labels, the rows of each ascending by time.
///
///     let writer = try SegmentWriter(store, record id, tenant, options)
///     try writer.begin(labels); try writer.append(columns, rows: 0..<columns.count) …
///     let record = try writer.finish()
final class SegmentWriter {
    private let object: any ObjectWriter
    private let options: StorageOptions
    private let zstd: Zstd
    private var directory = SegmentDirectory()
    private var streams = StreamTableBuilder()
    private var block = BlockBuilder()
    private var offset = 0
    private let encoder: ColumnBlockEncoder
    private var indexes: [UInt8] = []
    private var filters: [UInt8] = []
    private var counts = MinuteCounts()

    /// Raw bytes taken so far.
    var rawBytes: Int { directory.rawBytes }
    /// Rows taken so far.
    var rows: Int { directory.rows }

    convenience init(
        _ store: any ObjectStore, name: String, tenant: String, options: StorageOptions, version: UInt32 = SegmentFormat.version
    ) throws(ObjectStoreError) {
        try self.init(store.write(name), tenant: tenant, options: options, version: version)
    }

    init(_ object: any ObjectWriter, tenant: String, options: StorageOptions, version: UInt32, zstd: Zstd = Zstd()) throws(ObjectStoreError)
    {
        (self.object, self.zstd) = (object, zstd)
        self.options = options
        encoder = ColumnBlockEncoder(zstd: zstd, level: options.compressionLevel)
        (directory.tenant, directory.version) = (tenant, version)
        var header = SegmentFormat.magic
        header.append(uint32: version)
        header.append(uint32: 0)
        try write(header)
    }

    /// The stream of the rows that follow.
    func begin(_ labels: Labels) {
        streams.begin(labels)
        counts.begin()
    }

    /// Takes rows that ascend by time.
    ///
    /// - Parameter source: what all of `columns` was read from.
    func append(_ columns: EntryColumns, rows: Range<Int>, from source: BlockColumns = BlockColumns()) throws(ObjectStoreError) {
        counts.add(columns, rows: rows)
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
            if block.bytes >= options.blockBytes || block.rows >= options.blockRowsMax { try closeBlock() }
            row = end
        }
    }

    private static func unreadable(_ error: FormatError) -> ObjectStoreError {
        ObjectStoreError(.unavailable, "lines of another segment cannot be read: \(error); sigyn check --deep names it")
    }

    private func note(rows: Int, bytes: Int, first: Timestamp, last: Timestamp) {
        streams.add(rows: rows, rawBytes: bytes, first: first, last: last)
        directory.rows += rows
        directory.rawBytes += bytes
        directory.first = min(directory.first, first)
        directory.last = max(directory.last, last)
    }

    private func closeBlock() throws(ObjectStoreError) {
        guard block.rows > 0 else { return }
        do throws(BudgetError) { try Budget.check() } catch { throw ObjectStoreError(.unavailable, error.description) }
        var columns = [try write(packedTimes())]
        if let encoded = try encodedColumns() {
            columns.append(try write(packed([])))
            columns.append(try write(encoded))
        } else {
            columns.append(try write(packed(block.lengthsColumn())))
            columns.append(try write(packed(block.lines)))
        }
        columns.append(try write(metadataColumns() ?? packed(block.metadataColumn())))
        directory.blocks.append(
            SegmentDirectory.Block(
                rows: block.rows, first: block.timestamps.min()!, last: block.timestamps.max()!, columns: columns, runs: block.runs))
        block.removeAll()
    }

    /// A range on its way into the file.
    private struct Packed {
        var codec: SegmentFormat.Codec
        var stored: [UInt8]
        var rawBytes: Int
    }

    private func packed(_ raw: [UInt8]) -> Packed {
        if raw.count > 32 {
            let stored = zstd.compress(raw, level: options.compressionLevel)
            if stored.count < raw.count { return Packed(codec: .zstd, stored: stored, rawBytes: raw.count) }
        }
        return Packed(codec: .plain, stored: raw, rawBytes: raw.count)
    }

    /// Whether zstd leaves less than so much; of many bytes some samples tell first whether it comes near.
    private func isPacked(_ raw: [UInt8], below size: Int) -> Bool {
        let (samples, sampleBytes) = (4, 32 << 10)
        if raw.count > 4 * samples * sampleBytes {
            var sample: [UInt8] = []
            for number in 0..<samples { sample += raw[(raw.count / samples * number)...].prefix(sampleBytes) }
            if packed(sample).stored.count * raw.count / sample.count > size + size / 8 { return false }
        }
        return packed(raw).stored.count < size
    }

    private func packedTimes() -> Packed {
        let planes = TimePlanes(block.timestamps, block.runs)
        let stored = zstd.compress(planes.bytes, level: options.compressionLevel, partBytes: planes.planeBytes)
        return Packed(codec: .planes, stored: stored.count < planes.bytes.count ? stored : planes.bytes, rawBytes: planes.bytes.count)
    }

    private func write(_ packed: Packed) throws(ObjectStoreError) -> SegmentDirectory.ColumnRange {
        let range = SegmentDirectory.ColumnRange(
            codec: packed.codec, offset: offset, storedBytes: packed.stored.count, rawBytes: packed.rawBytes,
            checksum: CRC32C.checksum(packed.stored))
        try write(packed.stored)
        return range
    }

    /// The block's lines as columns; nil where rows are smaller.
    private func encodedColumns() throws(ObjectStoreError) -> Packed? {
        let isWanted = options.blockEncoding == .columns || options.blockEncoding == .smaller && block.rows >= Self.columnRowsMin
        let moved = isWanted ? encoder.encode(block.moved.lines, lineBytes: block.bytes, times: block.timestamps) : nil
        do throws(FormatError) { if moved == nil { try block.writeLines() } } catch { throw Self.unreadable(error) }
        guard isWanted, var encoded = moved ?? encoder.encode(lines: block.lines, ends: block.lineEnds, times: block.timestamps) else {
            return nil
        }
        let index = describe(&encoded)
        let size = encoded.stored.count + encoded.grams.count + encoded.keys.count + index.count / 3
        // Only where columns gain little it is worth the time to see what rows would come to.
        if options.blockEncoding == .smaller && !encoded.isMoved && size * Self.doubtfulRatio > block.bytes
            && isPacked(block.lines, below: size)
        {
            return nil
        }
        keep(encoded, index)
        return Packed(codec: .columns, stored: encoded.stored, rawBytes: block.bytes)
    }

    /// The index of columns whose filters come next.
    private func describe(_ encoded: inout ColumnBlockEncoder.Encoded) -> [UInt8] {
        encoded.index.grams = filters.count..<filters.count + encoded.grams.count
        encoded.index.keys = encoded.index.grams.upperBound..<encoded.index.grams.upperBound + encoded.keys.count
        var index: [UInt8] = []
        encoded.index.encode(&index)
        return index
    }

    private func keep(_ encoded: ColumnBlockEncoder.Encoded, _ index: [UInt8]) {
        filters += encoded.grams + encoded.keys
        indexes.append(varint: index.count)
        indexes += index
    }

    /// The block's metadata as columns; nil where sets do, or are smaller.
    private func metadataColumns() -> Packed? {
        let isWanted =
            options.blockEncoding == .columns || options.blockEncoding == .smaller && block.metadataSets.count >= Self.columnRowsMin
        guard isWanted && block.metadataSets.count > 1, let texts = MetadataText.texts(block.metadataSets, codes: block.codes),
            var encoded = encoder.encode(block.moved.metadata, lineBytes: texts.bytes.count, times: block.timestamps)
                ?? encoder.encode(lines: texts.bytes, ends: texts.ends, times: block.timestamps, isMetadata: true)
        else { return nil }
        let index = describe(&encoded)
        let size = encoded.stored.count + index.count / 3
        if options.blockEncoding == .smaller && !encoded.isMoved && size * Self.doubtfulRatio > texts.bytes.count
            && isPacked(block.metadataColumn(), below: size * Self.metadataShare / 100)
        {
            return nil
        }
        keep(encoded, index)
        return Packed(codec: .columns, stored: encoded.stored, rawBytes: texts.bytes.count)
    }

    /// Of fewer rows columns are more description than values.
    private static let columnRowsMin = 64
    private static let doubtfulRatio = 6
    /// Queries read columns of metadata so much faster that they may be larger than sets: these must come to so many hundredths of them.
    private static let metadataShare = 75

    /// Ends the segment and makes it durable; the result is what the catalog keeps.
    func finish(id: UInt64, origin: SegmentOrigin) throws(ObjectStoreError) -> SegmentRecord {
        directory.origin = origin
        try closeBlock()
        directory.streams = streams.finish()
        if !indexes.isEmpty {
            directory.templates = encoder.templates.map(\.bytes)
            directory.filters = try write(packed(filters))
            directory.indexes = try write(packed(indexes))
        }
        if counts.isWorthKeeping { directory.counts = try write(packed(counts.encode())) }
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

    func abandon() { object.abandon() }

    private func write(_ bytes: [UInt8]) throws(ObjectStoreError) {
        try object.append(bytes)
        offset += bytes.count
    }
}
