import LogModel
import LogScan
import LogSegments
import LogStorage
import TestSupport
import Testing

@testable import LogColumns
@testable import LogSnapshots

/// What a scan leaves in memory for the next one.
struct LongScanTests {
    private static let blockRows = 8

    private static func store(in folder: TemporaryFolder, segments: [[String]]) async throws -> LogStore {
        var options = StorageOptions()
        options.segments.blockEncoding = .columns
        options.segments.blockRowsMax = blockRows
        options.diskReserveBytes = 0
        let store = try LogStore.open(directory: folder.path + "/data", options: options, clock: .system) { _ in }
        for (app, lines) in segments.enumerated() {
            var entries = EntryColumns()
            for (row, line) in lines.enumerated() { entries.append(time: Int64(row + 1), line: line) }
            try await store.append([StreamBatch(labels: Labels([Label("app", "\(app)")]), entries: entries)], tenant: "t")
            try await store.flush()
        }
        return store
    }

    /// Reads all lines under the budget.
    private static func scan(_ store: LogStore, _ budget: Budget) throws -> (scan: StoreScan, lines: [String]) {
        try Budget.$current.withValue(budget) {
            let request = ScanRequest(matching: try LabelMatching([]), time: .all)
            let scan = try #require(try store.snapshot(tenant: "t").scan(request) as? StoreScan)
            var batch = LogBatch()
            var statistics = QueryStatistics()
            var lines: [String] = []
            for unit in scan.units.indices {
                try scan.read(unit, into: &batch, statistics: &statistics)
                lines += (0..<batch.count).map { String(decoding: batch.lines[batch.lineRange($0)], as: UTF8.self) }
            }
            return (scan, lines.sorted())
        }
    }

    @Test(arguments: [10, 200]) func `a long scan fills the block cache only when another query repeats it`(blocks: Int) async throws {
        let folder = TemporaryFolder()
        let lines = (0..<blocks * Self.blockRows).map { #"{"row":\#($0)}"# }
        let store = try await Self.store(in: folder, segments: [lines])
        let first = Budget()
        var isCached: [Bool] = []
        for budget in [first, first, Budget()] {
            let (scan, found) = try Self.scan(store, budget)
            #expect(found == lines.sorted())
            let reader = scan.readers[0]
            let key = BlockCache.Key(segment: try #require(reader.id), offset: reader.directory.blocks[0][.times].offset)
            isCached.append(scan.cache.scratch.cache?.contains(key) == true)
        }
        #expect(isCached == (blocks == 10 ? [true, true, true] : [false, false, true]))
        try store.close()
    }

    @Test func `segments share equal templates, whatever their order`() async throws {
        let folder = TemporaryFolder()
        let segments = [["a", "b"], ["c", "a"]].map { keys in keys.flatMap { key in (0..<Self.blockRows).map { #"{"\#(key)":\#($0)}"# } } }
        let store = try await Self.store(in: folder, segments: segments)
        let (scan, found) = try Self.scan(store, Budget())
        #expect(found == segments.joined().sorted())
        let templates = try scan.readers.flatMap { try $0.index(Scratch()).templates }
        #expect(templates.count == 4)
        #expect(Set(templates.map { $0.bytes.withUnsafeBytes { Int(bitPattern: $0.baseAddress) } }).count == 3)
        try store.close()
    }
}
