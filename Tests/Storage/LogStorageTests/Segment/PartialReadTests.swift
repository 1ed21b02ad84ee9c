import LogCatalog
import LogModel
import LogScan
import ObjectStores
import TestSupport
import Testing

@testable import LogColumns
@testable import LogSegments

/// What a search loads of a segment, and what the cache is charged for it.
@Suite struct PartialReadTests {
    private let record: SegmentRecord
    private let bytes: [UInt8]
    private let trace: String

    init() throws {
        var random = SeededRandom(seed: 1)
        let traces = (0..<2000).map { _ in (0..<2).map { _ in String(random.next() | 1 << 63, radix: 16) }.joined() }
        let rows = traces.enumerated().map { (Int64($0), #"{"trace":"\#($1)","level":"\#(random.oneIn(9) ? "error" : "info")"}"#) }
        var options = SegmentOptions()
        options.blockBytes = 32 << 10
        let (store, record) = try SegmentTests.segment([(Labels([Label("app", "a")]), EntrySamples.columns(rows))], options: options)
        (self.record, bytes, trace) = (record, try store.readAll(record.objectName), traces[1234])
    }

    private func open(_ bytes: [UInt8]) throws -> (reader: SegmentReader, cache: SegmentCache) {
        let cache = SegmentCache(bytesMax: 1 << 20, blockBytesMax: 1 << 20)
        let store = MemoryStore()
        let writer = try store.write(record.objectName)
        try writer.append(bytes)
        try writer.finish()
        return (try cache.reader(LiveSegment(record, in: SegmentObjects(store))), cache)
    }

    private func request(_ text: String) throws -> ScanRequest {
        var request = ScanRequest(matching: try LabelMatching([]), time: .all)
        request.predicate = RowPredicate([LineCondition(.needle(LineNeedle(Array(text.utf8))), isExact: true)])
        return request
    }

    /// Returns the rows of the first block that hold `error`, and the bytes that were read for them.
    private func countErrors(in bytes: [UInt8]) throws -> (rows: [UInt32]?, bytesRead: Int) {
        let (reader, cache) = try open(bytes)
        var (batch, statistics) = (LogBatch(), QueryStatistics())
        try cache.scratch.with { scratch in
            _ = try reader.readTimes(0, into: &batch, scratch: scratch)
            try reader.readRows(0, request("error"), ScanHints(columns: []), into: &batch, scratch: scratch, statistics: &statistics)
        }
        return (batch.selection, statistics.compressedBytesRead)
    }

    @Test func `a segment is searched for an ID without its block indexes`() throws {
        let (reader, cache) = try open(bytes)
        for (text, count) in [(trace, 1), (String(trace.reversed()), 0), ("segfault", 0)] {
            let probe = try #require(SummaryProbe(try request(text)))
            #expect(try reader.candidates(for: probe, in: .all, scratch: Scratch())?.count == count, "\(text)")
        }
        #expect(reader.directory.blocks.count > 3 && reader.unloadedIndex == reader.directory.indexes.range)
        let before = cache.directoryBytes
        let index = try reader.index(Scratch())
        #expect(cache.directoryBytes == before + index.memoryBytes && cache.directoryBytes == reader.memory?.bytes)
    }

    @Test func `a segment without columns has an empty index`() throws {
        let store = MemoryStore()
        let writer = try SegmentWriter(store, name: "s", tenant: "t", options: SegmentOptions())
        writer.begin(Labels([Label("app", "a")]))
        try writer.append(EntrySamples.columns([(1, "one line")]), rows: 0..<1)
        _ = try writer.finish(id: 1, origin: .flushed(1, log: 1, logBytes: 0))
        let index = try SegmentReader(store, name: "s", scratch: Scratch()).index(Scratch())
        #expect(try index.templates.isEmpty && index.block(0) == nil)
    }

    @Test func `only the frames that a search needs are read, and each is verified`() throws {
        let (expected, bytesRead) = try countErrors(in: bytes)
        let range = try open(bytes).reader.directory.blocks[0][.lines].range
        #expect(expected?.isEmpty == false && bytesRead > 0 && bytesRead < range.count / 10)
        var detected = 0
        for offset in stride(from: range.lowerBound, to: range.upperBound, by: 41) {
            var damaged = bytes
            damaged[offset] ^= 1
            do {
                let rows = try countErrors(in: damaged).rows
                #expect(rows == expected, "byte \(offset)")
            } catch let error as StorageError where error.kind == .corrupt { detected += 1 }
        }
        #expect(detected > 0)
    }
}
