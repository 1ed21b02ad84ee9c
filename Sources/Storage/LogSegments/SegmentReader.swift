import LogCatalog
import LogColumns
import LogModel
import LogScan
import ObjectStores
import Synchronization

/// Reads one segment: its directory at opening, then blocks, column by column, each checked against its checksum.
public final class SegmentReader: Sendable {
    /// What a reader gets from the cache that holds it.
    public struct Owner: Sendable {
        var indexes: BlockIndexCache?
        /// Told the reader's memory whenever it has changed.
        var resized: @Sendable (_ bytes: Int) -> Void
        var foundCorrupt: @Sendable () -> Void
    }

    let name: String
    public let directory: SegmentDirectory
    /// Where directory and footer are; the object ends there.
    public let tail: Range<Int>
    /// Nil: what is read of it is not kept.
    public let id: UInt64?
    /// Nil: it is not worth reading ahead.
    public let remote: RemoteSegment?
    let object: any ObjectReader
    /// The directory and the indexes that were loaded, for as long as a cache or a query holds the reader; nil: not counted.
    public let memory: Reservation?
    private let columnIndex = Mutex<ColumnIndex?>(nil)
    /// Workers reach a segment at the same time, and only one of them loads its index.
    private let indexLoading = Turn()
    private let owner: Owner?
    /// By the offset of their range.
    let knownFilters = Mutex<[Int: [UInt8]]>([:])
    /// By the hashes that were looked up recently, the blocks that the ID index names.
    let knownIDs = Mutex<[UInt64: [Int]]>([:])
    /// The ``Budget/serial`` of the first long scan.
    private let firstLongScan = Atomic<UInt64>(0)
    let knownCounts = Mutex<[Int: CountTable]>([:])
    private let knownStreams = Mutex<[(labels: Labels, hash: Int)]?>(nil)
    /// The label sets of so many streams are kept.
    private static let streamsKnownMost = 1024

    /// - Parameter tail: where directory and footer are, if the catalog says so: they are then had in one read, and the header is not looked at.
    /// - Throws: ``StorageError`` with the object's name and the byte where it does not check out; `unavailable` when it cannot be read now.
    public init(
        name: String, tail: Range<Int>? = nil, scratch: Scratch, id: UInt64? = nil, memory: Reservation? = nil,
        remote: RemoteSegment? = nil, owner: Owner? = nil, open: () throws(ObjectStoreError) -> any ObjectReader
    ) throws(StorageError) {
        (self.name, self.id, self.memory, self.remote, self.owner) = (name, id, memory, remote, owner)
        var opened: (any ObjectReader)?
        do {
            let object = try open()
            opened = object
            (directory, self.tail) = try Self.readDirectory(object, tail, scratch, memory)
            self.object = object
        } catch let error as BudgetError {
            throw StorageError(stopping: error)
        } catch let error as ObjectStoreError where error.kind == .unavailable {
            throw StorageError(.unavailable, "segment \(name): \(error)")
        } catch {
            if case .unread(let reason)? = (error as? FormatError)?.problem { throw StorageError(.unavailable, reason) }
            opened?.invalidate()
            owner?.foundCorrupt()
            throw .corruptSegment(name, error is FormatError ? " \(error)" : ": \(error)")
        }
        memory?.settle(at: directory.loadedBytes)
    }

    /// - Parameter object: gives the one that the record names.
    convenience init(
        _ record: SegmentRecord, tail: Range<Int>? = nil, scratch: Scratch, id: UInt64? = nil, memory: Reservation? = nil,
        remote: RemoteSegment? = nil, owner: Owner? = nil, object: () throws(ObjectStoreError) -> any ObjectReader
    ) throws(StorageError) {
        try self.init(name: record.displayName, tail: tail, scratch: scratch, id: id, memory: memory, remote: remote, owner: owner) {
            () throws(ObjectStoreError) in
            record.part(of: try object())
        }
        try verify(is: record)
    }

    /// An intact segment under the wrong name passes every checksum.
    func verify(is record: SegmentRecord) throws(StorageError) {
        guard directory.tenant == record.tenant, directory.rows == record.rows, directory.streams.count == record.streams,
            directory.first == record.firstTime, directory.last == record.lastTime, directory.origin?.order ?? record.order == record.order
        else { throw corrupt(" is not the one that the catalog describes") }
    }

