import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogScan
import TestSupport
import Testing

@testable import LogColumns
@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage

/// Searches for one value, which prune segments and blocks, against plain mode.
struct PrunedSegmentsTests {
    private static let start: Timestamp = 1_700_000_000_000_000_000
    private static let queries = [
        "| json | id=`@`", "| logfmt | id=`@`", "| json | logfmt | id=`@`", "| json | a_id=`@`", "| json id=`a.id` | id=`@`",
        "| unpack | id=`@`", "| id=`@`", "| json | id_extracted=`@`", "| json | id!=`@` | n=`3`", "| json | id=`@` or n=`3`",
        "| pattern `<_>=<id> <_>` | id=`@`", "| json | line_format `{{.log}}` | json | id=`@`", "| decolorize | logfmt | id=`@`",
        "| json | label_format id=other | id=`@`", "|= `@`", "|~ `(?i)@`", "|= `@` or `nowhere`",
        "| search `@`", "| search `(?i)@`", "| autoparse | search id=`@`", "| autoparse | a_id=`@`",
    ]

    private static func value(_ kind: Int, _ random: inout SeededRandom) -> String {
        let hex = (0..<2).map { _ in String(random.next() | 1 << 63, radix: 16) }
        let octets = (0..<4).map { _ in "\(Int.random(in: 0...255, using: &random))" }
        let short = ["u\(1_000_000 + random.next() % 9_000_000)", "order-\(random.next() % 99_999)", "worker\(octets[0])"]
        let uuid = "\(hex[0].prefix(8))-\(hex[0].suffix(4))-4000-\(hex[1].prefix(4))-\(hex[1].suffix(12))"
        let runs = [uuid, "req-" + uuid.uppercased(), "01JZ" + String(random.next(), radix: 36), "\(48_000_000 + random.next() % 999_999)"]
        if kind >= 8 { return runs[kind - 8] }
        return ([hex.joined(), hex[0], octets.joined(separator: "."), "\(random.next() >> 8)", "u-\(hex[1].prefix(12))"] + short)[kind]
    }

    /// The ways in which a line can have a value under the name `id`, or only seem to.
    private static func lines(_ value: String, other: String) -> [String] {
        let escaped = "\\u00\(String(Array(value.utf8)[0], radix: 16))\(value.dropFirst())"
        let colored = "\(value.prefix(4))\u{1B}[0m\(value.dropFirst(4))"
        return [
            #"{"id":"\#(escaped)","n":1}"#, #"{"\u0069d":"\#(value)"}"#, #"{"id":"\#(other)","id":"\#(value)"}"#,
            #"{"id":null,"id":"\#(value)"}"#, #"{"a":{"id":"\#(escaped)"}}"#, #"{"a":{"id":"\#(value)"}}"#, #"{"a.id":"\#(value)"}"#,
            #"{"id":\#(value)}"#, #"{"id":\#(value)abc,"n":2}"#, #"{"id":"\#(value)","n":"#, #"{"other":"\#(value)"}"#,
            #"{"id":"\#(value)","_entry":"x"}"#, #"{"log":"{\"id\":\"\#(value)\"}"}"#, #"{"log":"{\"id\":\"\\#(escaped)\"}"}"#,
            #"{"log":"{\"id\":\u0022\#(value)\u0022}"}"#, #"id="\#(escaped)" n=1"#, "id=\(value) n=1", "id=\(colored) n=1",
            #"{"id":"0\#(value)0"}"#,
        ]
    }

