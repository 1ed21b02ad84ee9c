import FuzzTargets
import LineReading
import LogModel
import LogParsing
import TestSupport
import Testing

@Suite struct PushJoinerTests {
    private static let java = [
        "2026-08-20 10:00:05.120 ERROR 1 --- [exec-1] shop.Web : cannot pay",
        "java.lang.IllegalStateException: no price", "\tat shop.Cart.total(Cart.java:12)",
        "\tat shop.Web.pay(Web.java:40)", "Caused by: java.io.IOException: closed",
        "\tat shop.Store.read(Store.java:7)", "\t... 2 more",
    ]
    private static let python = [
        "2026-08-20 10:00:05,120 ERROR shop.views checkout failed",
        "Traceback (most recent call last):", #"  File "/app/views.py", line 31, in checkout"#,
        "    total = price(cart)", #"  File "/app/cart.py", line 9, in price"#,
        "    return cart['coupon']", "KeyError: 'coupon'",
    ]
    private static let traces = [
        java, python,
        [
            "TypeError: x is not a function", "    at pay (/app/cart.js:12:5)",
            "    at /app/web.js:3:1",
        ],
        ["panic: no price", "", "goroutine 1 [running]:", "main.pay()", "\t/app/pay.go:5 +0x1d"],
        ["fail: Shop.Cart[0]", "      cannot pay"],
        [
            "/app/cart.rb:4:in `pay': undefined method `prce' (NoMethodError)",
            "Did you mean?  price", "\tfrom /app/web.rb:1:in `run'",
        ],
        [
            "10:00:00,120 ERROR [stderr] (task-1) java.io.IOException: closed",
            "10:00:00,121 ERROR [stderr] (task-1) \tat shop.Cart.total(Cart.java:12)",
            "10:00:00,121 ERROR [stderr] (task-1) Caused by: java.net.SocketException: reset",
            "10:00:00,122 ERROR [stderr] (task-1) \tat shop.Store.read(Store.java:7)",
        ],
        python.map { "Aug 20 10:00:05 ip-10-0-1-5 web[311]: " + $0 },
        python.map { "web-7d4b9 app " + $0 },
        [
            "PG::ConnectionBad (could not connect to server: refused", "\tIs the server running?",
            "):", "  ", "pg (1.5.0) lib/pg.rb:56:in `new'",
        ],
        [
            "2026-08-20 10:00:05.120  WARN 1 --- [main] Loader : Stack trace of thread:",
            " java.base/java.lang.Thread.run(Thread.java:833)",
        ],
        [
            "[2026-08-20 10:00:05,120: ERROR/Worker-1] cannot insert", "Key exists", "",
            "(Background on this error)",
        ],
        [
            "2026-08-20 10:00:05.120  INFO 1 --- [main] ReportLogger : ", "",
            "Error starting ApplicationContext.",
        ],
        [
            "[debug] ** (Phoenix.Router.NoRouteError) no route",
            "    (shop 0.1.0) lib/router.ex:541: Router.call/2",
        ],
        [
            "PHP Fatal error:  no price in /app/cart.php on line 9", "PHP Stack trace:",
            "PHP   1. {main}() /app/index.php:0",
            "PHP   2. pay() /app/index.php:3",
        ].map { "[20-Aug-2026 10:00:05 UTC] " + $0 },
    ]
    private static let ordinary = [
        "2026-08-20 10:00:06.000  INFO 1 --- [exec-2] shop.Web : order placed",
        #"192.0.2.7 - - [20/Aug/2026:10:00:06 +0000] "GET /cart HTTP/1.1" 200 12"#,
        #"{"level":"error","msg":"cannot pay"}"#, "level=info msg=ready",
        "2026-08-20 10:00:06,000 ERROR shop.views ValueError: no price",
    ]

    private func push(_ rows: [(String, [String: String])], step: Int64 = 1000) -> PushedEntries {
        var columns = EntryColumns()
        for (index, (line, pairs)) in rows.enumerated() {
            columns.append(time: Int64(index) * step, line: line, metadata: pairs.map(Label.init))
        }
        return PushedEntries([StreamBatch(labels: Labels([Label("job", "ecs")]), entries: columns)])
    }

