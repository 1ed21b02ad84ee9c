import HTTPTypes
import LogModel
import LogStorage
import LokiAPI
import TestSupport
import Testing

@testable import SigynServer

@Suite struct StatsTests {
    static let start = 1_787_000_040
    static let seconds = 600

    /// A line as the model knows it.
    struct Line {
        let second: Int
        var texts: [String: String]
        /// In seconds and bytes.
        var numbers: [String: Double] = [:]

        init(second: Int, using random: inout SeededRandom) {
            self.second = second
            texts = ["service": ["shop", "cart", "auth"][Int.random(in: 0..<3, using: &random)]]
            let amount = Int.random(in: 1...40, using: &random)
            let value = Double(amount)
            let choices: KeyValuePairs<String, [(text: String, number: Double?)]> = [
                "path": [("/", nil), ("/a b", nil), ("/a", nil), ("/Müller", nil)],
                "status": [("200", 200), ("500", 500), ("503", 503)],
                "user": [("u\(amount % 17)", nil)],
                "n": [("\(amount - 5)", value - 5), ("\(amount).25", value + 0.25), ("\(amount)", value), ("many", nil)],
                "took": [("\(amount)ms", value / 1000), ("\(amount).5s", value + 0.5), ("1m\(amount)s", 60 + value), ("0", 0), ("7", nil)],
                "size": [("\(amount)KiB", value * 1024), ("\(amount)kB", value * 1000), ("\(amount)", value)],
            ]
            for (name, values) in choices where Int.random(in: 0..<6, using: &random) > 0 {
                let chosen = values[Int.random(in: values.indices, using: &random)]
                texts[name] = chosen.text
                numbers[name] = chosen.number
            }
        }

        /// In JSON, logfmt or metadata. A stream label `status` is unrelated to the field of other streams.
        func stream(number: Int) -> JSONValue {
            var fields = texts.filter { $0.key != "service" }.sorted { $0.key < $1.key }
            var labels: [(name: String, value: JSONValue)] = [("service_name", .text(texts["service"] ?? ""))]
            if number % 7 == 0, let index = fields.firstIndex(where: { $0.key == "status" }) {
                labels.append(("status", .text(fields.remove(at: index).value)))
            }
            let object = JSONValue.members(fields.map { (name: $0.key, value: JSONValue.text($0.value)) })
            let logfmt = "msg=done " + fields.map { "\($0.key)=\"\($0.value)\"" }.joined(separator: " ")
            let escaped = object.text.replacing("ü", with: "\\u00fc").replacing("/", with: "\\/")
            let content: [[JSONValue]] = [[.text(object.text)], [.text(escaped)], [.text(logfmt)], [.text("done"), object]]
            let time = JSONValue.text("\((StatsTests.start + second) * 1_000_000_000 + number)")
            return .members([("stream", .members(labels)), ("values", .array([.array([time] + content[number % 4])]))])
        }
    }

    static func model(_ function: String, _ field: String, of lines: [Line]) -> Double? {
        let texts = lines.compactMap { $0.texts[field] }
        if function == "count" { return Double(field.isEmpty ? lines.count : texts.count) }
        if function == "count_distinct" { return Double(Set(texts).count) }
        let numbers = lines.compactMap { $0.numbers[field] }.sorted()
        if numbers.isEmpty { return nil }
        if function == "sum" { return numbers.reduce(0, +) }
        if function == "avg" { return numbers.reduce(0, +) / Double(numbers.count) }
        let rank = ["min": 0, "max": 1, "median": 0.5, "p95": 0.95, "p99.9": 0.999][function] ?? .nan
        let position = rank * Double(numbers.count - 1)
        let lower = numbers[Int(position)]
        return lower + (numbers[Int(position.rounded(.up))] - lower) * (position - position.rounded(.down))
    }

    func push(_ streams: [JSONValue], _ harness: RouteHarness) async {
        let body = JSONValue.members([("streams", .array(streams))]).text
        #expect(await harness.send(.post, "/loki/api/v1/push", headers: ["Content-Type": "application/json"], body: body).status == 204)
    }

