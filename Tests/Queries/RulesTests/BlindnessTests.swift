import LogEngine
import LogModel
import LogQL
import TestSupport
import Testing

@testable import Rules

@Suite struct BlindnessTests {
    /// Lines of a stream, every ten seconds in these minutes before now.
    private struct Part {
        var stream = "app=shop"
        var minutes: Range<Int>
        var line: (Int) -> String
    }

    private static let second = Timestamp.nanosecondsPerSecond
    private static let now = 1_800_000_000 * second
    private static let engine = QueryEngine(threads: 1, limits: QueryLimits())
    private static let good = #"{"status":200,"took":"5ms","size":"1kB","shop":"north"}"#
    private static let errors = #"sum(count_over_time({app="shop"} | json | status >= 500 [5m]))"#

    private func findings(
        _ query: String, _ parts: [Part], for purpose: BlindnessCheck.Purpose = .watch, known: [Blindness] = []
    ) async throws -> [Blindness] {
        var streams: [Labels: [TestSnapshot.Entry]] = [:]
        for part in parts {
            let pairs = part.stream.split(separator: ",").map { $0.split(separator: "=").map(String.init) }
            streams[Labels(pairs.map { Label($0[0], $0[1]) }), default: []] += (6 * part.minutes.lowerBound..<6 * part.minutes.upperBound)
                .map {
                    TestSnapshot.Entry(time: Self.now - Int64(10 * $0 + 1) * Self.second, line: part.line($0), metadata: [])
                }
        }
        let snapshot = TestSnapshot(streams)
        let probe = LineProbe(
            newest: { query, time, limit in
                guard case .log(let parsed) = try Query(parsing: query.description) else { throw UnexpectedCase() }
                let plan = try QueryPlan(LogQueryRequest(query: parsed, time: time, limit: limit, categorizeLabels: true))
                guard case .streams(let found) = try await Self.engine.run(plan, over: snapshot).0 else { throw UnexpectedCase() }
                return TailLine.ascending(found).map { (stream: $0.labels, time: $0.entry.time) }
            }, streams: { try snapshot.streams(matching: try LabelMatching($0), in: $1) })
        var check = BlindnessCheck(probe, now: Self.now, for: purpose)
        return try await check.findings(of: Query(parsing: query), known: known)
    }

    private func change(to line: String, stream: String = "app=shop") -> [Part] {
        [Part(minutes: 10..<50) { _ in Self.good }, Part(stream: stream, minutes: 0..<10) { _ in line }]
    }