    /// A stream of ordinary lines, among which a few may have the value in some way.
    private static func stream(_ name: Int, planting wanted: String?, kind: Int, _ random: inout SeededRandom) -> StreamBatch {
        var (labels, entries) = ([Label("app", "\(name)")], EntryColumns())
        let (way, isJSON, hasMetadata) = (Int.random(in: 0..<26, using: &random), !random.oneIn(3), random.oneIn(4))
        if let wanted, way == 19 { labels.append(Label("id", wanted)) }
        if let wanted, way == 20 { labels.append(Label("log", #"{"id":"\#(wanted)"}"#)) }
        for row in 0..<40 {
            let other = value(kind, &random)
            var line = isJSON ? #"{"id":"\#(other)","n":\#(row)}"# : "id=\(other) n=\(row)"
            var metadata = hasMetadata ? [Label("pod", "p\(row)")] : []
            // With eight rows or more they have a template.
            if let wanted, row < (name.isMultiple(of: 2) ? 1 : 10) {
                switch way {
                case 0..<19: line = lines(wanted, other: other)[way]
                case 21: metadata = [Label("id", wanted)]
                case 22: metadata = [Label("log", #"{"id":"\#(wanted)"}"#)]
                case 23...: line = isJSON ? #"{"id":"\#(wanted)","n":\#(row)}"# : "id=\(wanted) n=\(row)"
                default: break
                }
            } else if way == 21 && hasMetadata {
                metadata = [Label("id", other)]
            }
            entries.append(time: start + Int64(row), line: line, metadata: metadata)
        }
        return StreamBatch(labels: Labels(labels), entries: entries)
    }

    private static func search(_ text: String, in store: LogStore, plain: Bool, isPartial: Bool = false) async throws
        -> ([ResultStream], QueryStatistics)
    {
        guard case .log(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        let request = LogQueryRequest(query: query, time: .all, limit: 100_000, plain: plain)
        var snapshot: any LogSnapshot = store.snapshot(tenant: "t")
        if isPartial {
            let deleted = try Tombstone(LogQuery(parsingFilter: "{app=~`5|7|9`} |= `n`"), time: TimeRange(start: start, end: start + 5))
            let hidden = Labels([Label("app", "6")])
            let visible = store.snapshot(tenant: "t").restricted(since: .min, cacheVariant: [1]) { $0 != hidden }
            snapshot = TombstonedSnapshot(visible, without: [deleted])
        }
        let (result, statistics) = try await EngineHarness.engine().runLog(request, over: snapshot)
        guard case .streams(let streams) = result else { throw UnexpectedCase() }
        return (streams, statistics)
    }

    private static func open(_ folder: TemporaryFolder) throws -> LogStore {
        var options = StorageOptions()
        (options.segments.blockEncoding, options.segments.blockRowsMax, options.diskReserveBytes) = (.columns, 40, 0)
        (options.background, options.mergeSegmentsMin) = (false, 2)
        return try LogStore.open(directory: folder.path + "/data", options: options, clock: .system) { _ in }
    }

    private static func flush(_ batches: [StreamBatch], to store: LogStore) async throws {
        try await store.append(batches, tenant: "t")
        try store.repair.ensureStarted()
        await withCheckedContinuation { done in store.committer.seal { done.resume() } }
        _ = try store.flusher.flushOldest()
    }

    @Test(arguments: SeededRandom.rounds(24)) func `a search for a value finds what plain mode does`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let (folder, kind) = (TemporaryFolder(), Int(seed % 12))
        let (store, wanted) = (try Self.open(folder), Self.value(kind, &random))
        for segment in 0..<6 {
            let batches = (0..<2).map { Self.stream(2 * segment + $0, planting: random.oneIn(4) ? nil : wanted, kind: kind, &random) }
            try await Self.flush(batches, to: store)
            // The same entries again, as after a retry.
            if segment > 0 && random.oneIn(4) { try await Self.flush(batches, to: store) }
        }
        if random.oneIn(3) { try store.mergeNow() }
        for query in Self.queries {
            let text = #"{app=~".+"} "# + query.split(separator: "@", omittingEmptySubsequences: false).joined(separator: wanted)
            let isPartial = random.oneIn(3)
            let expected = try await Self.search(text, in: store, plain: true, isPartial: isPartial)
            let found = try await Self.search(text, in: store, plain: false, isPartial: isPartial)
            #expect(found.0 == expected.0, "seed \(seed), \(text)")
        }
        try store.close()
        withExtendedLifetime(folder) {}
    }

    /// Too many long runs for pieces of them, and one line more.
    private static func longRuns(_ name: Int, with line: String, _ random: inout SeededRandom) -> StreamBatch {
        var entries = EntryColumns()
        for row in 0..<40 {
            let usual = "id=\(value(3, &random)) trace=\(value(0, &random))"
            entries.append(time: start + Int64(row), line: row == name % 8 ? line : usual)
        }
        return StreamBatch(labels: Labels([Label("app", "\(name)")]), entries: entries)
    }

    @Test(arguments: SeededRandom.rounds(8)) func `a short parsed value is found among longer runs`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try Self.open(folder)
        let extra = Int(seed / 2 % 4)
        let wanted =
            seed.isMultiple(of: 2) ? "\(Self.value(3, &random).prefix(8 + extra))" : "a\(Self.value(1, &random).prefix(11 + extra))"
        let plain = ["held, id=\(wanted).", "(id=\(wanted))", "id=\(wanted)"]
        let longer = [#"id=1\#(wanted) m="\"""#, #"id=\#(wanted)1 m="\"""#]
        let escaped = ["id=\u{1B}[1A\(wanted)", #"{"log":"id=\u0027\#(wanted)\u0027"}"#, #"{"log":"id\u003d\#(wanted)"}"#]
        let lines = longer + plain + escaped + Self.lines(wanted, other: "1")
        let batches = lines.enumerated().map { Self.longRuns($0.offset, with: $0.element, &random) }
        try await Self.flush(batches, to: store)
        try await Self.flush(Array(batches[4..<8]), to: store)
        for query in Self.queries {
            let text = #"{app=~".+"} "# + query.replacing("@", with: wanted)
            let isPartial = random.oneIn(3)
            let expected = try await Self.search(text, in: store, plain: true, isPartial: isPartial)
            let found = try await Self.search(text, in: store, plain: false, isPartial: isPartial)
            #expect(found.0 == expected.0, "seed \(seed), \(text)")
        }
        for stages in ["autoparse | search", "logfmt |"] {
            let (_, statistics) = try await Self.search("{app=~`0|1`} | \(stages) id=`\(wanted)`", in: store, plain: false)
            // The ID index names one block in 1,536 by chance.
            #expect(statistics.blocksRead < 2, "seed \(seed), \(stages)")
        }
        try store.close()
        withExtendedLifetime(folder) {}
    }

    @Test(arguments: [0, 1, 2, 5, 8, 9]) func `a filter on a parsed ID or address reads only its block`(kind: Int) async throws {
        var random = SeededRandom(seed: 1)
        let folder = TemporaryFolder()
        let store = try Self.open(folder)
        let values = (0..<400).map { _ in Self.value(kind, &random) }
        for segment in 0..<5 {
            var entries = EntryColumns()
            for row in 80 * segment..<80 * (segment + 1) {
                let line = #"{"id":"\#(values[row])","trace":"\#(Self.value(0, &random))"}"#
                entries.append(time: Self.start + Int64(row), line: line, metadata: [Label("level", "info")])
            }
            let batch = StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)
            try await Self.flush([batch], to: store)
        }
        let (streams, statistics) = try await Self.search("{app=`a`} | json | id=`\(values[300])`", in: store, plain: false)
        #expect(streams.count == 1 && statistics.linesProcessed == 400)
        #expect(statistics.blocksRead == 1)
        for filter in ["|=", "| search"] where kind >= 5 {
            let (streams, statistics) = try await Self.search("{app=`a`} \(filter) `\(values[300])`", in: store, plain: false)
            #expect(streams.count == 1 && statistics.blocksRead == 1, "\(filter)")
        }
        try store.close()
        withExtendedLifetime(folder) {}
    }
}
