import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// `autoparse` decides by template what plain mode decides by line.
struct AutoparseTests {
    private static let access = #"10.0.0.# - - [#/Oct:# +0] "GET /%/# HTTP/1.1" # #"#
    /// `%` is a text and `#` a scalar, as in ``StoredColumnsTests``.
    static let shapes = [
        #"{"level":"%","status":#,"bytes":"%"}"#, #"{"msg":"%","a":{"status":#,"b":"%"},"status":#}"#, #"{"status":#,"log":"level=% %"}"#,
        #"{"log":#," log":"status=#","level":"%"}"#, #"{"status":#,"x":#"#, #"{"level":"%"} status=#"#, #"{% status=#}"#, "%",
        "level=% status=# bytes=#", #"level="%" status=# msg="%""#, #"% status=#, client_ip=10.0.0.# level=%"#, #"msg=%"%" status=#"#,
        #"msg="% /% HTTP/1.1" # #"#, "\u{1B}[31mlevel\u{1B}[0m=% status=#", "status=#\u{1B}[0m0 level=\"%\u{1B}[1m\"",
        access, access + #" "%" "% (%)""#, access + #" "%" "%" "%" level=% status=# user_agent=%"#, "level=% " + access + " level=%",
        access + #" # "%" level=%"#, #"% % % [# %] "% %" % %"#, #"h2 - u# [# #] "%" # - "%"#, #"[#] "GET /% HTTP/1.1" # #"#,
        "ERROR failed: status=#, level=%; user=%. path=%", "Order{status=#, level=%} [user=%][bytes=#] (a.b=%)",
        "user=%,status=#;level=%|bytes=#",
        "WARN level='%' status='#', user='% %' bytes=#", "a=[%, status=#] level=(% %) user=<%> /p?status=#&level=% bytes=%",
        "% user=%: status=#.",
        #"t# ERROR {"status":#,"level":"%"} [] {"user":"%"} bytes=#"#, #"web | body={"status":#,"msg":"%"} "level=%" {"%"=>"%"}"#,
        #"{"message":"{\"status\":#,\"level\":\"%\"}","bytes":#}"#, #"{"msg":"% {\"status\":#}","level":"%"}"#,
        #"{"message":{"status":#},"user":"%"}"#,
        #"{"status":[#,#],"a":[{"b":"%"},{"b":["%"]}],"level":["%"]}"#, #"{"user":["%"],"user":"%","status":#}"#,
        #"{"req":{"method":"%","url":"/%/#","headers":{"host":"%","x-forwarded-for":"10.0.0.#, %"}},"res":{"statusCode":#}}"#,
        #"{"request":{"uri":"/%","headers":{"X-Forwarded-For":["10.0.0.#","%"]}},"status":#}"#,
        #"{"request":"GET /% HTTP/1.1","status":#,"code":#,"fwd":"10.0.0.#, %"}"#,
        "method=% uri=/%/# status_code=# status=%", #"h2 t# lb 10.0.0.#:# - # # # # # # # "% http://a/%/# HTTP/1.1" "%""#,
        #"10.0.0.1:# [t#] web a/b #/# # # - - ---- #/# #/# {% %} "GET /%/# HTTP/1.1""#,
        #"[GIN] t# - t# | # | #ms | 10.0.0.# | GET   "/%/#""#,
        "d#\tt#\tFRA#\t#\t10.0.0.#\tGET\ta.b\t/%/#\t#\t%", "[pid: #|app: #] 10.0.0.# () [t#] GET /%?a=% => generated # bytes (HTTP/1.1 #)",
        "done: GET /% - #", "# GET /a (b) #", "GET /% # #ms", "失败：status=#，level=%；（user=%）。", "user=%,% status=#;% level=c#,%",
        #"{"level":"%","message":"::1 - - [t#] \"GET /%/# HTTP/1.1\" # #"}"#, "BEGIN /*user='%',level='%'*/ /*status=#",
        #"INFO: 10.0.0.#:# - "GET /% HTTP/1.1" # OK status=#"#, #"a - - [t#] "% /# HTTP/#" # - "%" "%""#, #"got "%" # user=%"#,
        "I, [t# p#] INFO -- : [a#] Completed # OK in #ms (%: #ms) status=#", "[info] Sent # in #ms", "% # % in #ms",
        "info: Hosting[#]\n      Request finished HTTP/1.1 GET http://a/% - # - #ms", "Request finished in #ms # %",
        "Request finished HTTP/1.1 POST http://a/% application/json # - # # - #ms",
        #"t# "GET http://a/% HTTP/1.1" from 10.0.0.#:# - # #B in #ms"#, #"10.0.0.# -  #/Aug/2026:10:00:00 +0000 "GET /%" #"#,
        #"[t#Z] "GET /% HTTP/1.1" 0 DC # # # - "%""#, "2026-08-20 10:00:00 10.0.0.1 GET /% - # % 10.0.0.# % - # # # #",
    ]
    private static let wrappers = [
        "@", "@", "@", #"{"log":"@\n","stream":"stdout","time":"%"}"#, #"{"status":#,"log":"@"}"#, #"{"level":"%","log": "@"}"#,
    ]
    static let names = [
        "status", "status", "level", "bytes", "method", "method", "path", "client_ip", "user", "referer", "user_agent", "a_b", "log",
        "stream", "status_extracted", "app", "route", "route", "forwarded_for", "message", "user",
    ]