    private static func readDirectory(
        _ object: any ObjectReader, _ tail: Range<Int>?, _ scratch: Scratch, _ memory: Reservation?
    ) throws -> (SegmentDirectory, tail: Range<Int>) {
        let size = try object.size()
        guard size >= SegmentFormat.headerBytes + SegmentFormat.footerBytes else {
            throw FormatError(.truncated(needed: SegmentFormat.headerBytes + SegmentFormat.footerBytes, left: size), at: 0)
        }
        let footerAt = size - SegmentFormat.footerBytes
        let known = try tail.map { tail in
            guard tail.lowerBound >= SegmentFormat.headerBytes, tail.lowerBound <= footerAt else {
                throw FormatError(.invalid("the catalog points outside the file"), at: footerAt)
            }
            return try object.read(tail)
        }
        let header = known == nil ? try object.read(0..<SegmentFormat.headerBytes) : nil
        let footer = try known.map { Array($0.suffix(SegmentFormat.footerBytes)) } ?? object.read(footerAt..<size)
        if let header, !header.starts(with: SegmentFormat.magic) { throw FormatError(.badMagic, at: 0) }
        guard footer.suffix(8).elementsEqual(SegmentFormat.magic) else { throw FormatError(.badMagic, at: size - 8) }
        let (offset, stored, raw, checksum, version) = try footer.withBytes { (bytes) throws(FormatError) in
            var reader = ByteReader(bytes)
            let fields = (
                try reader.uint64(), Int(try reader.uint32()), Int(try reader.uint32()), try reader.uint32(), try reader.uint32()
            )
            guard SegmentFormat.versions.contains(fields.4) else { throw FormatError(.unknownVersion(Int(fields.4)), at: footerAt + 20) }
            return fields
        }
        if let header, !header[8...].elementsEqual(footer[20..<24] + [0, 0, 0, 0]) {
            throw FormatError(.invalid("header and footer differ"), at: 8)
        }
        if let tail, offset != UInt64(tail.lowerBound) { throw FormatError(.invalid("the catalog and the footer differ"), at: footerAt) }
        guard offset >= UInt64(SegmentFormat.headerBytes), offset <= UInt64(footerAt), stored == footerAt - Int(offset),
            raw <= SegmentFormat.directoryBytesMax
        else { throw FormatError(.invalid("the footer points outside the file"), at: footerAt) }
        let packed = try known.map { Array($0.dropLast(SegmentFormat.footerBytes)) } ?? object.read(Int(offset)..<footerAt)
        let computed = CRC32C.checksum(packed)
        guard computed == checksum else { throw FormatError(.badChecksum(stored: checksum, computed: computed), at: Int(offset)) }
        try memory?.reserve(raw)
        var unpacked = [UInt8](repeating: 0, count: raw)
        try packed.withBytes { (source) throws(FormatError) in
            try unpacked.withMutableBytes { (target) throws(FormatError) in
                try scratch.zstd.decompress(source, into: target, offset: Int(offset))
            }
        }
        return (try DirectoryCodec.decode(unpacked, version: version, memory: memory), Int(offset)..<size)
    }

    /// Whether no other work than this has read the segment in a long scan.
    public func claimFirstLongScan(by budget: Budget) -> Bool {
        let (isFirst, earlier) = firstLongScan.compareExchange(expected: 0, desired: budget.serial, ordering: .relaxed)
        return isFirst || earlier == budget.serial
    }

    /// Replaces what `batch` held by all rows of block `number`; runs carry this segment's stream numbers.
    public func read(_ number: Int, into batch: inout LogBatch, scratch: Scratch, withLines: Bool = true) throws(StorageError) {
        _ = try readTimes(number, into: &batch, scratch: scratch)
        if withLines {
            _ = try readLines(number, into: &batch, scratch: scratch)
        } else {
            batch.lineEnds = Array(repeating: 0, count: batch.timestamps.count)
        }
        try readMetadata(number, into: &batch, scratch)
    }

