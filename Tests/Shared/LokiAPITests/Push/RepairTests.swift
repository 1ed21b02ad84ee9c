import LogModel
import TestSupport
import Testing

@testable import LokiAPI

@Suite struct RepairTests {
    private static let now = PushSamples.now
    private static let second = Timestamp.nanosecondsPerSecond
    private let arrivals = ArrivalTimes()
    private let zones = LocalZones()

    private var options: PushDecodeOptions {
        var options = PushDecodeOptions()
        options.repairs = true
        return options
    }

    private func repaired(
        _ rows: [PushSamples.Row], labels: [Label] = [Label("app", "shop")],
        limits: PushLimits = PushLimits(), selected: Set<String> = [],
        at now: Timestamp = PushSamples.now
    ) throws -> (push: DecodedPush, verdict: PushVerdict) {
        var stream = StreamBatch(labels: Labels(labels))
        for row in rows {
            stream.entries.append(time: row.time, line: row.line, metadata: row.metadata)
        }
        var push = DecodedPush()
        push.streams = [stream]
        let context = RepairContext(tenant: "a", arrivals: arrivals) { selected }
        let verdict = try PushValidator(limits).repairAndValidate(&push, now: now, context: context)
        return (push, verdict)
    }

    private func rows(_ push: DecodedPush) -> [PushSamples.Row] {
        push.streams.flatMap(PushSamples.rows)
    }

    @Test(arguments: SeededRandom.seeds(30))
    func `a cut JSON line stays valid, and keeps its other fields`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let parts = ["a", "é", "😀", #"\""#, #"\\"#, #"\n"#, #"\u00e9"#, #"\ud83d\ude00"#]
        let texts = (0..<3).map { _ in
            (0..<Int.random(in: 300...900, using: &random)).map { _ in
                parts[Int.random(in: parts.indices, using: &random)]
            }.joined()
        }
        let line =
            #"{"a":"\#(texts[0])","level":"error","b":["\#(texts[1])","\#(texts[2])"],"status":500}"#
        let bytesMax = Int.random(in: 900...1500, using: &random)
        let cut = LineCut.cut(Array(line.utf8), to: bytesMax)
        #expect(cut.count <= bytesMax && cut.withUnsafeBytes(UTF8Text.isValid), "seed \(seed)")
        let json = try JSONValue(parsing: cut)
        #expect(json["status"]?.integer == 500 && json["level"]?.string == "error", "seed \(seed)")
        #expect(json["a"]?.string?.unicodeScalars.contains("\u{FFFD}") == false, "seed \(seed)")
    }

