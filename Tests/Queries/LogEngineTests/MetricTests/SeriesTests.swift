import LogEngine
import LogModel
import LogQL
import TestSupport
import Testing

/// Which rows and labels make the series of an aggregation, and what they may take.
struct SeriesTests {
    private static func snapshot(_ lines: [String]) -> MemorySnapshot {
        MemorySnapshot([(["app": "a"], lines.enumerated().map { .init(Int64($0 + 1) * 1_000_000_000, $1) })], rowsPerUnit: 2)
    }

    @Test(
        arguments: [
            "json", "unpack", "logfmt --strict", "line_format \"{{ div 1 0 }}\" |= \"n\"",
            "label_format x=\"{{ div 1 0 }}\"", "logfmt | unwrap n", "logfmt | unwrap duration(n)",
        ])
    func `a line that fails is there all the same`(stages: String) async throws {
        let failing = Self.snapshot(["n=x \"", "n=x \""])
        let query = "absent_over_time({app=\"a\"} | \(stages) [10s])"
        #expect(try await EngineHarness.matrix(query, over: failing, from: 10, to: 30, step: 10) == [#"{app="a"} 20=1 30=1"#], "\(stages)")
        // Who wants failed lines left out says so.
        let strict = "absent_over_time({app=\"a\"} | \(stages) | __error__=\"\" [10s])"
        #expect(
            try await EngineHarness.matrix(strict, over: failing, from: 10, to: 30, step: 10) == [#"{app="a"} 10=1 20=1 30=1"#], "\(stages)"
        )
    }