    /// Replaces the times of `batch` by those of block `number`, enough to tell which rows a scan wants. Returns the stored bytes read.
    public func readTimes(_ number: Int, into batch: inout LogBatch, scratch: Scratch) throws(StorageError) -> Int {
        let block = directory.blocks[number]
        try decoding(number) {
            guard let id, let cache = scratch.cache else {
                return try decodeTimes(block, into: &batch, scratch)
            }
            // Every query asks for them: kept as they are used.
            let times = try cache.bytes(BlockCache.Key(segment: id, offset: block[.times].offset)) {
                try decodeTimes(block, into: &batch, scratch)
                return try SharedBytes(block.rows * MemoryLayout<Timestamp>.stride) { (out) throws(FormatError) in
                    batch.timestamps.withUnsafeBytes { out.copyMemory(from: $0) }
                }
            }
            times.base.withMemoryRebound(to: Timestamp.self, capacity: block.rows) { times in
                batch.timestamps.removeAll(keepingCapacity: true)
                batch.timestamps.append(contentsOf: UnsafeBufferPointer(start: times, count: block.rows))
            }
        }
        return block[.times].storedBytes
    }

    private func decodeTimes(_ block: SegmentDirectory.Block, into batch: inout LogBatch, _ scratch: Scratch) throws {
        let range = block[.times]
        try BlockDecoder.times(unpack(range, scratch), range.codec, runs: block.runs, rows: block.rows, into: &batch.timestamps)
    }

    /// Whether the metadata of a block can be read only with its exact timestamps. Lines load them on demand.
    public func metadataDependsOnTimes(_ number: Int, scratch: Scratch) throws(StorageError) -> Bool {
        guard directory.blocks[number][.metadata].codec == .columns else { return false }
        var depends = true
        try decoding(number) { depends = try index(scratch).block(number, .metadata, for: scratch)?.dependsOnTimes != false }
        return depends
    }

    /// Removes the selected rows that fail the request's predicate, and reads the lines and metadata that the hints ask for.
    ///
    /// - Parameter hasTimes: the timestamps of the batch are exact; see ``metadataDependsOnTimes(_:scratch:)``.
    public func readRows(
        _ number: Int, _ request: ScanRequest, _ hints: ScanHints, into batch: inout LogBatch, hasTimes: Bool = true, scratch: Scratch,
        statistics: inout QueryStatistics
    ) throws(StorageError) {
        let metadata = try openMetadata(number, request, hints, &batch, scratch, &statistics)
        try prune(number, by: request.predicate, metadata, &batch, &statistics)
        if batch.selection?.isEmpty == true {
            batch.lineEnds.removeAll(keepingCapacity: true)
            batch.openRows = .none
            return
        }
        if !hints.readsLines(for: request) {
            batch.lineEnds.removeAll(keepingCapacity: true)
        } else if directory.blocks[number][.lines].codec == .columns && !request.isPlain {
            try searchColumns(number, request, hints, metadata, into: &batch, hasTimes: hasTimes, scratch: scratch, statistics: &statistics)
        } else {
            statistics.compressedBytesRead += try readLines(number, into: &batch, scratch: scratch)
            statistics.pruned.byLines += LineSearch.apply(request.conditions, to: &batch)
            statistics.bytesRendered += directory.blocks[number][.lines].rawBytes
        }
        guard let columns = metadata.columns, hints.readsMetadata, batch.selection?.isEmpty != true else { return }
        let settled = request.predicate.conjuncts.compactMap { conjunct -> (any LabelPredicate)? in
            guard case .leaf(.label(let label)) = conjunct, hints.filteredMetadataNames.contains(label.origin.name) else { return nil }
            return metadata.scope.binding(of: label.origin) == .metadata ? label : nil
        }
        try decoding(number) { try columns.fill(&batch, names: hints.metadataNames, settled: settled) }
    }

    /// The label sets of all streams, with their hashes: every query wants them. Nil: they are too many to keep.
    public func streamsKnown(mayBuild: Bool = true) -> [(labels: Labels, hash: Int)]? {
        if directory.streams.count > Self.streamsKnownMost { return nil }
        if let known = knownStreams.withLock({ $0 }) { return known }
        guard mayBuild else { return nil }
        defer { reportSize() }
        return knownStreams.withLock { known in
            if let known { return known }
            let made = (0..<directory.streams.count).map { stream in
                let labels = directory.streams.labels(stream)
                return (labels, labels.hashValue)
            }
            if memory?.reserveIfPossible(made.reduce(0) { $0 + $1.0.memoryBytes }) != false { known = made }
            return made
        }
    }

