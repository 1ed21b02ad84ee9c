import HTTPTypes
import LogModel
import LogStorage
import LokiAPI
import TestSupport
import Testing

@testable import SigynServer

extension StatsTests {
    private typealias Model = (text: String, value: ([Line]) -> Double?)

    private static func randomMeasure(depth: Int, _ random: inout SeededRandom) -> Model {
        if depth > 0 {
            let left = randomMeasure(depth: depth - 1, &random)
            let right = randomMeasure(depth: 0, &random)
            let operators: [(String, (Double, Double) -> Double)] = [
                ("+", +), ("-", -), ("*", *), ("/", /),
            ]
            let (sign, apply) = operators.randomElement(using: &random)!
            func value(_ lines: [Line]) -> Double? {
                guard let a = left.value(lines), let b = right.value(lines), apply(a, b).isFinite
                else { return nil }
                return apply(a, b)
            }
            return ("(\(left.text)) \(sign) \(right.text)", value)
        }
        let calls = [
            ("count", ""), ("count", ""), ("count", "path"), ("count_distinct", "user"),
            ("sum", "n"), ("p95", "took"),
        ]
        let conditions: [(String, (Line) -> Bool)] = [
            ("", { _ in true }), ("status>=500", { $0.numbers["status"] ?? 0 >= 500 }),
            ("service=shop", { $0.texts["service"] == "shop" }),
            (
                #"NOT (path="/a b" OR status=200)"#,
                { $0.texts["path"] != "/a b" && $0.texts["status"] != "200" }
            ),
        ]
        let (function, field) = calls.randomElement(using: &random)!
        let (condition, holds) = conditions.randomElement(using: &random)!
        let text =
            field.isEmpty
            ? "count(\(condition))"
            : "\(function)(\(field))" + (condition.isEmpty ? "" : " if (\(condition))")
        return (text, { model(function, field, of: $0.filter(holds)) })
    }

    /// The values of a LogQL query at the end of the range, by one label.
    private func samples(_ logQL: JSONValue?, by label: String, _ harness: RouteHarness)
        async throws -> [String: Double]
    {
        let text = try #require(logQL?.string).replacing("$__range", with: "\(Self.seconds)s")
        let time = (Self.start + Self.seconds) * 1_000_000_000 - 1
        let response = await harness.get(
            "/loki/api/v1/query?time=\(time)&query=\(URLEscape.escaped(text))")
        try #require(response.status == 200, "\(text): \(response.text)")
        let all = try JSONValue(parsing: response.text)["data"]?["result"]?.array ?? []
        return all.reduce(into: [:]) {
            $0[$1["metric"]?[label]?.string ?? ""] = Double($1["value"]?[1]?.string ?? "")
        }
    }

    private func table(_ query: String, _ harness: RouteHarness) async throws -> String {
        let rows = try await stats(query, harness)["rows"]?.array ?? []
        let cells = rows.map { ($0["by"]?.array ?? []) + ($0["values"]?.array ?? []) }
        return cells.map { $0.map { $0.string ?? $0.text }.joined(separator: " ") }.joined(
            separator: "; ")
    }