    private static func batch(_ number: Int, _ random: inout SeededRandom) -> StreamBatch {
        var entries = EntryColumns()
        let hasMetadata = random.oneIn(8)
        let wrapper = wrappers.randomElement(using: &random)!
        for _ in 0..<Int.random(in: 1...3, using: &random) {
            let shape = shapes.randomElement(using: &random)!
            // One unusual value at a time, since most of them end the pushdown for their whole column.
            let odd =
                random.oneIn(2)
                ? []
                : [
                    (StoredColumnsTests.texts + [
                        "GET", "\\", "\u{1B}[0m", "x,status=7", "7.", "a'", "'a", "(", "]", "1,000", "{\\\"level\\\":7}",
                        "500，", "error）", "（", "c1,x", "error;x",
                    ]).randomElement(using: &random)!
                ]
            let scalars = ["500", "200", "12"] + (random.oneIn(4) ? [StoredColumnsTests.scalars.randomElement(using: &random)!] : [])
            for _ in 0..<Int.random(in: 30...50, using: &random) {
                var line = StoredColumnsTests.line(&random, shape, ["500", "error", "PUT"] + odd, scalars)
                if wrapper != "@" {
                    let outer = StoredColumnsTests.line(&random, wrapper, ["warn"], odd.isEmpty ? ["404"] : ["404", "null"])
                    line = outer.replacing("@", with: AutoParserTests.escaped(line))
                }
                let metadata = hasMetadata && random.oneIn(9) ? [Label(random.oneIn(2) ? "log" : "status", "500")] : []
                entries.append(time: Int64(entries.count * 2 + number) * 1_000_000, line: line, metadata: metadata)
            }
        }
        return StreamBatch(labels: Labels([Label("app", "\(number)")] + (random.oneIn(8) ? [Label("level", "x")] : [])), entries: entries)
    }

    private static func query(_ random: inout SeededRandom) -> String {
        func name() -> String { names.randomElement(using: &random)! }
        let conditions = [
            "", "", "| status >= 300", #"| status="5000""#, #"| \#(name())="500""#, #"| \#(name())!="error""#, #"| \#(name())="""#,
            #"| method="GET""#, #"| client_ip=ip("10.0.0.0/24")"#, #"| level="error" or bytes > 300"#, #"| \#(name())=~".*r.*""#,
            #"| regexp `(?P<level>[A-Z]+) /`"#, #"| line_format "{{.status}} {{.method}}" |= "0 G""#,
            #"| search \#(name())="500""#, #"| search not \#(name())="error""#, "| search status>=300", #"| route="/error/:id""#,
            #"| drop level | search level="error""#, "| search errors or not status=500", "| search not errors", "| errors",
        ]
        let before =
            random.oneIn(5) ? ["| decolorize", "| unpack", #"| json | line_format "{{.log}}""#].randomElement(using: &random)! : ""
        let log = #"{app=~".+"} \#(before) | autoparse \#(conditions.randomElement(using: &random)!)"#
        let texts = [
            log, #"sum by (\#(name())) (count_over_time(\#(log) | __error__="" [50ms]))"#,
            "sum by (\(name()), \(name()), __error__) (count_over_time(\(log) [50ms]))",
            "sum by (\(name()), __error__) (bytes_over_time(\(log) [50ms]))",
            #"sum by (\#(name())) (sum_over_time(\#(log) | unwrap bytes | __error__="" [50ms]))"#,
        ]
        return texts.randomElement(using: &random)!
    }

    private static func run(_ text: String, plain: Bool = false, _ store: LogStore) async throws -> (
        outcome: MetricOutcome, statistics: QueryStatistics
    ) {
        try await run(text, plain: plain, over: store.snapshot(tenant: "t"))
    }

    static func run(_ text: String, plain: Bool = false, over snapshot: any LogSnapshot) async throws -> (
        outcome: MetricOutcome, statistics: QueryStatistics
    ) {
        let plan =
            switch try Query(parsing: text) {
            case .log(let log): try QueryPlan(LogQueryRequest(query: log, time: .all, limit: 5000, plain: plain))
            case .metric(let metric):
                try QueryPlan(MetricQueryRequest(query: metric, start: 0, end: 400_000_000, step: 50_000_000, plain: plain))
            }
        return await EngineHarness.outcome(plan, over: snapshot)
    }

    @Test(arguments: SeededRandom.rounds(120)) func `pushdowns give the results of plain mode`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for number in 0..<2 {
            try await store.append([Self.batch(number, &random)], tenant: "t")
            if number == 1 || random.oneIn(2) { try await store.flush() }
        }
        for _ in 0..<20 {
            let query = Self.query(&random)
            let optimized = try await Self.run(query, store).outcome
            let plain = try await Self.run(query, plain: true, store).outcome
            #expect(optimized == plain, "seed \(seed), \(query)")
        }
        try store.close()
    }