    /// By block why none of its rows can pass the request's conditions, as far as that is known without work; empty: nothing is.
    public func reasonsKnown(_ request: ScanRequest) -> [BlockSkips.Reason?] {
        if request.isPlain || request.conditions.isEmpty { return [] }
        return columnIndex.withLock { $0 }?.reasonsKnown(for: request.conditions) ?? []
    }

    private func searchColumns(
        _ number: Int, _ request: ScanRequest, _ hints: ScanHints, _ metadata: BlockMetadata, into batch: inout LogBatch, hasTimes: Bool,
        scratch: Scratch, statistics: inout QueryStatistics
    ) throws(StorageError) {
        let index = try index(scratch)
        let rows = batch.selection?.count ?? batch.count
        let searchesText = request.predicate.leaves.contains { if case .line = $0 { true } else { false } }
        let filters = SegmentFilters(self, block: number, scratch: scratch)
        filters.loads = searchesText
        try decoding(number) {
            let block = try columnBlock(number, times: batch.timestamps, readsAll: false, scratch)
            var timeBytes = 0
            if !hasTimes {
                block.deferTimes { [stored = directory.blocks[number]] in
                    var exact = LogBatch()
                    try self.decodeTimes(stored, into: &exact, scratch)
                    timeBytes = stored[.times].storedBytes
                    return exact.timestamps
                }
            }
            var search = ColumnSearch(block: block, filters: filters, lineBytes: directory.blocks[number][.lines].rawBytes, map: index.map)
            search.number = number
            try search.apply(request, hints, metadata: metadata, to: &batch)
            statistics.compressedBytesRead += readsFrames ? block.usedBytes : directory.blocks[number][.lines].storedBytes
            statistics.compressedBytesRead += timeBytes
            statistics.rowsDecided += request.conditions.isEmpty ? search.rowsFailed : rows - search.rowsRendered
            statistics.pruned.byFields += search.rowsFailed
            statistics.pruned.byLines += rows - (batch.selection?.count ?? batch.count) - search.rowsFailed
            statistics.bytesRendered += search.bytesRendered
        }
        try filters.check()
    }

    /// A request to a bucket costs more than the frames that it would skip.
    private var readsFrames: Bool { remote == nil && directory.version >= SegmentFormat.framesVersion }

    /// - Parameter readsAll: all columns will be opened.
    func columnBlock(_ number: Int, _ column: SegmentFormat.Column = .lines, times: [Timestamp], readsAll: Bool = true, _ scratch: Scratch)
        throws -> ColumnBlock
    {
        let (index, range) = (try index(scratch), directory.blocks[number][column])
        guard let block = try index.block(number, column, for: scratch) else {
            throw FormatError(.invalid("a block of columns without an index"), at: range.offset)
        }
        // Of lines that are all alike nothing is stored: what comes next has the same place, and so the same key.
        let cache = id == nil || range.storedBytes == 0 ? nil : scratch.cache
        let key = BlockCache.Key(segment: id ?? 0, offset: range.offset)
        let source: ColumnFrames.Source
        if readsFrames && !readsAll {
            source = .frames { [checksums = block.checksums] frame, start, buffer in
                var part = range
                (part.offset, part.checksum) = (range.offset + start, checksums[frame])
                try self.loadFrames(part, into: buffer)
            }
        } else if cache == nil {
            let stored = try SharedBytes(range.storedBytes) { try load(range, into: $0) }
            source = .whole { stored }
        } else {
            source = .whole { try SharedBytes(range.storedBytes) { try self.loadFrames(range, into: $0) } }
        }
        let frames = try ColumnFrames(
            block.frames, storedBytes: range.storedBytes, zstd: scratch.zstd, cache: cache.map { ($0, key) }, source: source)
        return try ColumnBlock(block, templates: index.templates, frames: frames, times: times)
    }

