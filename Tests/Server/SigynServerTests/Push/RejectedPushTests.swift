import HTTPTypes
import LogModel
import LogStorage
import LokiAPI
import NIOCore
import TenantData
import Testing

@testable import HTTPServer
@testable import SigynServer

extension RejectedPush {
    init(
        _ reason: RejectionReason, tenant: String, identity: Identity? = .trusted,
        headers: HTTPFields = [:], isInternal: Bool = false
    ) {
        let head = HTTPRequest(
            method: .post, scheme: "http", authority: "x", path: "/", headerFields: headers)
        let origin = PushOrigin(
            request: RouteRequest(head, body: RequestBody(buffer: ByteBuffer())), tenant: tenant,
            identity: identity, isInternal: isInternal)
        self.init(origin: origin, part: PushRejections(reason).groups[0])
    }
}

extension PushRejections {
    fileprivate init(_ reason: RejectionReason) {
        self.init()
        add(reason, count: 2, of: Labels([Label("service_name", "shop")]), example: "rejected")
    }
}

@Suite struct RejectedPushTests {
    private static let doors = [
        "/loki/api/v1/push":
            #"{"streams":[{"stream":{"a":"b"},"values":[["\#(WallClock.system.now())","a long line"]]}]}"#,
        "/sigyn/api/v1/push?a=b": "a long line\n",
        "/otlp/v1/logs":
            #"{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"body":{"stringValue":"a long line"}}]}]}]}"#,
        "/elasticsearch/logs/_bulk": #"{"index":{}}\#n{"message":"a long line"}\#n"#,
    ]

    private static let limits: [(limit: String, reason: RejectionReason, label: String)] = [
        ("max_line_size: 5B", .lineTooLong, "invalid"),
        ("daily_ingestion_quota: 5B", .quota, "quota"),
        ("block_ingestion_until: 2100-01-01T00:00:00Z", .blocked, "blocked"),
        (
            "ingestion_rate_mb: 0.000001, ingestion_burst_size_mb: 0.000001", .rateLimited,
            "rate_limited"
        ),
        (
            "per_stream_rate_limit: 1B, per_stream_rate_limit_burst: 1B", .streamRateLimited,
            "stream_limited"
        ),
    ]

    @Test(arguments: limits)
    func `every protocol has the same reason and count in the log, metrics and activity`(
        limit: String, reason: RejectionReason, label: String
    ) async throws {
        let harness = try RouteHarness("limits: {\(limit)}")
        for (path, body) in Self.doors {
            let type = path.hasPrefix("/sigyn") ? "text/plain" : "application/json"
            _ = await harness.send(.post, path, headers: ["Content-Type": type], body: body)
        }
        let logged = harness.context.rejections.recent(now: WallClock.system.now())
        #expect(logged.map { "\($0.source.reason) \($0.entries)" } == ["\(reason.rawValue) 4"])
        let metrics = await harness.get("/metrics").text.split(separator: "\n")
        #expect(
            metrics.filter { $0.hasPrefix("sigyn_push_refused") } == [
                #"sigyn_push_refused_entries_total{reason="\#(label)"} 4"#
            ])
        #expect(rejectedEntries(of: harness, for: reason) == 4)
    }

    @Test func `metrics count the entries that a decoder rejects`() async throws {
        let harness = try RouteHarness()
        _ = await harness.send(.post, "/elasticsearch/_bulk", body: "{\"index\":{}}\nno JSON\n")
        #expect(await harness.get("/metrics").text.contains(#"{reason="invalid"} 1"#))
    }

    @Test func `unknown senders, imports and series are logged, but hold no alerts`() throws {
        let imported: HTTPFields = [try #require(HTTPField.Name(ImportHeader.name)): "1"]
        let cases: [(push: RejectedPush, fails: Bool, counts: Bool, isOwed: Bool)] = [
            (RejectedPush(.streamLimit, tenant: "a"), true, true, true),
            (RejectedPush(.streamLimit, tenant: "a", identity: nil), false, false, false),
            (RejectedPush(.streamLimit, tenant: "a", headers: imported), true, true, false),
            (RejectedPush(.streamLimit, tenant: "a", isInternal: true), false, false, false),
        ]
        for (push, fails, counts, isOwed) in cases {
            let harness = try RouteHarness()
            let services = harness.services
            services.intake.rejections.record(PushRejections(.streamLimit), of: push.origin)
            #expect(harness.context.rejections.recent(now: services.clock.now()).count == 1)
            #expect(services.store.failures[.limits("a")].isFailing == fails)
            #expect(rejectedEntries(of: harness, for: .streamLimit) == (counts ? 2 : 0))
            let progress = services.senders.activity.withProgress {
                $0.checkpoint(at: services.clock.now())["a"]
            }
            #expect((progress?.isEmpty == false) == isOwed)
        }
    }

    private func rejectedEntries(of harness: RouteHarness, for reason: RejectionReason) -> Int64 {
        let services = harness.services.senders.activity.merged().values.flatMap(\.services.values)
        return services.reduce(0) { $0 + ($1.rejections[reason.rawValue]?.entries ?? 0) }
    }
}