    func push(lines: [String], _ harness: RouteHarness) async {
        let values = lines.enumerated().map { JSONValue.array([.text("\(Self.start * 1_000_000_000 + $0)"), .text($1)]) }
        await push([.members([("stream", .members([("service_name", .text("shop"))])), ("values", .array(values))])], harness)
    }

    func send(_ query: String, _ harness: RouteHarness, headers: [String: String] = [:]) async -> RouteHarness.Answer {
        let target = "/sigyn/api/v1/stats?alert=true&start=\(Self.start)&end=\(Self.start + Self.seconds)&query=\(URLEscape.escaped(query))"
        return await harness.send(.get, target, headers: headers)
    }

    func stats(_ query: String, _ harness: RouteHarness, headers: [String: String] = [:]) async throws -> JSONValue {
        let response = await send(query, harness, headers: headers)
        try #require(response.status == 200, "\(query): \(response.text)")
        return try JSONValue(parsing: response.text)
    }

    func numbers(_ json: JSONValue?) -> [Double?] { (json?.array ?? []).map { Double($0.text) } }

    func areClose(_ a: [Double?], _ b: [Double?], within share: Double = 1e-9) -> Bool {
        a.elementsEqual(b) { a, b in
            guard let a, let b else { return a == b }
            return abs(a - b) <= share * abs(b) + 1e-9
        }
    }

