import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// Made-up incidents whose cause is known, and quiet days.
struct ChangeTests {
    private static let second: Int64 = 1_000_000_000
    private static let start = 900 * second
    private static let end = 1000 * second

    enum Cause: String, CaseIterable {
        case release = "version=2.5.0"
        case host = "host=web-3"
        case customer = "customer=acme"
        case path = "path=/checkout"
    }

    struct Request {
        var host: String
        var version = "2.4.1"
        var customer: String
        var path: String

        func has(_ cause: Cause) -> Bool {
            switch cause {
            case .release: version == "2.5.0"
            case .host: host == "web-3"
            case .customer: customer == "acme"
            case .path: path == "/checkout"
            }
        }
    }

    /// Ten requests a second; from `start` on most of those fail that have to do with the cause, and clients try again.
    private static func fill(_ store: LogStore, _ random: inout SeededRandom, cause: Cause?) async throws {
        // Seed 3 is the first that writes JSON.
        let isJSON = random.oneIn(2)
        var byHost: [String: EntryColumns] = [:]
        func write(_ request: Request, at time: Timestamp, fails: Bool) {
            let id = random.next() % 1_000_000
            let took = Int.random(in: 3...90, using: &random)
            let (level, status, text) = fails ? ("error", 502, "upstream gave no answer") : ("info", 200, "request done")
            let line =
                isJSON
                ? #"{"time":"\#(time / second)","level":"\#(level)","msg":"\#(text)","customer":"\#(request.customer)","path":"\#(request.path)","status":\#(status),"took":\#(took),"id":"\#(id)"}"#
                : #"ts=\#(time / second) level=\#(level) msg="\#(text)" customer=\#(request.customer) path=\#(request.path) status=\#(status) took=\#(took)ms id=\#(id)"#
            byHost[request.host, default: EntryColumns()].append(
                time: time, line: line,
                metadata: [Label("detected_level", level), Label("trace_id", "\(id)"), Label("version", request.version)])
        }
        for number in 0..<10_000 {
            let time = Int64(number) * second / 10
            let isLater = time >= start
            var request = Request(
                host: "web-\(Int.random(in: 1...8, using: &random))",
                customer: random.oneIn(4)
                    ? "small-\(Int.random(in: 1...400, using: &random))"
                    : ["acme", "bolt", "crane", "dune", "ember", "flint", "grove", "hale"].randomElement(using: &random)!,
                path: ["/", "/cart", "/checkout", "/search", "/item", "/help"].randomElement(using: &random)!)
            if isLater && cause == .release && random.oneIn(2) { request.version = "2.5.0" }
            let fails = isLater && cause.map(request.has) == true && !random.oneIn(4)
            write(request, at: time, fails: fails || random.oneIn(100))
            if fails { for again in 1...3 { write(request, at: time + Int64(again), fails: true) } }
        }
        let batches = byHost.map { StreamBatch(labels: Labels([Label("app", "shop"), Label("host", $0.key)]), entries: $0.value) }
        try await store.append(batches, tenant: "t")
    }

    private static func changes(
        _ store: LogStore, lines: String, base: String, from: Timestamp = 100 * second, to: Timestamp = start
    ) async throws
        -> LineChanges
    {
        guard case .log(let query) = try Query(parsing: lines), case .log(let baseQuery) = try Query(parsing: base) else {
            throw QueryError(.badRequest, lines)
        }
        let request = ChangeRequest(
            lines: .init(query: query, time: TimeRange(start: start, end: end)),
            base: .init(query: baseQuery, time: TimeRange(start: from, end: to)))
        return try await EngineHarness.engine().findChanges(request, over: store.snapshot(tenant: "t")).0
    }

    @Test(.slow, arguments: Cause.allCases, SeededRandom.seeds(3, byDefault: [2, 3])) func `what an incident has to do with comes first`(
        cause: Cause, seed: UInt64
    )
        async throws
    {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await Self.fill(store, &random, cause: cause)
        let all = #"{app="shop"}"#
        // Against the time before, and failed lines against all of their time.
        let sides = [
            try await Self.changes(store, lines: all, base: all),
            try await Self.changes(store, lines: all + #" | detected_level="error""#, base: all, from: Self.start, to: Self.end),
        ]
        for (number, found) in sides.enumerated() {
            let first = found.changes.first
            #expect(first.map { "\($0.name)=\($0.value)" } == cause.rawValue, "seed \(seed), side \(number): \(found.changes.prefix(4))")
            #expect(
                found.changes.contains { $0.kind == .pattern && $0.value.contains("upstream gave no answer") },
                "seed \(seed), side \(number)")
        }
    }

