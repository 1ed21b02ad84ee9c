import HTTPTypes
import LogModel
import Ruler
import Rules
import ServerSupport
import TestSupport
import Testing

@testable import LokiAPI
@testable import SigynServer

/// Each line that a protocol can express is stored, or its loss raises an alert.
@Suite struct StoredOrReportedTests {
    private enum Door: CaseIterable { case json, legacy, protobuf, otlp, bulk, lines }

    private enum Flaw: CaseIterable {
        case none, longLine, manyLabels, longLabel, dottedLabel, digitLabel, manyPairs, largePair
        case future, noTime, withinRetention, beyondRetention
    }

    /// One line, in a service of its own.
    private struct Sample {
        let service: String
        var labels: [Label]
        var pairs: [Label] = []
        var line: String
        var time: Timestamp?

        init(_ service: String, _ flaw: Flaw, now: Timestamp) {
            self.service = service
            (labels, line, time) = (
                [Label("service_name", service)], "ERROR \(service) failed ", now
            )
            switch flaw {
            case .none: break
            case .longLine: line += String(repeating: "é", count: 140_000)
            case .manyLabels: labels += (0..<20).map { Label("l\($0)", "v") }
            case .longLabel: labels.append(Label("l0", String(repeating: "v", count: 3000)))
            case .dottedLabel: labels += [Label("a.b", "1"), Label("a_b", "2")]
            case .digitLabel: labels.append(Label("2-x", "1"))
            case .manyPairs: pairs = (0..<140).map { Label("k\($0)", "v") }
            case .largePair: pairs = [Label("k", String(repeating: "v", count: 70_000))]
            case .future: time = now + 1000 * .nanosecondsPerSecond
            case .noTime: time = nil
            case .withinRetention: time = now - 12 * UTCDay.nanoseconds
            case .beyondRetention: time = now - 31 * UTCDay.nanoseconds
            }
        }
    }

    private static let strictLimits = [
        "max_line_size: 256KiB", "max_label_names_per_series: 15", "max_label_value_length: 2KiB",
        "max_structured_metadata_size: 64KiB", "max_structured_metadata_entries_count: 128",
        "creation_grace_period: 10m", "reject_old_samples: true",
    ]