    @Test func `an overlong line is cut and marked, and keeps its level`() throws {
        let numbers = String(repeating: "1,", count: 150_000)
        let line = #"{"a":[\#(numbers)1],"level":"error","b":[\#(numbers)1]}"#
        let (push, verdict) = try repaired([.init(Self.now, line), .init(Self.now, "short")])
        #expect(verdict.error == nil && push.repairs == [.line: 1])
        #expect(rows(push)[0].line.utf8.count <= 256 << 10 && rows(push)[1].line == "short")
        #expect(
            rows(push)[0].metadata == [
                Label("detected_level", "error"), Label("sigyn_repaired", "line"),
            ])
    }

    @Test func `surplus labels move to metadata, except the identifying and selected ones`() throws
    {
        let surplus = (10..<40).map { Label("a\($0)", "v") }
        let labels =
            surplus + [Label("service", "shop"), Label("env", "prod"), Label("zone", "eu")]
        let sent = [PushSamples.Row(Self.now, "x", [Label("a39", "own")])]
        let push = try repaired(sent, labels: labels, selected: ["zone"]).push
        let kept = Array(surplus[..<12]) + labels.suffix(3) + [Label("service_name", "shop")]
        #expect(push.streams.map(\.labels) == [Labels(kept)])
        let metadata = Labels(rows(push)[0].metadata)
        #expect(metadata["a22"] == "v" && metadata["a39"] == "own" && metadata["a39_2"] == "v")
    }

    @Test func `an overlong label moves, unless a selector depends on it`() throws {
        let long = String(repeating: "é", count: 1500)
        let labels = [Label("app", long), Label("url", long)]
        let push = try repaired([.init(Self.now, "x")], labels: labels).push
        #expect(push.streams[0].labels.pairs.map(\.value.utf8.count) == [2048, 2048])
        #expect(Labels(rows(push)[0].metadata)["url"] == long)
        #expect(
            try repaired([.init(Self.now, "x")], labels: labels, selected: ["url"]).verdict.lines
                == 0)
    }

    @Test func `surplus metadata is folded into one object`() throws {
        let pairs = (100..<300).map { Label("a\($0)", "v") } + [Label("trace_id", "7")]
        let metadata = Labels(rows(try repaired([.init(Self.now, "x", pairs)]).push)[0].metadata)
        let folded = try JSONValue(parsing: metadata["extra_attributes"] ?? "")
        #expect(pairs.allSatisfy { metadata[$0.name] ?? folded[$0.name]?.string == $0.value })
        #expect(metadata["trace_id"] == "7" && metadata["sigyn_repaired"] == "metadata")
    }

    @Test
    func `future lines are dated by arrival, in their order, and a retry gets the same times`()
        throws
    {
        let ahead = Self.now + 1000 * Self.second
        let sent = [(0, "b"), (0, "a"), (0, "a"), (5, "c")].map { PushSamples.Row(ahead + $0, $1) }
        let first = rows(try repaired(sent).push)
        #expect(first.map(\.time) == (0..<4).map { Self.now + $0 })
        #expect(Labels(first[3].metadata)["sigyn_original_timestamp"] == "\(ahead + 5)")
        let later = Self.now + 30 * Self.second
        let retry = rows(try repaired([sent[3], .init(ahead + 6, "c")], at: later).push)
        #expect(retry[0] == first[3] && retry[1].time == later)
    }

    @Test func `lines without a time are all kept, and a time in another unit is converted`() throws
    {
        let sent: [PushSamples.Row] = [.init(0, "x"), .init(Self.now / 1_000_000 - 5, "y")]
        for attempt: Int64 in 0..<2 {
            #expect(
                rows(try repaired(sent).push).map(\.time) == [
                    Self.now + attempt, Self.now - 5_000_000,
                ])
        }
    }

    @Test func `a limit that is set to its default rejects`() throws {
        var limits = PushLimits()
        limits.maxLineSize = PushLimits().maxLineSize
        limits.creationGracePeriod = PushLimits().creationGracePeriod
        limits.rejectOldSamples = true
        let sent: [PushSamples.Row] = [
            .init(Self.now, String(repeating: "x", count: 300_000)), .init(.max, "x"),
            .init(1, "x"),
        ]
        #expect(try repaired(sent, limits: limits).verdict.refusedLines == 3)
        #expect(try repaired(sent).verdict.lines == 3)
    }

    @Test func `names and types are corrected, and an invalid stream is rejected alone`() throws {
        let time = Self.now
        let body = """
            {"streams":[
            {"stream":{"a.b":"1","a_b":"2","1x":"3"},"values":[["\(time)","x",{"k.v":"1","k_v":"2"}]]},
            {"stream":7,"values":[]},
            {"labels":"{a","entries":[{"line":"lost"}]},
            {"labels":"{a-b=\\"1\\", c=\\"2\\", c=\\"3\\"}","values":[[\(time),{"a":1},{"n":{"m":1}}]]}]}
            """
        let push = try PushRequest.decode(
            body: Array(body.utf8), contentType: "application/json", contentEncoding: nil,
            options: options)
        #expect(
            push.streams.map { "\($0.labels)" } == [
                #"{a_b="2", a_b_2="1", key_1x="3"}"#, #"{a_b="1", c="3", c_2="2"}"#,
            ])
        let collided = [Label("k_v", "2"), Label("k_v_2", "1")]
        #expect(
            rows(push) == [
                .init(time, "x", collided + [Label("sigyn_repaired", "label_name,metadata_name")]),
                .init(
                    time, #"{"a":1}"#,
                    [Label("n", #"{"m":1}"#), Label("sigyn_repaired", "format,label_name")]),
            ])
        #expect(push.refusals.count == 2 && push.refusalReason == .invalidStream)
    }

    /// Pushes lines that were written so many seconds before `now`, and returns their stored ages.
    private func ages(_ ages: [Int64], minutesEast: Int64, delay: Int64 = 0) throws -> [Int64] {
        let lines = ages.map { age in
            let local = RFC3339.text(Self.now + (minutesEast * 60 - age) * Self.second).dropLast()
            return #"{"time":"\#(local)"}"#
        }
        let arrival = Self.now + delay * Self.second
        let request = try LineRequest(
            query: "app=a", contentEncoding: nil, limits: PushLimits(), options: options,
            now: arrival)
        var push = try Array(lines.joined(separator: "\n").utf8).withUnsafeBytes {
            try request.decodeLines(body: $0, contentType: nil)
        }
        zones.apply(to: &push, tenant: "a", limits: PushLimits(), now: arrival)
        return rows(push).map { (Self.now - $0.time) / Self.second }
    }

    @Test(arguments: [0, 60, 330, 345, 840, -210, -300, -720] as [Int64])
    func `a local time is fitted to its arrival, and the zone holds for late pushes`(minutes: Int64)
        throws
    {
        for delay: Int64 in [0, 1000, 3600] {
            #expect(
                try ages([7200, 3600, 2], minutesEast: minutes, delay: delay) == [7200, 3600, 2])
        }
    }

    @Test func `a clock change replaces the zone, and an old time in UTC stays`() throws {
        #expect(try ages([4500], minutesEast: 0) == [4500])
        for minutes: Int64 in [120, 60, 120] { #expect(try ages([2], minutesEast: minutes) == [2]) }
    }
}