    /// For ``ColumnFrames``, which takes every error but a ``FormatError`` to be temporary.
    private func loadFrames(_ range: SegmentDirectory.ColumnRange, into buffer: UnsafeMutableRawBufferPointer) throws {
        do { try load(range, into: buffer) } catch let error as ObjectStoreError where error.kind == .notFound {
            throw FormatError(.invalid(error.message), at: 0)
        }
    }

    public func index(_ scratch: Scratch) throws(StorageError) -> ColumnIndex {
        if let index = columnIndex.withLock({ $0 }) { return index }
        try StorageError.underBudget(indexLoading.take)
        defer { indexLoading.release() }
        if let index = columnIndex.withLock({ $0 }) { return index }
        let index = try reading("index of its columns", bytes: directory.indexBytes) {
            try ColumnIndex(directory, bytes: unpack(directory.indexes, scratch), cache: owner?.indexes) { [weak self] in
                self?.account($0)
            }
        }
        columnIndex.withLock { $0 = index }
        account(index.memoryBytes - directory.indexBytes)
        return index
    }

    /// The range that ``index(_:)`` would read.
    public var unloadedIndex: Range<Int> { columnIndex.withLock { $0 == nil } ? directory.indexes.range : 0..<0 }

    public func prefetch(_ ranges: [Range<Int>], caches: Bool = true) -> [Prefetch] {
        remote?.prefetch(ranges, caches: caches).compactMap(\.self) ?? []
    }

    /// Counts memory that was allocated, or freed if the number is negative.
    private func account(_ bytes: Int) {
        if bytes > 0 { memory?.charge(bytes) } else { memory?.release(-bytes) }
        reportSize()
    }

    private func reportSize() { if let memory { owner?.resized(memory.bytes) } }

    private func corrupt(_ detail: String) -> StorageError {
        object.invalidate()
        owner?.foundCorrupt()
        return .corruptSegment(name, detail)
    }

    /// Loads a part that is not a block, and reserves its memory.
    func reading<T>(_ part: String, bytes: Int, _ body: () throws -> T) throws(StorageError) -> T {
        try StorageError.underBudget { () throws(BudgetError) in try memory?.reserve(bytes) }
        Budget.current?.countShared(bytes)
        defer { reportSize() }
        do {
            do { return try body() } catch {
                memory?.release(bytes)
                throw error
            }
        } catch let error as FormatError {
            throw corrupt(", \(part): \(error)")
        } catch let error as ObjectStoreError where error.kind == .notFound {
            throw corrupt(", \(part): \(error)")
        } catch {
            throw StorageError(.unavailable, "segment \(name), \(part): \(error)")
        }
    }

    private func readLines(_ number: Int, into batch: inout LogBatch, scratch: Scratch) throws(StorageError) -> Int {
        let block = directory.blocks[number]
        try decoding(number) {
            if block[.lines].codec == .columns {
                let lines = try columnBlock(number, times: batch.timestamps, scratch)
                try lines.render(nil, bytesMax: block[.lines].rawBytes, into: &batch.lines, ends: &batch.lineEnds)
            } else {
                try BlockDecoder.ends(
                    try unpack(block[.lengths], scratch), lineBytes: block[.lines].rawBytes, rows: block.rows, into: &batch.lineEnds)
                try unpackLines(block[.lines], into: &batch.lines, scratch)
            }
        }
        return block[.lengths].storedBytes + block[.lines].storedBytes
    }

    func decoding(_ number: Int, _ body: () throws -> Void) throws(StorageError) {
        do {
            try body()
        } catch let error as StorageError {
            throw error
        } catch let error as FormatError {
            if case .unread(let reason) = error.problem { throw StorageError(.unavailable, "segment \(name), block \(number): \(reason)") }
            throw corrupt(", block \(number): \(error)")
        } catch let error as ObjectStoreError where error.kind == .notFound {
            throw corrupt(", block \(number): \(error)")
        } catch {
            throw StorageError(.unavailable, "segment \(name), block \(number): \(error)")
        }
    }