    @Test(arguments: SeededRandom.seeds(2))
    func `expressions, filters, buckets and earlier values equal a model and their LogQL`(
        seed: UInt64
    ) async throws {
        var random = SeededRandom(seed: seed)
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        let lines = (-120..<Self.seconds).map { Line(second: $0, using: &random) }
        await push(lines.enumerated().map { $1.stream(number: $0) }, harness)
        try await harness.services.store.flush()
        for round in 0..<6 {
            let measure = Self.randomMeasure(depth: round % 3, &random)
            let hasBuckets = round % 2 == 1
            func key(_ line: Line) -> String? {
                hasBuckets
                    ? line.numbers["n"].map { "\(Int(($0 / 4).rounded(.down)) * 4)" }
                    : line.texts["user"] ?? ""
            }
            func values(_ group: String, _ seconds: Range<Int>) -> [Double?] {
                let range = seconds.clamped(to: 0..<Self.seconds)
                return [0, 120].flatMap { offset in
                    let members = lines.filter {
                        range.contains($0.second + offset) && key($0) == group
                    }
                    return [measure.value(members), Double(members.count)]
                }
            }
            let query =
                "| stats \(measure.text) as m, count() as all by \(hasBuckets ? "bucket(n, 4)" : "user"), time(7m)"
                + " | filter all >= 26 or count() <= 19 and all > 0 | compare 2m | head 99"
            let expected = Set(lines.compactMap(key)).map { ($0, values($0, 0..<Self.seconds)) }
                .filter { $0.1[1] != 0 && !(20...25).contains($0.1[1] ?? 0) }
            // The second request fills the cache, and the third reads it.
            var result = JSONValue.null
            for plain in ["1", "0", "0", "0"] {
                result = try await stats(query, harness, headers: ["X-Sigyn-Plain": plain])
                #expect(result["groups"]?.integer == Int64(expected.count), "\(query)")
                for (group, totals) in expected {
                    let row = try #require(
                        result["rows"]?.array?.first { $0["by"]?[0]?.string == group },
                        "\(query): \(group)")
                    #expect(areClose(numbers(row["values"]), totals), "\(query): \(row.text)")
                    let point = numbers(row["points"]?[0])
                    let second = Int(point[0] ?? 0) - Self.start
                    #expect(
                        areClose(Array(point[1...]), values(group, second..<second + 420)),
                        "\(query): \(row.text)")
                }
            }
            // LogQL cannot group by the label whose values it counts.
            if hasBuckets || measure.text.contains("distinct") { continue }
            for index in [0, 2] {
                let series = try await samples(
                    result["measures"]?[index]?["series"], by: "user", harness)
                #expect(
                    areClose(expected.map { series[$0.0] ?? 0 }, expected.map { $0.1[index] ?? 0 }),
                    "\(query)")
                #expect(Set(series.keys).isSubset(of: expected.map(\.0)), "\(query)")
            }
        }
    }

    @Test func `columns give the values of plain mode, and a repeated query reads no line`()
        async throws
    {
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        let lines = (0..<3000).map {
            #"{"p":"/\#($0 % 3)","took":"\#($0 % 997)ms","size":"\#($0 % 7)KiB","n":\#($0 % 50 - 9).\#($0 % 10)}"#
        }
        await push(
            lines: lines + [#"{"p":"/0","took":"0","size":"1500","n":"-"}"#, #"{"p":"/0"}"#],
            harness)
        try await harness.services.store.flush()
        let clauses = [
            "count(), p95(took), min(took), avg(size), max(n), dc(n) by p",
            "count(), max(took) by bucket(took)",
            "count() by bucket(size), p", "count() by bucket(n, 0.1) | head 500",
            "avg(took) by time(1m)",
        ]
        for query in clauses.map({ "| stats " + $0 }) {
            let plain = try await stats(query, harness, headers: ["X-Sigyn-Plain": "1"])
            for round in 0..<3 {
                let result = try await stats(query, harness)
                for name in ["rows", "lines", "warnings"] {
                    #expect(result[name] == plain[name], "\(query)")
                }
                #expect((result["cost"]?["lines"]?.integer == 0) == (round == 2), "\(query)")
            }
        }
        #expect(
            try await stats("| stats p95(took) by p", harness)["cost"]?["evaluations"]?.integer
                ?? .max < 100)
        for bucket in ["took", "size", "n, 0.1", "n"] {
            for row in try await stats("| stats count() by bucket(\(bucket))", harness)["rows"]?
                .array?.prefix(6) ?? []
            {
                let terms = try #require(row["bucket"]?["terms"]?.string)
                #expect(
                    try await table(terms + " | stats count()", harness) == row["values"]?[0]?.text,
                    "\(terms)")
            }
        }
    }

    @Test func `a share is a ratio, with the count for an alert's minimum`() async throws {
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        await push(
            lines: ["r=a status=500 took=1s", "r=a status=200 took=3s", "r=b status=200 took=1s"],
            harness)
        let result = try await stats(
            "| stats count(status>=500)/count() as rate, 100 * rate, sum(took) / count(), 1 - rate by r",
            harness)
        #expect(
            result["measures"]?.array?.map { $0["unit"]?.string } == [
                "ratio", "number", "seconds", "ratio",
            ])
        #expect(
            try await samples(result["measures"]?[0]?["series"], by: "r", harness) == [
                "a": 0.5, "b": 0,
            ])
        #expect(
            try await samples(result["measures"]?[0]?["denominator"], by: "r", harness) == [
                "a": 2, "b": 1,
            ])
        #expect(
            try await table(
                "| stats by (r) count() if (status:5xx) / count() as x | where x:>49%", harness)
                == "a 0.5")
        #expect(
            await send("| stats max(took) as x | filter x > 500", harness).text.contains(
                "joins a duration and a number"))
        let warnings: KeyValuePairs = [
            "count(stauts>=500)": #"["no matching line has the field `stauts`"]"#,
            "count(status=404), count(took>9s)": "[]",
            "count(took>500)":
                #"["`took` is a duration, but a condition compares it with a number"]"#,
        ]
        for (measure, expected) in warnings {
            #expect(try await stats("| stats " + measure, harness)["warnings"]?.text == expected)
        }
    }

    @Test func `a group that has only earlier lines is zero, also for an alert`() async throws {
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        await push(
            [
                try JSONValue(
                    parsing:
                        #"{"stream":{"r":"gone"},"values":[["\#(Self.start - 3300)000000000","x"]]}"#
                )
            ], harness)
        let query = "| stats count() / count() offset 1h by r"
        #expect(try await table(query, harness) == "gone 0")
        #expect(
            try await samples(stats(query, harness)["measures"]?[0]?["series"], by: "r", harness)
                == ["gone": 0])
    }

    @Test func `a name is the field that the search has matched`() async throws {
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        let entries = ["host=a n=5 zone=x", "host=b n=7 zone=y"].map {
            #"["\#(Self.start)000000001","\#($0)",{"zone":"eu"}]"#
        }
        let stream =
            #"{"stream":{"service_name":"edge","host":"node","n":"1"},"values":[\#(entries.joined(separator: ","))]}"#
        await push([try JSONValue(parsing: stream)], harness)
        await push(lines: ["host=a"], harness)
        let tables: KeyValuePairs = [
            "host=a | stats count() by host": "a 2", "host=node | stats count() by host": "node 2",
            "n>4 | stats sum(n)": "12",
            "zone=x | stats count() by zone": "x 1",
            #"extract:"n=<host> " | stats count() by host"#: "5 1; 7 1",
        ]
        for (query, expected) in tables {
            #expect(try await table(query, harness) == expected, "\(query)")
        }
        let measure = try await stats("host=a | stats count() by host", harness)["measures"]?[0]
        #expect(try await samples(measure?["series"], by: "host", harness) == ["a": 2])
    }

    @Test func `a value in plain text becomes a field`() async throws {
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        let lines = [
            "db=a LOG:  duration: 2310.5 ms  statement: SELECT ms=1", "duration: 7 ms",
            "duration: unknown", "db=a ready",
        ]
        await push(lines: lines, harness)
        let term = #"extract:"duration: <ms> ms" "#
        let tables: KeyValuePairs = [
            "| stats count(), sum(ms)": "2 2317.5", "ms>100 | stats max(ms) by db": "a 2310.5",
            "| stats count(ms<10)": "1",
            #"extract:"statement: <sql>" | stats max(ms) by sql"#: "SELECT ms=1 2310.5",
        ]
        for (query, expected) in tables {
            #expect(try await table(term + query, harness) == expected, "\(query)")
        }
        #expect(await !send(term + "ms>1 | stats sum(ms)", harness).text.contains("autoparse"))
    }

    @Test func `any clause is answered or rejected`() async throws {
        var random = SeededRandom(seed: 1)
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        await push(lines: ["a=1", "a=1e308", "a=-2h"], harness)
        let pieces =
            [
                "count(", "sum(a)", " by ", "bucket(a", " if ", " as ", "| filter ", "| sort ",
                "| compare ", " or ", "1w", "9e99", "\u{301}",
            ]
            + #" a0,()"'\*/-%>"#.map(String.init)
        for _ in 0..<100 {
            let text = (0..<Int.random(in: 1...6, using: &random)).map { _ in
                pieces.randomElement(using: &random)!
            }.joined()
            let response = await send("| stats count() " + text, harness)
            #expect(
                response.status == 200 || response.text.hasPrefix("parse error: "),
                "\(text): \(response.text)")
        }
    }
}