    private func push(_ lines: [String], step: Int64 = 1000) -> PushedEntries {
        push(lines.map { ($0, [:]) }, step: step)
    }

    private func entries(_ push: PushedEntries, bytesMax: Int = 1 << 20, isPlain: Bool = false)
        throws -> [(text: String, metadata: [String: String])]
    {
        var joiner = PushJoiner(bytesMax: bytesMax)
        joiner.isPlain = isPlain
        #expect(JoinOracle.objection(to: push, bytesMax: bytesMax) == nil)
        let columns = (joiner.join(push)?.entries ?? push).columns
        return try (0..<columns.count).map { row in
            let pairs = try columns.metadata[columns.metadataRange(row)].withUnsafeBytes(
                MetadataCodec.decode
            ).filter { $0.name != JoinTag.spanName }
            return (
                String(decoding: columns.lines[columns.lineRange(row)], as: UTF8.self),
                Dictionary(uniqueKeysWithValues: pairs.map { ($0.name, $0.value) })
            )
        }
    }

    private func texts(_ lines: [String], step: Int64 = 1000) throws -> [String] {
        try entries(push(lines, step: step)).map(\.text)
    }

    @Test(arguments: traces) func `a trace between ordinary lines is one entry`(trace: [String])
        throws
    {
        let other = Self.ordinary[2]
        #expect(
            try texts([other] + trace + [other]) == [other, trace.joined(separator: "\n"), other])
    }

    @Test(arguments: [
        ordinary, ["2026-08-20 10:00:06 INFO settings:", "  port: 80", "  hosts:", "    - a"],
        ["2026-08-20 10:00:06 INFO query", "select 1", "  from orders", "  at least once"],
        ["Error: no price", "GET /cart 200", "OK"], ["Listening on 8080", "  at 10:00", "ready"],
        [
            "2026-08-20 10:00:06,000 ERROR disk is full",
            "2026-08-20 10:00:06,001 ERROR OSError: cannot write",
        ],
        [
            #"level=error msg=failed trace="cannot pay: no stock\n    at pay (/app/cart.js:1:2)""#,
            #"level=error msg=failed trace="cannot pay: TypeError: x\n    at pay (/app/web.js:3:4)""#,
        ],
    ]) func `lines without a trace stay as they are`(lines: [String]) {
        #expect(PushJoiner(bytesMax: 1 << 20).join(push(lines)) == nil)
    }

    @Test func `a joined entry gets logship's level, unless its sender states one`() throws {
        var joiner = PushJoiner(bytesMax: 1 << 20)
        joiner.levelFields = LevelDetector(fields: ["level"]).fields
        func metadata(_ pairs: [String: String]) throws -> [Label] {
            let joined = try #require(joiner.join(push(Self.java.map { ($0, pairs) })))
            return try joined.entries.columns.metadata.withUnsafeBytes(MetadataCodec.decode)
                .filter { $0.name != JoinTag.spanName }
        }
        #expect(
            try metadata(["a": "1", "task": "b"]) == [
                Label("a", "1"), Label("detected_level", "error"), Label("task", "b"),
            ])
        #expect(try metadata(["level": "warn"]) == [Label("level", "warn")])
    }

    @Test(
        arguments: traces,
        [
            "method=GET route=/orders/{id} status=500 duration=12ms",
            #"{"method":"POST","path":"/pay","status":200,"duration_ms":12}"#,
            "job=nightly-export outcome=failed duration=12.5s",
            "REPORT RequestId: 1\tDuration: 3.00 ms\tBilled Duration: 3 ms",
        ]) func `an outcome after a trace stays an entry`(trace: [String], outcome: String) throws
    {
        let lines = trace + [outcome, outcome]
        #expect(try texts(lines) == [trace.joined(separator: "\n"), outcome, outcome])
    }

    @Test func `a joined entry has the time from its first line to its last`() throws {
        let joined = try #require(PushJoiner(bytesMax: 1 << 20).join(push(Self.java)))
        #expect(joined.entries.columns.span(ofRow: 0) == 6000)
    }

    @Test func `Rails' next request ends an error`() throws {
        let request = [
            #"Started GET "/" for 192.0.2.7 at 2026-08-20 10:00:06 +0000"#, "  Parameters: {}",
        ]
        #expect(try texts(Self.java + request) == [Self.java.joined(separator: "\n")] + request)
    }

    @Test func `a printed message after a trace is not part of it`() throws {
        #expect(
            try texts(Self.java + ["Order 7 placed"]) == [
                Self.java.joined(separator: "\n"), "Order 7 placed",
            ])
    }

    @Test func `lines that are seconds apart, or go back in time, are not joined`() throws {
        #expect(try texts(Self.java, step: 3 * .nanosecondsPerSecond) == Self.java)
        #expect(try texts(Self.java, step: -1) == Self.java)
        #expect(try texts(Self.java, step: 0).count == 1)
    }

    @Test func `interleaved tasks are joined apart, whatever their lines' own IDs`() throws {
        let rows = zip(Self.java, Self.python).enumerated().flatMap { index, pair in
            [
                (pair.0, ["task": "a", "_id": "a\(index)"]),
                (pair.1, ["task": "b", "log_offset": "\(index)"]),
            ]
        }
        let joined = try entries(push(rows))
        #expect(joined.map(\.text) == [Self.java, Self.python].map { $0.joined(separator: "\n") })
        #expect(
            joined.map(\.metadata) == [
                ["task": "a", "_id": "a0"], ["task": "b", "log_offset": "0"],
            ])
    }

    @Test func `a line of another request does not continue an entry`() throws {
        let head = (Self.java[0], ["trace_id": "a"])
        #expect(try entries(push([head, (Self.java[1], [:])])).count == 1)
        #expect(try entries(push([head, (Self.java[1], ["trace_id": "b"])])).count == 2)
    }

    @Test(arguments: [(java, 2..<6), (python, 2..<6)])
    func `the rest of a trace is one entry that is no error`(trace: [String], cuts: Range<Int>)
        throws
    {
        for cut in cuts {
            let rest = try entries(push(Array(trace[cut...]) + [Self.ordinary[0]]))
            #expect(rest.map(\.text) == [trace[cut...].joined(separator: "\n"), Self.ordinary[0]])
            #expect(
                rest.map(\.metadata) == [["detected_level": "notice", "fragment": "true"], [:]])
        }
    }

    @Test(arguments: 2...7) func `a traceback without its end is in one group`(count: Int) throws {
        let groups = try entries(push(Array(Self.python.prefix(count)))).map {
            $0.metadata["error_group"]
        }
        #expect(
            groups == [
                count < Self.python.count ? "a traceback that was cut between two pushes" : nil
            ])
        let named = try entries(
            push(Self.python.prefix(count).map { ($0, ["error_group": "cart"]) }))
        #expect(named.map(\.metadata) == [["error_group": "cart"]])
    }

    @Test(arguments: [
        ["  Error: no price", "      at pay (/app/cart.js:12:5)"],
        [" ⨯ TypeError: no price", "    at pay (/app/cart.js:12:5)"],
        ["    printed", "TypeError: no price", "    at pay (/app/cart.js:12:5)"],
        ["#0 building", "#1 [internal] load", "#2 ERROR: failed to solve"],
        ["  2026-08-20T10:00:05.123456Z ERROR shop: no price", "    at src/main.rs:12"],
    ]) func `an indented error at the start of a push is no fragment`(lines: [String]) throws {
        #expect(try entries(push(lines)).allSatisfy(\.metadata.isEmpty))
    }

    @Test func `another error after a trace and other output is an entry of its own`() throws {
        let others = ["two", "Cache warmed", "Error: gateway timeout"]
        for trace in [Self.java, Self.python] {
            #expect(try texts(trace + others) == [trace.joined(separator: "\n")] + others)
        }
    }

    @Test func `a function's lines get the ID of their request, unless several are open`() throws {
        let (first, second) = (
            "00000001-5b2d-4c1e-8a6b-7d9e0f1a2b3c", "00000002-5b2d-4c1e-8a6b-7d9e0f1a2b3c"
        )
        let lines = [
            "START RequestId: \(first)", "a", "START RequestId: \(second)", "b",
            "END RequestId: \(first)", "c",
        ]
        #expect(
            try entries(push(lines)).map { $0.metadata["request_id"] } == [
                first, first, second, nil, first, second,
            ])
    }

    @Test func `beyond the maximum size a fragment begins`() throws {
        let lines = Self.java.prefix(2) + Array(repeating: Self.java[2], count: 30)
        let joined = try entries(push(Array(lines)), bytesMax: 500)
        #expect(joined.map(\.text).joined(separator: "\n") == lines.joined(separator: "\n"))
        #expect(joined.map { $0.metadata["fragment"] } == [nil, "true", "true"])
    }

    @Test func `parts are joined by their marks, and lose them when the line is whole`() throws {
        func part(_ text: String, _ ordinal: Int, of identifier: String = "a", isLast: Bool = false)
            -> (String, [String: String])
        {
            (
                text,
                [
                    "partial_id": identifier, "partial_ordinal": "\(ordinal)",
                    "partial_last": "\(isLast)",
                ]
            )
        }
        let whole = try entries(
            push([part("a", 1), part("b", 2), part("", 3, isLast: true), ("next", [:])]))
        #expect(whole.map(\.text) == ["ab", "next"] && whole.allSatisfy(\.metadata.isEmpty))
        let torn = try entries(push([part("b", 2), part("c", 3), part("x", 4, of: "b")]))
        #expect(
            torn.map(\.text) == ["bc", "x"] && torn.allSatisfy { $0.metadata["fragment"] == "true" }
        )
        #expect(
            try entries(
                push([("a", ["logtag": "P"]), ("b", ["logtag": "F"]), ("c", ["logtag": "F"])])
            ).map(\.text) == ["ab", "c"])
    }

    @Test func `an application's own metadata part joins nothing`() throws {
        #expect(
            PushJoiner(bytesMax: 1 << 20).join(
                push([("uploaded", ["part": "1"]), ("uploaded", ["part": "2"])])) == nil)
        let long = String(repeating: "x", count: 16384)
        #expect(
            try entries(push([(long, ["part": "1"]), ("y", ["part": "2"])])).map(\.text) == [
                long + "y"
            ])
    }

    @Test func `lines in a forwarder's JSON are joined inside it`() throws {
        func wrapped(_ line: String, _ container: String, time: Int = 0) -> String {
            JSONValue.members([
                ("time", .number("\(time)")), ("log", .text(line)), ("container", .text(container)),
            ]).text
        }
        let lines = zip(Self.java, Self.python).enumerated().flatMap {
            [wrapped($1.0, "a", time: $0), wrapped($1.1, "b", time: $0)]
        }
        #expect(
            try texts(lines) == [
                wrapped(Self.java.joined(separator: "\n"), "a"),
                wrapped(Self.python.joined(separator: "\n"), "b"),
            ])
    }

    @Test(arguments: SeededRandom.seeds(100))
    func `skipping lines without a cue equals reading all`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var lines: [String] = []
        for _ in 0..<20 {
            let source =
                Bool.random(using: &random)
                ? Self.ordinary : try #require(Self.traces.randomElement(using: &random))
            let start =
                Int.random(in: 0..<4, using: &random) == 0
                ? Int.random(in: source.indices, using: &random) : 0
            lines += source[start...Int.random(in: start..<source.count, using: &random)]
        }
        let (skipped, plain) = (try entries(push(lines)), try entries(push(lines), isPlain: true))
        #expect(
            skipped.map(\.text) == plain.map(\.text)
                && skipped.map(\.metadata) == plain.map(\.metadata))
    }
}