    private func members(_ pairs: [Label]) -> String {
        pairs.map { #""\#($0.name)":"\#($0.value)""# }.joined(separator: ",")
    }

    private func attributes(_ pairs: [Label]) -> String {
        pairs.map { pair in
            let key = pair.name == "service_name" ? "service.name" : pair.name
            return #"{"key":"\#(key)","value":{"stringValue":"\#(pair.value)"}}"#
        }.joined(separator: ",")
    }

    private func text(_ sample: Sample, for door: Door) -> String {
        let (line, pairs) = (sample.line, members(sample.pairs))
        let stamp = sample.time.map { #""timestamp":"\#(RFC3339.shortestText($0))","# } ?? ""
        switch door {
        case .json:
            let time = sample.time.map { "\($0)" } ?? ""
            return
                #"{"stream":{\#(members(sample.labels))},"values":[["\#(time)","\#(line)",{\#(pairs)}]]}"#
        case .legacy:
            let labels = sample.labels.map { #"\#($0.name)=\"\#($0.value)\""# }.joined(
                separator: ",")
            let entry = #"{\#(stamp)"line":"\#(line)","structuredMetadata":{\#(pairs)}}"#
            return #"{"labels":"{\#(labels)}","entries":[\#(entry)]}"#
        case .otlp:
            let record =
                #"{"timeUnixNano":"\#(sample.time ?? 0)","body":{"stringValue":"\#(line)"},"#
                + #""attributes":[\#(attributes(sample.pairs))]}"#
            return
                #"{"resource":{"attributes":[\#(attributes(sample.labels))]},"scopeLogs":[{"logRecords":[\#(record)]}]}"#
        case .bulk, .lines, .protobuf:
            let document =
                #"{\#(stamp)"message":"\#(line)",\#(members(sample.labels + sample.pairs))}"#
            return (door == .bulk ? "{\"index\":{}}\n" : "") + document + "\n"
        }
    }

    private func message(_ sample: Sample) -> [UInt8] {
        func field(_ number: UInt64, _ text: String) -> [UInt8] {
            OTLPAnswer.field(number, Array(text.utf8))
        }
        let labels = sample.labels.map { "\($0.name)=\"\($0.value)\"" }.joined(separator: ",")
        var entry = field(2, sample.line)
        if let time = sample.time {
            entry += OTLPAnswer.field(
                1, OTLPAnswer.field(1, number: Int(time / .nanosecondsPerSecond)))
        }
        for pair in sample.pairs {
            entry += OTLPAnswer.field(3, field(1, pair.name) + field(2, pair.value))
        }
        return OTLPAnswer.field(1, field(1, "{\(labels)}") + OTLPAnswer.field(2, entry))
    }

    private func send(_ samples: [Sample], through door: Door, to harness: RouteHarness) async {
        let texts = samples.map { text($0, for: door) }
        let list = texts.joined(separator: ",")
        let fields =
            "?_label_fields=service_name," + (0..<20).map { "l\($0)" }.joined(separator: ",")
        let (path, body): (String, [UInt8]) =
            switch door {
            case .json: ("/loki/api/v1/push", Array(#"{"streams":[\#(list)]}"#.utf8))
            case .legacy: ("/api/prom/push", Array(#"{"streams":[\#(list)]}"#.utf8))
            case .protobuf: ("/loki/api/v1/push", Snappy.encode(samples.flatMap(message)))
            case .otlp: ("/otlp/v1/logs", Array(#"{"resourceLogs":[\#(list)]}"#.utf8))
            case .bulk: ("/elasticsearch/_bulk" + fields, Array(texts.joined().utf8))
            case .lines: ("/sigyn/api/v1/push" + fields, Array(texts.joined().utf8))
            }
        let type = door == .protobuf ? "application/x-protobuf" : "application/json"
        _ = await harness.send(.post, path, headers: ["Content-Type": type], bytes: body)
    }

    /// The labels of the self-alerts about losses that are due.
    private func alerts(_ harness: RouteHarness) -> [Labels] {
        let reading = HealthReading(
            context: harness.context, services: harness.services, now: WallClock.system.now(),
            firing: [], isDiskNearlyFull: false)
        return HealthAlert.all.filter { $0.name == "SigynEntriesRejected" }
            .flatMap { $0.conditions(in: reading) }.map(\.condition)
            .filter { $0.state == .due }.map(\.labels)
    }

    /// By service, the number of its stored errors.
    private func storedCounts(_ harness: RouteHarness) async throws -> [String: String] {
        let query =
            #"sum by (service_name) (count_over_time({service_name=~".+"} |= "ERROR" [29d]))"#
        let time = WallClock.system.now() + .nanosecondsPerSecond
        let answer = await harness.get(
            "/loki/api/v1/query?time=\(time)&query=" + URLEscape.escaped(query))
        var counts: [String: String] = [:]
        for row in try #require(JSONValue(parsing: answer.text)["data"]?["result"]?.array) {
            counts[row["metric"]?["service_name"]?.string ?? ""] = row["value"]?[1]?.string
        }
        return counts
    }

    @Test(arguments: SeededRandom.seeds(4), [false, true])
    func `each line is stored once, or its service alerts`(seed: UInt64, setsLimits: Bool)
        async throws
    {
        var random = SeededRandom(seed: seed)
        let limits = Self.strictLimits.filter { _ in setsLimits && Bool.random(using: &random) }
        let harness = try RouteHarness(
            "retention: {period: 30d}\nlimits: {\(limits.joined(separator: ", "))}")
        var flaws: [String: Flaw] = [:]
        for door in Door.allCases {
            // Not a whole millisecond, so that every protocol recognizes a retry.
            let now = WallClock.system.now() | 1
            let samples = Flaw.allCases.shuffled(using: &random).prefix(8).map { flaw in
                flaws["\(door)-\(flaw)"] = flaw
                return Sample("\(door)-\(flaw)", flaw, now: now)
            }
            await send(samples, through: door, to: harness)
            await send(
                samples.filter { $0.time != nil }.shuffled(using: &random), through: door,
                to: harness)
        }
        let counts = try await storedCounts(harness)
        let alerted = Set(alerts(harness).map { $0["service_name"] ?? "" })
        #expect(alerted == Set(flaws.keys).subtracting(counts.keys), "seed \(seed)")
        #expect(counts.filter { $0.value != "1" } == [:], "seed \(seed)")
        if !setsLimits {
            #expect(
                alerted == Set(flaws.filter { $0.value == .beyondRetention }.keys), "seed \(seed)")
        }
    }

    @Test func `a request that is not decoded alerts, and stored pushes do not reset that`()
        async throws
    {
        let harness = try RouteHarness("server: {push_body_max: 1KiB}")
        #expect(
            await harness.push([["app": "a"]], line: String(repeating: "x", count: 2000)).status
                == 413)
        #expect(await harness.push([["app": "a"]], line: "\"").status == 400)
        let body = "{\"index\":{}}\nno JSON\n{\"index\":{}}\n{\"service.name\":\"b\"}\n"
        #expect(await harness.send(.post, "/elasticsearch/_bulk", body: body).status == 200)
        #expect(await harness.push([["app": "a"], ["app": "b"]]).status == 204)
        #expect(
            Set(alerts(harness).map { "\($0["reason"] ?? "") \($0["service_name"] ?? "")" }) == [
                "request_too_large ", "invalid_request ", "invalid_document b",
            ])
    }

    @Test
    func `the age limit is the retention of each stream, and labels of selectors do not move`()
        async throws
    {
        let folder = TemporaryFolder()
        let digest = CryptoHash.sha256.hexDigest(Array("secret".utf8))
        let credentials = folder.write(
            "credentials.yaml",
            """
            credentials:
              - {token: all, token_sha256: \(digest), rights: [push, read]}
              - {token: part, token_sha256: \(String(digest.reversed())), rights: [read], selectors: ['{zone!="x"}']}
            """)
        let overrides = folder.write(
            "overrides.yaml",
            #"defaults: {retention_stream: [{selector: '{tier="long"}', period: 90d}]}"#)
        let harness = try RouteHarness(
            "retention: {period: 30d}\nauth: {credentials_file: \(credentials)}\n"
                + "limits: {per_tenant_override_config: \(overrides)}")
        let headers = ["Authorization": "Bearer secret", "Content-Type": "application/json"]
        for (tier, status) in [("long", 204), ("short", 400)] {
            var sample = Sample(
                tier, .manyLabels, now: WallClock.system.now() - 40 * UTCDay.nanoseconds)
            sample.labels += [Label("tier", tier), Label("zone", "x")]
            let body = #"{"streams":[\#(text(sample, for: .json))]}"#
            let answer = await harness.send(
                .post, "/loki/api/v1/push", headers: headers, body: body)
            #expect(
                answer.status == status && (status == 204 || answer.text.contains(#"zone="x""#)))
        }
        // A stranger raises no alert.
        #expect(await harness.push([["app": "stranger"]]).status == 401)
        #expect(alerts(harness).map { $0["service_name"] } == ["short"])
    }
}