    @Test func `a metric query ignores a line_format that nothing reads, and labels that only drop names`() async throws {
        let failing = Self.snapshot([#"{"a":"1","b":"#])
        for stages in [#"line_format "{{ div 1 0 }}""#, #"line_format "{{.b}}""#, "drop b", "keep a, b"] {
            let query = #"sum by (a) (count_over_time({app="a"} | json | \#(stages) [10s]))"#
            #expect(try await EngineHarness.matrix(query, over: failing, from: 10, to: 10, step: 10) == [#"{a="1"} 10=1"#], "\(stages)")
        }
    }

    @Test func `label_format sees the formatted line`() async throws {
        let query = #"sum by (l) (count_over_time({app="a"} | line_format "z" | label_format l="{{__line__}}" [10s]))"#
        #expect(try await EngineHarness.matrix(query, over: Self.snapshot(["x"]), from: 10, to: 10, step: 10) == [#"{l="z"} 10=1"#])
    }

    @Test func `the extremes of NaN alone are NaN, and beside numbers it is ignored`() async throws {
        for (lines, expected) in [(["q=NaN", "q=NaN"], "nan"), (["q=NaN", "q=7", "q=NaN"], "7")] {
            for function in ["min", "max"] {
                let found = try await EngineHarness.matrix(
                    "\(function)_over_time(\(Self.q))", over: Self.snapshot(lines), from: 10, to: 10, step: 10)
                #expect(found == [#"{app="a"} 10=\#(expected)"#], "\(function)")
            }
        }
    }

    @Test func `rate_counter extends a distant first sample by half an interval`() async throws {
        let counter = MemorySnapshot([(["app": "a"], [.init(80_000_000_000, "q=90"), .init(100_000_000_000, "q=190")])])
        #expect(
            try await EngineHarness.vector(#"rate_counter({app="a"} | logfmt | unwrap q [100s])"#, over: counter, at: 100) == [
                #"{app="a"} 1.5"#
            ])
    }

    private static let q = #"{app="a"} | logfmt | unwrap q [1m]"#

    @Test(arguments: [
        ("sum by (q) (sum_over_time(\(q)))", [#"{q="1"} 1"#, #"{q="2"} 4"#]),
        ("max by (q, z) (rate(\(q)) * 60)", [#"{q="1", z="a"} 1"#, #"{q="2", z="a"} 2"#, #"{q="2", z="b"} 2"#]),
        ("sum by (q) (topk(2, sum_over_time(\(q))))", [#"{q="2"} 4"#]),
        ("max by (q) (max_over_time(\(q)))", [#"{q="1"} 1"#, #"{q="2"} 2"#]),
        ("count by (q) (avg_over_time(\(q)))", [#"{q="1"} 1"#, #"{q="2"} 2"#]),
        ("avg_over_time(\(q)) by (q)", [#"{q="1"} 1"#, #"{q="2"} 2"#]),
        ("sum by (z) (max_over_time(\(q)) by (q, z))", [#"{z="a"} 3"#, #"{z="b"} 2"#]),
        ("max by (z) (max_over_time(\(q)) by (q, z))", [#"{z="a"} 2"#, #"{z="b"} 2"#]),
        ("min without (z) (min_over_time(\(q)) without (app))", ["{} 1"]),
        // Nobody names it: it is the value, and no label.
        ("sum_over_time(\(q))", [#"{app="a", z="a"} 3"#, #"{app="a", z="b"} 2"#]),
        ("sum without (z) (sum_over_time(\(q)))", [#"{app="a"} 5"#]), ("sum(sum_over_time(\(q)))", ["{} 5"]),
    ])
    func `the unwrapped label belongs to a series where the query groups by it`(query: String, expected: [String]) async throws {
        let snapshot = Self.snapshot(["q=1 z=a", "q=2 z=a", "q=2 z=b"])
        let found = try await EngineHarness.matrix(query, over: snapshot, from: 60, to: 60, step: 60)
        #expect(found == expected.map { $0.replacing("} ", with: "} 60=") }, "\(query)")
    }

    @Test(arguments: [
        (#"sum by (a) (count_over_time({app="a"} | json [1m]))"#, ["{} 3", #"{a="x"} 1"#]),
        (#"sum without (b) (count_over_time({app="a"} | json [1m]))"#, [#"{app="a"} 3"#, #"{a="x", app="a"} 1"#]),
        (#"max by (a) (max_over_time({app="a"} | json | unwrap b [1m]))"#, ["{} 3", #"{a="x"} 4"#]),
        (#"avg_over_time({app="a"} | json | unwrap b [1m]) by (a)"#, ["{} 2", #"{a="x"} 4"#]),
        (#"count(sum by (a) (bytes_over_time({app="a"} | json [1m])))"#, ["{} 2"]),
        // Without a grouping labels are shown as parsers find them.
        (#"count_over_time({app="a"} | json | drop b [1m])"#, [#"{a="", app="a"} 2"#, #"{a="x", app="a"} 1"#, #"{app="a"} 1"#]),
    ])
    func `an empty label and none make one group`(query: String, expected: [String]) async throws {
        let snapshot = Self.snapshot([#"{"a":"","b":1}"#, #"{"b":2}"#, #"{"a":"","b":3}"#, #"{"a":"x","b":4}"#])
        let found = try await EngineHarness.matrix(query, over: snapshot, from: 60, to: 60, step: 60)
        #expect(found.sorted() == expected.map { $0.replacing("} ", with: "} 60=") }.sorted(), "\(query)")
    }

    @Test(arguments: [
        "sum(sum_over_time({app=\"a\"} | logfmt | unwrap v [15m]))", "sum by (app) (rate({app=\"a\"} | logfmt | unwrap v [15m]))",
        "min(min_over_time({app=\"a\"} | logfmt | unwrap v [15m]))", "avg(avg_over_time({app=\"a\"} | logfmt | unwrap v [15m]))",
        "max(count_over_time({app=\"a\"}[15m]))", "count(bytes_rate({app=\"a\"}[15m]))", "sum(count_over_time({app=\"a\"}[15m]) * 2)",
        "sum(label_replace(count_over_time({app=\"a\"}[15m]), \"x\", \"$1\", \"trace\", \"(.).*\"))",
    ])
    func `many short series take little memory`(query: String) async throws {
        // 2000 traces of a line each: on 1441 points they would fill some 26 MB.
        let day: Int64 = 86_400
        let entries = (0..<2000).map {
            MemorySnapshot.Entry(Int64($0) * day / 2000 * 1_000_000_000, "v=\($0 % 7)", ["trace": "\($0)"])
        }
        var limits = QueryLimits()
        limits.memoryBytes = 6 << 20
        let found = try await EngineHarness.matrix(
            query, over: MemorySnapshot([(["app": "a"], entries)], rowsPerUnit: 500), from: 0, to: day, step: 60, limits: limits)
        #expect(found.count == 1 && found[0].split(separator: "=").count > 1400, "\(found.first?.prefix(100) ?? "")")
    }

    @Test(arguments: ["sum", "min", "max"]) func `more samples than are kept one by one come to the same`(name: String) async throws {
        var snapshot = LineSnapshot(labels: Labels([Label("app", "a")]), start: 1)
        let count = 200_000
        var text: [UInt8] = []
        for number in 0..<count { text += Array("v=\(number * 7919 % count)\n".utf8) }
        snapshot.append(lines: text)
        let query = MetricQuery.range(
            RangeAggregation(
                operation: try #require(RangeAggregation.Operation(rawValue: name + "_over_time")),
                log: LogQuery(matchers: [Matcher("app", .equal, "a")], stages: [.logfmt(LogfmtStage())]), unwrap: Unwrap(label: "v"),
                range: 30_000, offset: 0))
        let request = MetricQueryRequest(query: query, start: 0, end: Int64(count), step: 20_000)
        guard case .matrix(let series) = try await EngineHarness.engine().run(QueryPlan(request), over: snapshot).0 else {
            throw UnexpectedCase()
        }
        let expected = stride(from: 0, through: count, by: 20_000).map { end in
            // Line number n has the time n + 1.
            let values = (max(0, end - 30_000)..<end).map { Double($0 * 7919 % count) }
            return name == "sum" ? values.reduce(0, +) : name == "min" ? values.min() ?? 0 : values.max() ?? 0
        }
        #expect(series.first?.values == Array(expected.dropFirst()))
    }
}