    @Test(arguments: [
        (errors, #"{"code":200}"#, "status", Blindness.Kind.field), (errors, #"{"status":"OK"}"#, "status", .number),
        (#"count_over_time({app="shop"} | json | __error__="" | status="500" [5m])"#, "status=200", "status", .field),
        (#"count_over_time({app="shop"} | autoparse | search status>=500 [5m])"#, "code=200", "status", .field),
        (#"count_over_time({app="shop"} | autoparse | search "x" or status>=500 [5m])"#, "status=OK", "status", .number),
        (#"count_over_time({app="shop"} | json | size > 1MB [5m])"#, #"{"size":"large"}"#, "size", .number),
        (#"sum_over_time({app="shop"} | json | unwrap duration(took) | __error__="" [5m])"#, #"{"took":5}"#, "took", .number),
        (#"sum by (shop) (rate({app="shop"} | json [5m])) > 1"#, #"{"store":"north"}"#, "shop", .field),
    ])
    func `a field that has vanished or no longer parses is found`(query: String, line: String, name: String, kind: Blindness.Kind)
        async throws
    {
        let expected = [Blindness(name: name, kind: kind, lastSeen: Self.now - 601 * Self.second)]
        #expect(try await findings(query, change(to: line)) == expected)
        #expect(try await findings(query, change(to: line, stream: "app=shop,pod=new"), for: .preview) == expected)
        #expect(try await findings(query, change(to: Self.good), known: expected).isEmpty)
        #expect(try await findings(query, [], known: expected) == expected, "it stays after the old lines have left the lookback")
    }

    @Test(arguments: [
        (#"{app="shop"}"#, "service=shop,pod=2", "app"), (#"{app="shop", env="prod"}"#, "app=shop,pod=2", "env"),
        (#"{app="shop"}"#, "env=prod,pod=1", "app"), (#"sum by (pod) (rate({app="shop"} [5m]))"#, "app=shop,instance=2", "pod"),
    ])
    func `a stream label that was renamed or dropped is found`(query: String, stream: String, name: String) async throws {
        let parts = [
            Part(stream: "app=shop,env=prod,pod=1", minutes: 10..<50) { _ in "x" }, Part(stream: stream, minutes: 0..<10) { _ in "x" },
        ]
        #expect(try await findings(query, parts) == [Blindness(name: name, kind: .label, lastSeen: Self.now - 601 * Self.second)])
    }

    @Test func `rare texts, rare fields and quiet streams are not blindness`() async throws {
        let old = Part(minutes: 20..<90) { _ in Self.good }
        let plain = Part(minutes: 0..<20) { _ in "{}" }
        let cases: [(query: String, parts: [Part])] = [
            (#"count_over_time({app="shop"} |= "north" | json | status > 1 [5m])"#, [old, plain]),
            (Self.errors, [Part(minutes: 20..<90) { $0 % 25 == 0 ? Self.good : "{}" }, plain]),
            (Self.errors, [Part(minutes: 28..<90) { _ in "{}" }, Part(minutes: 20..<28) { _ in Self.good }, plain]),
            (Self.errors, [Part(minutes: 0..<90) { $0 % 2 == 0 ? Self.good : #"{"status":"-"}"# }]),
            (Self.errors, [old]),
            (Self.errors, [old, Part(stream: "app=shop,file=gc", minutes: 0..<90) { _ in "{}" }]),
            (Self.errors, [old, Part(stream: "job=other", minutes: 0..<10) { _ in "{}" }]),
            (
                #"{app="shop", level="error"}"#,
                [Part(stream: "app=shop,level=error", minutes: 20..<30) { _ in "" }, Part(minutes: 0..<90) { _ in "" }]
            ),
        ]
        for (number, (query, parts)) in cases.enumerated() {
            #expect(try await findings(query, parts).isEmpty, "case \(number)")
            #expect(try await findings(query, parts, for: .preview).isEmpty, "case \(number)")
        }
    }

    @Test(arguments: [1, 4]) func `a service that only logs its heartbeats is idle, unless other lines have replaced its requests`(
        load: Int
    ) async throws {
        let heartbeats = Part(minutes: 0..<90) { _ in "{}" }
        let requests = (0..<load).map { number in Part(minutes: 20..<90) { _ in #"{"status":20\#(number)}"# } }
        let renamed = (0..<load).map { number in Part(minutes: 0..<20) { _ in #"{"code":20\#(number)}"# } }
        #expect(try await findings(Self.errors, requests + [heartbeats]).isEmpty)
        #expect(try await findings(Self.errors, requests + renamed + [heartbeats]).map(\.name) == ["status"])
    }

    @Test func `only a preview reports a name that no line has`() async throws {
        let parts = change(to: Self.good)
        for (query, name, kind) in [
            (#"{app="shop"} | json | stauts="500""#, "stauts", Blindness.Kind.field), (#"{app="shop"} | json | shop > 1"#, "shop", .number),
            (#"{app="shop", evn="prod"}"#, "evn", .label),
        ] {
            #expect(try await findings(query, parts, for: .preview) == [Blindness(name: name, kind: kind)])
            #expect(try await findings(query, parts).isEmpty)
        }
        #expect(try await findings(#"{app="shop"} | json | shop="a" or shop_extracted="a""#, parts, for: .preview).isEmpty)
    }
}