    @Test(arguments: SeededRandom.seeds(12, byDefault: [2, 3])) func `of a quiet time nothing is said`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await Self.fill(store, &random, cause: nil)
        let found = try await Self.changes(
            store, lines: #"{app="shop"}"#, base: #"{app="shop"}"#)
        #expect(found.changes == [] && found.lines > 500 && found.baseLines > 2000, "seed \(seed)")
    }

    /// Ten lines a second from four hosts; `change` may replace, add to or remove each of them.
    private static func changes(_ change: (_ time: Timestamp, _ host: Int, _ line: String) -> [String]) async throws -> [LineChange] {
        var random = SeededRandom(seed: 1)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        var byHost = [EntryColumns](repeating: EntryColumns(), count: 4)
        for number in 0..<10_000 {
            let (time, host) = (Int64(number) * second / 10, Int.random(in: 0..<4, using: &random))
            let line = #"msg="request done" took=\#(Int.random(in: 100...999, using: &random))"#
            for (index, line) in change(time, host, line).enumerated() {
                byHost[host].append(
                    time: time + Int64(index), line: line, metadata: line.hasPrefix("fatal") ? [Label("detected_level", "fatal")] : [])
            }
        }
        let batches = byHost.enumerated().map {
            StreamBatch(labels: Labels([Label("app", "shop"), Label("host", "web-\($0)")]), entries: $1)
        }
        try await store.append(batches, tenant: "t")
        return try await changes(store, lines: #"{app="shop"}"#, base: #"{app="shop"}"#).changes
    }

    @Test func `a rare new error is found with its true count, although it began before the range`() async throws {
        let found = try await Self.changes { time, _, line in
            time >= Self.start - 20 * Self.second && time % (5 * Self.second) == 0 ? [#"msg="certificate has expired""#] : [line]
        }
        let errors = found.filter { $0.value.contains("certificate has expired") }
        #expect(errors.map(\.count) == [20] && errors.first?.share == 0.02, "\(found)")
    }

    @Test(arguments: [
        (#"10.0.0.1 - - "GET /a HTTP/1.1" 200 N"#, #"10.0.0.1 - - "GET /a HTTP/1.1" 503 N"#, " GET /a 503"),
        (#"proxied "GET /a HTTP/1.1" 200 N"#, #"proxied "GET /a HTTP/1.1" 503 N"#, #" <_> "GET /a HTTP/<_>" 503 <_>"#),
        (#"proxied "/a" 200 N"#, #"proxied "/a" 503 N"#, "http_status 503"),
        (#"{"msg":"job N exited with code 0"}"#, #"{"msg":"job N exited with code 137"}"#, "text_code 137"),
        ("request done in N ms", "request done in N0 ms", "text_ms > 9"), ("订单N支付成功", "数据库连接超时N次", " 数据库连接超时<_>次"),
        (
            #"{"msg":"failed","err":"read tcp N: reset"}"#, #"{"msg":"failed","err":"certificate expired at N"}"#,
            " failed: certificate expired at <_>"
        ),
    ])
    func `a change within the text is found`(usual: String, changed: String, finding: String) async throws {
        let found = try await Self.changes { time, host, line in
            [(time >= Self.start && time % 3 == 0 ? changed : usual).replacing("N", with: line.suffix(3))]
        }
        #expect(found.first.map { "\($0.name) \($0.value)".hasPrefix(finding) } == true, "\(found)")
        for stage in found.first?.parsers ?? [] { #expect(throws: Never.self) { try Query(parsing: #"{a="b"} | "# + stage) } }
    }

    @Test func `a single fatal line of a new kind is found`() async throws {
        let found = try await Self.changes { time, _, line in [time == Self.start + Self.second ? "fatal: out of memory" : line] }
        #expect(found.map { "\($0.value) \($0.count)" } == ["out of memory 1"])
    }

    @Test func `a source that went silent is found`() async throws {
        let found = try await Self.changes { time, host, line in time >= Self.start && host == 2 ? [] : [line] }
        #expect(found.first.map { "\($0.change) \($0.name)=\($0.value) \($0.count)" } == "silent host=web-2 0", "\(found)")
    }

    @Test func `a numeric field that shifted is found once`() async throws {
        let found = try await Self.changes { time, _, line in [time >= Self.start ? line + "0" : line] }
        #expect(found.map { "\($0.change) \($0.name)" } == ["shift took"], "\(found)")
    }

    @Test func `where one side has no lines nothing is said`() async throws {
        var random = SeededRandom(seed: 1)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await Self.fill(store, &random, cause: .host)
        let found = try await Self.changes(store, lines: #"{app="shop"}"#, base: #"{app="none"}"#)
        #expect(found.lines > 0 && found.baseLines == 0 && found.changes == [])
    }
}