    @Test func `random queries equal a simple model, optimized and plain`() async throws {
        var random = SeededRandom(seed: 1)
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        let lines = (0..<600).map { Line(second: $0 % Self.seconds, using: &random) }
        let streams = lines.enumerated().map { $1.stream(number: $0) }
        await push(Array(streams[..<450]), harness)
        try await harness.services.store.flush()
        await push(Array(streams[450...]), harness)
        let searches: [(text: String, selects: (Line) -> Bool)] = [
            ("", { _ in true }), ("service=shop", { $0.texts["service"] == "shop" }), ("status>=500", { $0.numbers["status"] ?? 0 >= 500 }),
            (#"{service_name=~"cart|auth"}"#, { $0.texts["service"] != "shop" }),
        ]
        let numeric = ["sum", "avg", "min", "max", "median", "p95", "p99.9"].flatMap { name in ["n", "took", "size"].map { (name, $0) } }
        let counts = [("count", ""), ("count", "path"), ("count_distinct", "user"), ("count_distinct", "n")]
        for round in 0..<16 {
            let search = searches[round % searches.count]
            let some = Array(numeric.shuffled(using: &random).prefix(Int.random(in: 1...3, using: &random)))
            let measures = (some + counts.shuffled(using: &random).prefix(round % 3)).shuffled(using: &random)
            let by = Array(["service", "path", "status", "user"].shuffled(using: &random).prefix(Int.random(in: 0...2, using: &random)))
            let (isOverTime, isDescending) = (Bool.random(using: &random), Bool.random(using: &random))
            let limit = Int.random(in: 1...30, using: &random)
            let names = measures.map { "\($0.0)(\($0.1))" }
            let groups = (by + (isOverTime ? ["time(2m)"] : [])).joined(separator: ", ")
            let query =
                "\(search.text) | stats \(names.joined(separator: ", "))\(groups.isEmpty ? "" : " by " + groups)"
                + " | sort \(names[names.count - 1]) \(isDescending ? "desc" : "asc") | head \(limit)"
            func values(_ lines: [Line]) -> [Double?] { measures.map { Self.model($0.0, $0.1, of: lines) } }
            let expected = Dictionary(grouping: lines.filter(search.selects)) { line in by.map { line.texts[$0] ?? "" } }
                .filter { values($0.value).contains { $0 != nil } }
            let keys = expected.values.compactMap { values($0)[names.count - 1] }.sorted { isDescending ? $0 > $1 : $0 < $1 }
            let order = (keys.map(Optional.some) + Array(repeating: nil, count: expected.count - keys.count)).prefix(limit)
            for plain in ["0", "1"] {
                let result = try await stats(query, harness, headers: ["X-Sigyn-Plain": plain])
                let rows = result["rows"]?.array ?? []
                #expect(result["groups"]?.integer == Int64(expected.count), "\(query)")
                #expect(areClose(rows.map { numbers($0["values"])[names.count - 1] }, Array(order)), "\(query)")
                for row in rows {
                    let group = (row["by"]?.array ?? []).compactMap(\.string)
                    let members = expected[group] ?? []
                    #expect(areClose(numbers(row["values"]), values(members)), "\(query): \(row.text)")
                    let steps = Dictionary(grouping: isOverTime ? members : []) { (Self.start + $0.second) / 120 * 120 }
                    let points = steps.sorted { $0.key < $1.key }.flatMap { [Double($0.key)] + values($0.value) }
                    #expect(areClose((row["points"]?.array ?? []).flatMap(numbers), points), "\(query): \(row.text)")
                }
            }
        }
    }

    @Test func `units are kept, ignored values are reported, and the LogQL of a measure gives its values`() async throws {
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        let lines = ["p=10 took=1s size=1KiB u=a", #"p=10 took="500 ms" size=2 u=b"#, "p=9 took=soon u=b", #"p=9 took=2s m="| stats x""#]
        await push(lines: lines, harness)
        let result = try await stats(
            "| stats avg(took), sum(size), count, count(u), dc(u), dc(p), p50(took), min(took), max(size) by p", harness)
        let measures = result["measures"]?.array ?? []
        #expect(measures.prefix(3).map { $0["unit"]?.string } == ["seconds", "bytes", "number"])
        #expect(result["warnings"] == .array([.text("ignored 1 of 4 values of `took`: expected a duration")]))
        for (index, measure) in measures.enumerated() {
            let logQL = (measure["logql"]?.string ?? "").replacing("$__range", with: "1h")
            let response = await harness.get("/loki/api/v1/query?time=\(Self.start + 1)&query=\(URLEscape.escaped(logQL))")
            try #require(response.status == 200, "\(logQL): \(response.text)")
            let samples = try JSONValue(parsing: response.text)["data"]?["result"]?.array ?? []
            for row in result["rows"]?.array ?? [] {
                let value = samples.first { $0["metric"]?["p"] == row["by"]?[0] }?["value"]?[1]?.string
                #expect(value.flatMap { Double($0) } == numbers(row["values"])[index], "\(logQL)")
            }
        }
        let rows: KeyValuePairs = [
            "stats count() by p | sort p": #"[{"by":["9"],"values":[2]},{"by":["10"],"values":[2]}]"#,
            "| stats count() as n by (u) | sort -n | limit 1": #"[{"by":["b"],"values":[2]}]"#,
            #""| stats x" | stats count(*)"#: #"[{"by":[],"values":[1]}]"#,
            "took<1s | stats sum(took)": #"[{"by":[],"values":[0.5]}]"#,
            "| stats count() by took | sort took | head 1": #"[{"by":["500 ms"],"values":[1]}]"#,
            "absent | stats count(), max(took)": #"[{"by":[],"values":[0,null]}]"#,
        ]
        for (query, expected) in rows { #expect(try await stats(query, harness)["rows"]?.text == expected, "\(query)") }
        let fastest = URLEscape.escaped(#"{service_name="shop"} | logfmt | sort took asc"#)
        let sorted = await harness.get("/loki/api/v1/query_range?limit=1&end=\(Self.start + 1)&query=\(fastest)")
        #expect(sorted.text.contains("500 ms"), "\(sorted.text)")
        #expect(await send("| stats p95(tok) by p", harness).text.contains("no matching line has the field `tok`"))
    }

    @Test func `measures of several fields read the lines once`() async throws {
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        await push(lines: (0..<3000).map { "path=/\($0 % 3) took=\($0 % 997)ms user=u\($0 % 50)" }, harness)
        try await harness.services.store.flush()
        let one = try await stats("| stats p95(took) by path", harness)["cost"]
        let three = try await stats("| stats count(path), p95(took), avg(took), dc(user) by path", harness)["cost"]
        #expect(one?["lines"]?.integer == 3000)
        for name in ["lines", "blocks"] { #expect(three?[name] == one?[name]) }
    }

    @Test(arguments: 1...2) func `fields that share a scan of columns have the values of plain mode`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        let lines = (0..<1200).map { number in
            let amount = Int.random(in: 1...900, using: &random)
            // A value with an escape needs a line of its own.
            let user = seed == 2 && amount % 50 == 0 ? #"u\u0031"# : "u\(amount % 70)"
            let shapes = [
                #"{"p":"/\#(number % 5)","took":"\#(amount).5 ms","n":\#(amount % 31),"user":"\#(user)"}"#,
                "p=/\(number % 2) n=\(amount) size=\(amount % 13)kB took=\(amount)ms", "user=\(user) size=\(amount)",
            ]
            return shapes[number % shapes.count]
        }
        await push(lines: lines, harness)
        try await harness.services.store.flush()
        let measures = ["p95(took)", "sum(n)", "dc(n)", "dc(user)", "max(size)", "dc(service)", "count(p)", "min(absent)"]
        for search in ["", "n>9", "took>300ms", "| label_format took=n", #"extract:"size=<absent>kB""#] {
            let some = measures.shuffled(using: &random).prefix(5).joined(separator: ", ")
            let query = "\(search) | stats count(), \(some) by \(seed == 1 ? "p" : "bucket(n)")"
            let plain = try await stats(query, harness, headers: ["X-Sigyn-Plain": "1"])
            let result = try await stats(query, harness)
            for name in ["rows", "warnings"] { #expect(result[name] == plain[name], "\(query)") }
        }
        let cost = try await stats("| stats p95(took), sum(n), dc(user), max(size) by p", harness)["cost"]
        #expect(try #require(cost?["evaluations"]?.integer) < lines.count / 2)
    }

    @Test func `keys beyond ASCII are told apart`() async throws {
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        await push(lines: [#"{"код":500,"вес":7,"имя":"Иван"}"#, #"{"\u0432\u0435\u0441":2,"имя":"Иван"}"#, "вес=1 имя=Пётр"], harness)
        try await harness.services.store.flush()
        let result = try await stats("| stats sum(вес), count(код) by имя", harness)
        #expect(result["rows"]?.text == #"[{"by":["Иван"],"values":[9,1]},{"by":["Пётр"],"values":[1,0]}]"#, "\(result.text)")
    }

    @Test func `invalid queries say what is expected, and the limits of queries apply`() async throws {
        let harness = try RouteHarness("limits: {reject_old_samples: false, max_query_series: 2, max_query_length: 1h}")
        await push(lines: ["a=1", "a=2", "a=3"], harness)
        let errors: KeyValuePairs<String, String> = [
            String(repeating: #"\""#, count: 4000) + " stats": "ends in",
            "| stats " + String(repeating: "count ", count: 300): "16 columns",
            "a=1": "ends in `| stats`", "| stats p95": "expected `(`", "| stats p101(a)": "count_distinct", "| stats sum()": "a field",
            "| stats count() by": "a field", "| stats count() by a | sort b": "one of the columns a, count()",
            "| stats count() | a>1": "filters go before", "| stats count() | head 0": "above 0", "| stats count, count": "only once",
            "| stats count() by time(0s)": "time(5m)", "| stats count() by time(1ms)": "11000 steps",
            "| stats count() by a | head 3": "max_query_series", #"rate({a="b"}[1m]) | stats count()"#: "expected a log query",
            "| stats count() by a limit 3": "`| head`", "| stats count() > 1": "`| filter count() > 10`",
            "| stats count() by a | filter a=1": "go before", "| stats count() by bucket(a, 0)": "a width",
            "| stats count() | compare 11y": "ten years", "| stats count(a=1 | json)": "go before",
            #"-extract:"a=<b>" | stats count()"#: "cannot be negated",
        ]
        for (query, part) in errors {
            let response = await send(query, harness)
            #expect(response.status == 400 && response.text.contains(part), "\(query): \(response.text)")
        }
        let limited = try await stats("| stats count() by a", harness)
        #expect(limited["rows"]?.array?.count == 2 && limited["groups"]?.integer == 3)
        #expect(await harness.get("/sigyn/api/v1/stats?since=2h&query=stats+count()").text.contains("time range exceeds the limit"))
    }
}
