import LogAnalysis
import LogEngine
import LogModel
import LogQL
import TestSupport
import Testing

/// Comparisons of logs whose lines are not independent, and the order of their findings.
struct ChangeNoiseTests {
    private struct Line {
        var seconds: Double
        var text: String
        var service = "shop"
        var level = "info"
    }

    /// The compared range; the baseline is all before it.
    private static let start = 800.0
    private static let end = 900.0

    private static func nanoseconds(_ seconds: Double) -> Timestamp { Timestamp(seconds * 1e9) }

    private static let window = TimeRange(start: nanoseconds(start), end: nanoseconds(end))

    private func snapshot(_ lines: [Line]) -> MemorySnapshot {
        let streams = Dictionary(grouping: lines.sorted { $0.seconds < $1.seconds }, by: \.service).sorted { $0.key < $1.key }
        return MemorySnapshot(
            streams.map { service, lines in
                let entries = lines.map { MemorySnapshot.Entry(Self.nanoseconds($0.seconds), $0.text, ["detected_level": $0.level]) }
                return (["env": "test", "service": service], entries)
            }, rowsPerUnit: 500)
    }

    private func compare(_ lines: [Line]) async throws -> LineChanges {
        let query = LogQuery(matchers: [Matcher("env", .equal, "test")])
        let request = ChangeRequest(
            lines: .init(query: query, time: Self.window),
            base: .init(query: query, time: TimeRange(start: 0, end: Self.nanoseconds(Self.start))))
        return try await EngineHarness.engine().findChanges(request, over: snapshot(lines)).0
    }

    private func steady(from first: Double = 0, _ text: (_ isCompared: Bool) -> String = { _ in "request done" }) -> [Line] {
        stride(from: first, to: Self.end, by: 0.5).map { Line(seconds: $0, text: text($0 >= Self.start)) }
    }