    /// Replaces what `entries` held by all rows of block `number`, streams one behind the other: for merging and for telling duplicates.
    ///
    /// - Parameter isMoving: lines that are columns are not put together.
    @discardableResult
    public func readEntries(_ number: Int, into entries: inout EntryColumns, scratch: Scratch, isMoving: Bool = false) throws(StorageError)
        -> BlockColumns
    {
        var batch = LogBatch()
        swap(&batch.timestamps, &entries.timestamps)
        swap(&batch.lineEnds, &entries.lineEnds)
        swap(&batch.lines, &entries.lines)
        _ = try readTimes(number, into: &batch, scratch: scratch)
        var lines: UnwrittenLines?
        let range = directory.blocks[number][.lines]
        if isMoving && range.codec == .columns {
            try decoding(number) {
                lines = try UnwrittenLines(columnBlock(number, times: batch.timestamps, scratch), lineBytes: range.rawBytes)
            }
            (batch.lines, batch.lineEnds) = ([], lines?.ends ?? [])
        } else {
            _ = try readLines(number, into: &batch, scratch: scratch)
            batch.lines.removeLast(batch.lines.count - Int(batch.lineEnds.last ?? 0))
        }
        swap(&batch.timestamps, &entries.timestamps)
        swap(&batch.lineEnds, &entries.lineEnds)
        swap(&batch.lines, &entries.lines)

        return BlockColumns(lines: lines, metadata: try readMetadata(number, into: &entries, scratch))
    }

    /// Stored bytes, checked; unpacked into the scratch's column buffer.
    func unpack(_ range: SegmentDirectory.ColumnRange, _ scratch: Scratch) throws -> ArraySlice<UInt8> {
        try load(range, scratch)
        if range.codec == .plain || range.codec == .planes && range.storedBytes == range.rawBytes {
            return scratch.stored[0..<range.storedBytes]
        }
        Self.grow(&scratch.column, to: range.rawBytes)
        try scratch.stored.withBytes { (source) throws(FormatError) in
            try scratch.column.withMutableBytes { (target) throws(FormatError) in
                try scratch.zstd.decompress(
                    UnsafeRawBufferPointer(rebasing: source[0..<range.storedBytes]),
                    into: UnsafeMutableRawBufferPointer(rebasing: target[0..<range.rawBytes]), offset: range.offset)
            }
        }
        return scratch.column[0..<range.rawBytes]
    }

    private func unpackLines(_ range: SegmentDirectory.ColumnRange, into lines: inout [UInt8], _ scratch: Scratch) throws {
        Self.grow(&lines, to: range.rawBytes)
        if range.codec == .plain {
            try load(range, scratch)
            lines.replaceSubrange(0..<range.rawBytes, with: scratch.stored[0..<range.storedBytes])
            return
        }
        try load(range, scratch)
        try scratch.stored.withBytes { (source) throws(FormatError) in
            try lines.withMutableBytes { (target) throws(FormatError) in
                try scratch.zstd.decompress(
                    UnsafeRawBufferPointer(rebasing: source[0..<range.storedBytes]),
                    into: UnsafeMutableRawBufferPointer(rebasing: target[0..<range.rawBytes]), offset: range.offset)
            }
        }
    }

    private func load(_ range: SegmentDirectory.ColumnRange, _ scratch: Scratch) throws {
        guard range.codec != .plain || range.storedBytes == range.rawBytes else {
            throw FormatError(.truncated(needed: range.rawBytes, left: range.storedBytes), at: range.offset)
        }
        Self.grow(&scratch.stored, to: range.storedBytes)
        try scratch.stored.withUnsafeMutableBytes { buffer in
            try load(range, into: UnsafeMutableRawBufferPointer(rebasing: buffer[0..<range.storedBytes]))
        }
    }

    private func load(_ range: SegmentDirectory.ColumnRange, into buffer: UnsafeMutableRawBufferPointer) throws {
        try object.read(at: range.offset, into: buffer)
        try Self.verify(UnsafeRawBufferPointer(buffer), are: range)
    }

    static func verify(_ bytes: UnsafeRawBufferPointer, are range: SegmentDirectory.ColumnRange) throws(FormatError) {
        let computed = CRC32C.checksum(bytes)
        guard computed == range.checksum else {
            throw FormatError(.badChecksum(stored: range.checksum, computed: computed), at: range.offset)
        }
    }

    private static func grow(_ bytes: inout [UInt8], to count: Int) {
        if bytes.count < count { bytes.append(contentsOf: repeatElement(0, count: count - bytes.count)) }
    }
}