    /// Stores 400 lines, in which `@` differs and `%` is 500 in every hundredth line.
    private static func store(_ shape: String, in folder: TemporaryFolder) async throws -> LogStore {
        var random = SeededRandom(seed: 1)
        var entries = EntryColumns()
        for row in 0..<Int64(400) {
            let line = shape.replacing("@", with: "\(random.next())").replacing("%", with: row % 100 == 0 ? "500" : "200")
            entries.append(time: row + 1, line: line)
        }
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        return store
    }

    private static let costShapes = [
        #"{"id":"@","url":"/a?status=@","status":%}"#, #"id=@ msg="a b" status=%"#,
        #"10.0.0.1 - - [01/Mar/2026:10:00:01 +0000] "GET /a?status=@ HTTP/1.1" % @"#,
        #"::1 - - [01/Mar/2026:10:00:01 +0000] "GET /@ HTTP/1.1" % 5 "-" "curl (@)" "-" rt=0.@"#,
        #"h2 t@ lb 10.0.0.1:@ - 0.1 0.2 0.3 % 200 5 7 "GET http://a/@ HTTP/1.1" "curl""#,
        #"[GIN] t@ - t1 | % | 1ms | 10.0.0.1 | GET   "/@""#,
        #"10.0.0.1:@ [t1] web a/b 1/2 % 5 - - ---- 1/1 0/0 "GET /@ HTTP/1.1""#, "ERROR failed: id=@, status=%, url=/a?b=@",
        #"{"url":"/@","res":{"statusCode":%}}"#,
    ]

    @Test(arguments: costShapes, [false, true])
    func `filters and groups cost one evaluation per value`(shape: String, isWrapped: Bool) async throws {
        let folder = TemporaryFolder()
        let wrapped = #"{"log":"\#(AutoParserTests.escaped(shape))\n","time":"@"}"#
        let store = try await Self.store(isWrapped ? wrapped : shape, in: folder)
        let counted = try await Self.run(#"sum by (app, status) (count_over_time({app="a"} | autoparse [50ms]))"#, store)
        #expect(counted.outcome.values == [396, 4])
        #expect(counted.statistics.evaluations <= 4 && counted.statistics.bytesRendered < 1000, "\(counted.statistics.explanation)")
        let filtered = try await Self.run(#"{app="a"} | autoparse | status >= 500"#, store)
        #expect(filtered.outcome.texts.count == 4)
        #expect(filtered.statistics.evaluations <= 8 && filtered.statistics.bytesRendered < 1500, "\(filtered.statistics.explanation)")
        try store.close()
    }

    @Test(arguments: [
        "WARN Order{id=@,status=%}", "id=@ note='a @' status='%'", #"t@ INFO {"id":"@","status":%}"#, #"{"id":"@","status":["1","%"]}"#,
        #"{"id":"@","message":"{\"status\":%}"}"#, #"INFO: ::1 - "GET /@ HTTP/1.1" % OK"#,
    ])
    func `a search renders only the lines that pass`(shape: String) async throws {
        let folder = TemporaryFolder()
        let store = try await Self.store(shape, in: folder)
        let (outcome, statistics) = try await Self.run(#"{app="a"} | autoparse | search status>=500"#, store)
        #expect(outcome.texts.count == 4)
        #expect(statistics.bytesRendered < 500, "\(statistics.explanation)")
        try store.close()
    }

    @Test(arguments: [
        (#"10.0.0.1 - - [01/Mar/2026:10:00:01 +0000] "GET /a/@ HTTP/1.1" % 5"#, "| autoparse", "route", [400.0]),
        (#"10.0.0.1 - - [01/Mar/2026:10:00:01 +0000] "GET /@ HTTP/1.1" % 5"#, "| autoparse", "method", [400.0]),
        (#"10.0.0.1 "M% /@ HTTP/1.1" 200"#, #"| pattern `<_> "<method> <_> <_>" <_>`"#, "method", [396, 4]),
        (#"h2 10.0.0.%:@ 200"#, "| pattern `<_> <ip>:<_> <_>`", "ip", [396, 4]),
        (#"h2 client=10.@:% 200"#, "| pattern `<_> client=<_>:<port> <_>`", "port", [396, 4]),
    ])
    func `a part of a slot costs one evaluation per value`(shape: String, parser: String, label: String, counts: [Double]) async throws {
        let folder = TemporaryFolder()
        let store = try await Self.store(shape, in: folder)
        let (outcome, statistics) = try await Self.run(#"sum by (\#(label)) (count_over_time({app="a"} \#(parser) [50ms]))"#, store)
        #expect(outcome.values == counts)
        #expect(statistics.evaluations <= 4 && statistics.bytesRendered < 1000, "\(statistics.explanation)")
        try store.close()
    }
}