    private func errors(_ text: String, in service: String, from: Double, to: Double = end, every: Double = 5) -> [Line] {
        stride(from: from, to: to, by: every).map { Line(seconds: $0, text: text, service: service, level: "error") }
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>) func `requests with many lines and random IDs are no change`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        var lines: [Line] = []
        for seconds in stride(from: 0, to: Self.end, by: 2) {
            let text = "msg=reserved order=\(Int.random(in: 1_000_000...9_999_999, using: &random)) shelf=s\(random.next() % 30)"
            let items = random.oneIn(25) ? Int.random(in: 20...90, using: &random) : 2
            lines += (0..<items).map { Line(seconds: seconds + Double($0) / 100, text: text) }
        }
        #expect(try await compare(lines).changes == [])
    }

    @Test(arguments: [true, false]) func `a heavy customer is no change if most slices have one`(isUsual: Bool) async throws {
        var number = 0
        var lines = steady { _ in
            number += 1
            return "msg=sold customer=c\(number % 20)"
        }
        for step in 0..<900 where isUsual || Double(step) >= Self.start {
            lines.append(Line(seconds: Double(step) + 0.25, text: "msg=sold customer=c\(step / 100)"))
        }
        #expect(try await compare(lines).changes.map(\.value) == (isUsual ? [] : ["c8"]))
    }

    @Test func `a new error precedes values that are not on its lines, and names its service`() async throws {
        let lines = steady { "msg=sold city=\($0 ? "Oslo" : "Rome")" } + errors("lookup failed", in: "contacts", from: 850, every: 10)
        let found = try await compare(lines).changes
        #expect(found.first?.value == "lookup failed" && found.first?.service == Label("service", "contacts"), "\(found)")
        #expect(found.contains { $0.value == "Oslo" })
    }

    @Test func `an error that is usual in one service is new in another`() async throws {
        let lines = steady() + errors("lookup failed", in: "mail", from: 0, every: 2) + errors("lookup failed", in: "bank", from: 820)
        let found = try await compare(lines).changes.filter { $0.kind == .pattern }
        #expect(found.map { "\($0.change) \($0.service?.value ?? "")" } == ["new bank"])
    }

    @Test func `the earliest of a cascade of errors is first, and a stack trace is merged into its error`() async throws {
        var lines = steady() + errors("quorum was lost", in: "store", from: 810)
        lines += errors("upstream is unavailable", in: "gateway", from: 810.02, every: 2.5)
        for frame in ["\tat Store.write(Store.java:12)", "\t... 31 common frames omitted"] {
            lines += stride(from: 810.001, to: Self.end, by: 5).map { Line(seconds: $0, text: frame, service: "store", level: "unknown") }
        }
        let found = try await compare(lines).changes.filter { $0.kind == .pattern }
        #expect(found.map { "\($0.value) \($0.relatedPatterns)" } == ["quorum was lost 2", "upstream is unavailable 0"])
    }

    @Test func `an exception without a level is an error`() async throws {
        let crashes = [820.0, 850, 880].map { Line(seconds: $0, text: "java.lang.IllegalStateException: closed", level: "unknown") }
        #expect(try await compare(steady() + crashes).changes.map(\.count) == [3])
    }

    @Test func `among many rare errors, a new one needs more events`() async throws {
        let rare = (1...12).map { Line(seconds: Double($0) * 60, text: "failed" + String(repeating: " again", count: $0), level: "error") }
        #expect(try await compare(steady() + rare + errors("disk is full", in: "shop", from: 810, to: 820)).changes == [])
        #expect(try await compare(steady() + rare + errors("disk is full", in: "shop", from: 810, to: 840)).changes.first?.count == 6)
    }

    @Test(arguments: [true, false]) func `one retried failure is no change where rare errors are usual`(isUsual: Bool) async throws {
        let rare = isUsual ? errors("lease was lost", in: "shop", from: 300, to: 301) : []
        let found = try await compare(steady() + rare + errors("disk is full", in: "shop", from: 810, to: 820, every: 2)).changes
        #expect(found.isEmpty == isUsual, "\(found)")
    }

    @Test func `a job that fails on every run is no change until it fails for longer`() async throws {
        let earlier = [210.0, 510].flatMap { errors("export failed", in: "cron", from: $0, to: $0 + 25, every: 1.5) }
        #expect(try await compare(steady() + earlier + errors("export failed", in: "cron", from: 810, to: 835, every: 1.5)).changes == [])
        #expect(try await compare(steady() + earlier + errors("export failed", in: "cron", from: 810, every: 1.5)).changes != [])
    }

    @Test(arguments: ["error", "warn"]) func `the stages of a pattern select the lines that were counted`(level: String) async throws {
        var lines = steady() + errors("job 7 failed", in: "mail", from: 0, every: 2) + errors("job 7 failed", in: "bank", from: 820)
        lines += errors("job 8 of batch nightly failed", in: "bank", from: 0, every: 2)
        lines += stride(from: 0, to: Self.end, by: 2).map { Line(seconds: $0 + 0.1, text: "job 9 failed", service: "bank", level: "debug") }
        for index in lines.indices where lines[index].level == "error" { lines[index].level = level }
        let found = try #require(try await compare(lines).changes.first { $0.kind == .pattern })
        let query = try LogQuery(parsingFilter: #"{env="test"} "# + found.stages.joined(separator: " "))
        let request = LogQueryRequest(query: query, time: Self.window, limit: 1000)
        guard case .streams(let streams) = try await EngineHarness.engine().runLog(request, over: snapshot(lines)).0 else {
            throw UnexpectedCase()
        }
        #expect(streams.flatMap(\.entries).count == found.count, "\(found)")
        #expect(found.stages.contains { $0.hasPrefix(level == "error" ? "| error_variant" : "| headline not") }, "\(found)")
    }

    @Test func `an earlier incident does not hide the same one`() async throws {
        let lines = steady() + errors("disk is full", in: "db", from: 350, to: 450) + errors("disk is full", in: "db", from: 800)
        #expect(try await compare(lines).changes.first.map { "\($0.value) \($0.expected)" } == "disk is full 0")
    }

    @Test(arguments: [
        ("saved Order(id=1, state=STATE, paid=true)", false), ("saved {id=1, state=STATE}", false), ("saved state=STATE, id=1", false),
        ("saved {id=1, state=STATE }", true),
        ("[main] saved (twice) state=STATE", true), ("\u{1B}[32mINFO\u{1B}[0m note=\"a (b\" state=STATE", true),
    ])
    func `the members of a printed object are no fields`(form: String, isField: Bool) async throws {
        let found = try await compare(steady { form.replacing("STATE", with: $0 ? "lost" : "open") }).changes
        #expect(found.contains { $0.kind == .field } == isField, "\(found)")
    }

    @Test(arguments: [("order", false), ("accountId", false), ("took_ns", true)])
    func `large whole numbers shift only if their name is that of a measurement`(name: String, shifts: Bool) async throws {
        var random = SeededRandom(seed: 1)
        let found = try await compare(steady { "msg=done \(name)=\(Int.random(in: 1_000_000...2_000_000, using: &random) * ($0 ? 4 : 1))" })
        #expect(found.changes.map(\.change) == (shifts ? [.shift] : []))
    }

    @Test func `the baseline begins with its logs, and spikes are found without one`() async throws {
        #expect(try await compare(steady(from: 500)).baseTime == TimeRange(start: Self.nanoseconds(500), end: Self.nanoseconds(Self.start)))
        let found = try await compare(steady(from: Self.start) + errors("disk is full", in: "db", from: 840, to: 850, every: 0.25))
        let time = TimeRange(start: Self.nanoseconds(840), end: Self.nanoseconds(850))
        #expect(found.baseTime == nil && found.spikes == [LineSpike(kind: .errors, time: time, count: 40, expected: 0)])
        #expect(try await compare(steady() + errors("disk is full", in: "db", from: 0, every: 3)).spikes == [])
    }

    @Test(arguments: [("unknown", "KeyError: 7"), ("severe", "disk is full")])
    func `a spike of errors has the lines of the stage errors`(level: String, text: String) async throws {
        let burst = stride(from: 840, to: 850, by: 0.25).map { Line(seconds: $0, text: text, level: level) }
        let spikes = try await compare(steady(from: Self.start) + burst).spikes
        #expect(spikes.map { "\($0.kind) \($0.count)" } == ["errors 40"])
    }

    @Test(arguments: [(810.3, 900), (845.7, 900), (870.2, 900), (815.5, 880)] as [(Double, Double)], ["error", "warn"])
    func `a step is found and dated without a baseline`(time: (start: Double, end: Double), level: String) async throws {
        var random = SeededRandom(seed: 1)
        func failures(_ count: Int, in range: Range<Double>) -> [Line] {
            (0..<count).map { _ in Line(seconds: .random(in: range, using: &random), text: "no route", level: level) }
        }
        let lines = steady(from: Self.start) + failures(50, in: Self.start..<Self.end) + failures(500, in: time.start..<time.end)
        let spikes = try await compare(lines).spikes
        let step = try #require(spikes.first)
        #expect(spikes.count == 1 && step.isLasting == (time.end == Self.end) && step.kind == (level == "warn" ? .warnings : .errors))
        #expect(abs(step.time.start - Self.nanoseconds(time.start)) < Self.nanoseconds(1), "\(spikes)")
    }

    @Test func `lines that stop are a step`() async throws {
        let spikes = try await compare(steady(from: Self.start).filter { $0.seconds <= 840 }).spikes
        #expect(spikes.map { "\($0.time.start / 1_000_000_000) \($0.isLasting) \($0.expected > 100)" } == ["840 true true"])
    }

    @Test func `a finding has its start and the lines of an earlier incident`() async throws {
        let lines = steady() + errors("disk is full", in: "db", from: 310, to: 390) + errors("disk is full", in: "db", from: 860, every: 1)
        let found = try #require(try await compare(lines).changes.first)
        #expect(found.start == Self.nanoseconds(860) && found.earlierCount + found.expected * 8 >= 10, "\(found)")
    }

    @Test(arguments: [true, false]) func `a marginal finding is listed only beside a clear one`(isIncident: Bool) async throws {
        let hiccup = errors("lease was lost", in: "shop", from: 820, to: 820.3, every: 0.1)
        let found = try await compare(steady() + hiccup + (isIncident ? errors("disk is full", in: "db", from: 840) : [])).changes
        #expect(found.filter { $0.kind == .pattern }.map(\.value) == (isIncident ? ["disk is full", "lease was lost"] : []))
    }

    @Test func `a few errors before a high spike are not its start`() async throws {
        let usual = errors("disk is full", in: "db", from: Self.start, every: 1)
        let chance = errors("disk is full", in: "db", from: 847.1, to: 847.9, every: 0.125)
        let spike = errors("disk is full", in: "db", from: 850, to: 858, every: 0.03125)
        #expect(try await compare(usual + chance + spike).spikes.map(\.time.start) == [Self.nanoseconds(850)])
    }

    @Test func `two high spikes stay apart`() async throws {
        let bursts = [810.0, 880].flatMap { errors("disk is full", in: "db", from: $0, to: $0 + 5, every: 0.0625) }
        let spikes = try await compare(steady(from: Self.start) + bursts).spikes
        #expect(spikes.map { "\($0.kind) \($0.count)" } == ["errors 80", "errors 80"])
    }
}
