import LogEngine
import LogModel
import LogQL
import ObjectStores
import TestSupport
import Testing

@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage

/// Segments with columns, filters and counts, as the writers of versions 4 to 7 stored them.
///
/// Each has the streams `json`, `logfmt` and `nested`, with a row every two seconds. The values of
/// a row are those of ``values(of:)``.
struct EarlierSegmentsTests {
    private static let start: Timestamp = 1_700_000_040_000_000_000
    private static let rows = 90
    private static let all = #"{app=~".+"}"#

    private static func values(of row: Int) -> [(name: String, text: String)] {
        let hex = String(0x9E37_79B9_7F4A_7C15 &* UInt64(row + 1) | 1 << 63, radix: 16)
        return [
            ("trace", hex), ("code", String(hex.suffix(8))), ("ip", "10.\(row).7.\(100 + row)"),
            ("user", "u\(1_000_000 + 977 * row)"),
        ]
    }

    private static func lines(_ text: String, in store: LogStore) async throws -> [ResultStream] {
        guard case .log(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        let request = LogQueryRequest(query: query, time: .all, limit: 1000, plain: false)
        let (result, _) = try await EngineHarness.engine().runLog(
            request, over: store.snapshot(tenant: "t"))
        guard case .streams(let streams) = result else { throw UnexpectedCase() }
        return streams
    }

    private static func expectEveryValue(in store: LogStore) async throws {
        for row in [20, 41, rows - 1] {
            for (name, text) in values(of: row) {
                let searches = [
                    ("|= `\(text)`", 3), ("|= `\(text.dropFirst())`", 3),
                    ("| json | \(name)=`\(text)`", 1), ("| logfmt | \(name)=`\(text)`", 1),
                    ("| json | line_format `{{.log}}` | json | \(name)=`\(text)`", 2),
                    ("| span=`\(text)`", name == "trace" ? 3 : 0),
                ]
                for (stages, count) in searches {
                    let found = try await lines("\(all) \(stages)", in: store)
                    #expect(found.reduce(0) { $0 + $1.entries.count } == count, "\(stages)")
                }
            }
        }
        for text in ["count_over_time(\(all)[1m])", "bytes_over_time(\(all)[1m])"] {
            guard case .metric(let query) = try Query(parsing: "sum by (app) (\(text))") else {
                throw UnexpectedCase()
            }
            var outcomes: [MetricOutcome] = []
            for plain in [false, true] {
                let minute = 60 * Timestamp.nanosecondsPerSecond
                let request = MetricQueryRequest(
                    query: query, start: start, end: start + 4 * minute, step: minute, plain: plain)
                outcomes.append(
                    await EngineHarness.answer(request, over: store.snapshot(tenant: "t")))
            }
            #expect(outcomes[0] == outcomes[1], "\(text)")
        }
    }

    @Test(arguments: 4...7 as ClosedRange<UInt32>)
    func `every value is found, also after a merge into today's version`(version: UInt32)
        async throws
    {
        let folder = TemporaryFolder()
        try SystemDisk().makeDirectory(folder.path + "/segments")
        for number in 1...2 {
            try SystemDisk().copy(
                Repository.root + "/Tests/Storage/LogStorageTests/Fixtures/segment-v\(version).seg",
                to: folder.path + "/segments/000000000000000\(number).seg")
        }
        var options = StorageOptions()
        (options.background, options.mergeSegmentsMin, options.diskReserveBytes) = (false, 2, 0)
        let store = try LogStore.open(directory: folder.path, options: options, clock: .system) {
            _ in
        }
        func versions() throws -> [UInt32] {
            try store.state.withLock { $0.segments.index }.map {
                let segment = LiveSegment($0, in: store.catalog.segmentObjects)
                return try store.cache.reader(segment).directory.version
            }
        }
        #expect(try versions() == [version, version])
        try await Self.expectEveryValue(in: store)
        let before = try await Self.lines(Self.all, in: store)
        #expect(before.reduce(0) { $0 + $1.entries.count } == 3 * Self.rows)
        while try store.merger.mergeSome() {}
        #expect(try versions() == [8])
        try await Self.expectEveryValue(in: store)
        #expect(try await Self.lines(Self.all, in: store) == before)
        try store.close()
        withExtendedLifetime(folder) {}
    }
}
