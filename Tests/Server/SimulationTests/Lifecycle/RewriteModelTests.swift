import Documents
import Glibc
import LogCatalog
import LogModel
import LogSegments
import LogSnapshots
import Logging
import LokiAPI
import Synchronization
import TestSupport
import Testing

@testable import LogStorage
@testable import ServerConfig
@testable import TenantData

/// Rules with `after` and redaction requests on a simulated store.
@Suite(.slow) struct RewriteModelTests {
    private static let day = UTCDay.nanoseconds
    /// The expression also matches its own result.
    static let rules = """
        - {name: debug, action: drop, after: 3d, selector: '{s=~".+"} |= "debug"'}
        - {name: trace, action: sample, after: 3d, selector: '{s=~".+"} |= "trace"', rate: 0.5}
        - {name: users, action: redact, after: 5d, expression: 'user=(.)'}
        """

    private final class MemoryRules: RuleCatalog {
        private let state = Mutex(RuleState())

        func rules() -> RuleState { state.withLock { $0 } }

        func commit(_ change: RuleChange) -> CommitOutcome {
            state.withLock { change.records.apply(to: &$0.records) }
            return .done
        }
    }

    struct Entry: Hashable {
        var stream = "a"
        var time: Timestamp
        var line: String
    }

    final class Server {
        var simulation: SimulatedStore
        private let documents = MemoryRules()
        private(set) var pass: DeletePass

        init(rules: String = "", bucket: TestBucket? = nil) throws {
            var options = SimulatedStore.options
            options.retentionGrace = day
            simulation = try SimulatedStore(options: options, bucket: bucket)
            pass = try simulation.deletePass()
            try start(rules: rules)
        }

        func start(rules: String) throws {
            let items = rules.split(separator: "\n").map { "    \($0)\n" }.joined()
            let overrides = try OverridesFile.parse(
                "defaults:\n  ingest_rules:\n" + items, name: "test", over: Config())
            let (store, log) = (simulation.store, pass.log)
            let documents = DocumentStore(directory: "", shared: documents)
            let ledger = RewriteLedger(store: documents, log: log)
            try documents.reload()
            let ageRules = AgeRules(store: store, ledger: ledger) {
                overrides.limits(of: $0).ageRules
            }
            let requests = try DeleteRequests(
                Config.Deletes(), store: store, clock: simulation.time.clock, log: log,
                ageRules: ageRules)
            store.erasure.followDeletes { requests.follow($0) }
            store.retention.setPolicy(overrides.retention)
            try store.erasure.prepare()
            store.retention.publish()
            pass = DeletePass(
                requests: requests, store: store, flushOthers: { [] }, isStopping: { false },
                log: log)
        }

        func push(_ entries: [Entry], flushes: Bool = true) async throws {
            let batches = entries.map { entry in
                var columns = EntryColumns()
                columns.append(time: entry.time, line: entry.line)
                return StreamBatch(labels: Labels([Label("s", entry.stream)]), entries: columns)
            }
            try await EntryWriter(pass.requests).append(PushedEntries(batches), tenant: "t")
            if flushes { try await simulation.flush() }
        }

        func redact(_ expression: String, filter: String = "") async throws {
            let redaction = try Redaction(
                ["selector": #"{s="a"}"# + filter, "expression": expression], time: .all)
            _ = try await pass.requests.create(redaction, tenant: "t", within: .all)
        }

        func work(days: Int64) {
            simulation.turn(days * day)
            simulation.store.retention.publish()
            pass.run()
        }

        func rows() throws -> [String] { try simulation.rows().sorted() }
    }

    @Test(arguments: SeededRandom.seeds(32, byDefault: [1, 2]))
    func `retries, late lines, merges, kills and a full disk do not change the result`(seed: UInt64)
        async throws
    {
        var random = SeededRandom(seed: seed)
        let kinds = ["debug ", "trace user=", "user=", "pin=", "public "]
        let entries = (0..<60).map { number in
            Entry(
                stream: Bool.random(using: &random) ? "a" : "b",
                time: .random(in: 1...3, using: &random),
                line: kinds[number % kinds.count] + "\(Int.random(in: 0...5, using: &random))")
        }
        let server = try Server(rules: Self.rules)
        // The request must find its lines stored.
        try await server.push(entries.filter { $0.line.hasPrefix("pin") })
        try await server.redact(#"pin=(\d)"#)
        for _ in 0..<30 {
            switch Int.random(in: 0..<8, using: &random) {
            case 0...2: try await server.push(Array(entries.shuffled(using: &random).prefix(15)))
            case 3: _ = try server.simulation.merge()
            case 4: server.work(days: 1)
            default:
                server.simulation.disk.fail(at: .random(in: 0..<60, using: &random), .error(ENOSPC))
                server.work(days: 1)
                server.simulation.disk.heal()
                try server.simulation.kill()
                try server.start(rules: Self.rules)
            }
        }
        for _ in 0..<3 { server.work(days: 3) }
        try await server.push(entries)

        let undisturbed = try Server(rules: Self.rules)
        try await undisturbed.push(entries.filter { $0.line.hasPrefix("trace") })
        undisturbed.work(days: 9)
        let expected = try (undisturbed.rows() + Set(entries).compactMap(Self.unsampledRow))
            .sorted()
        #expect(try server.rows() == expected && server.simulation.processedRequests.count == 1)
        while try server.simulation.merge() {}
        let objects = server.simulation.namedObjects
        server.work(days: 1)
        #expect(try server.rows() == expected && server.simulation.namedObjects == objects)
    }

    private static func unsampledRow(_ entry: Entry) -> String? {
        if entry.line.hasPrefix("debug") || entry.line.hasPrefix("trace") { return nil }
        let isMasked =
            entry.line.hasPrefix("user") || entry.line.hasPrefix("pin") && entry.stream == "a"
        return "\(entry.stream) \(entry.time) "
            + (isMasked ? entry.line.dropLast() + "[REDACTED]" : entry.line)
    }

    @Test(arguments: ["user=1", "pin=1", "trace"])
    func `duplicates count once at every step of a rewrite`(line: String) async throws {
        let server = try Server(rules: Self.rules)
        let entries = (1...20).map { Entry(time: $0, line: line) }
        for _ in 0..<3 { try await server.push(entries) }
        if line == "pin=1" { try await server.redact(#"pin=(\d)"#) }
        server.simulation.turn(9 * Self.day)
        let store = server.simulation.store
        store.retention.publish()
        try await server.push(entries)
        let check = { @Sendable in
            let lines = try? SimulatedServer.lines(
                of: store.snapshot(tenant: "t"), LabelMatching([]), without: [])
            #expect(line == "trace" ? (1...20).contains(lines?.count ?? 0) : lines?.count == 20)
            return false
        }
        DeletePass(
            requests: server.pass.requests, store: store, flushOthers: { [] }, isStopping: check,
            log: server.pass.log
        ).run()
        #expect(try server.rows().allSatisfy { $0.contains("REDACTED") || $0.contains("rate=0.5") })
    }

    @Test(arguments: ["user=1", "trace"])
    func `a rewritten retry counts once beside its original, also after a merge`(line: String)
        async throws
    {
        let server = try Server(rules: Self.rules)
        let entries = (1...20).map { Entry(time: $0, line: line) }
        try await server.push(entries)
        let stored = try server.rows()
        server.simulation.turn(9 * Self.day)
        server.simulation.store.retention.publish()
        for _ in 0..<4 { try await server.push(entries) }
        #expect(try server.rows() == stored)
        #expect(try server.simulation.merge())
        #expect(try server.rows() == stored)
    }

    @Test func `a clock jump ages nothing, and a new rule waits for the grace period`() async throws
    {
        let server = try Server(rules: Self.rules)
        try await server.push([Entry(time: 1, line: "debug"), Entry(time: 1, line: "public")])
        server.simulation.time.jump(100 * Self.day)
        server.work(days: 0)
        #expect(try server.rows().count == 2)
        server.simulation.time.jump(-100 * Self.day)
        server.work(days: 4)
        try server.start(rules: Self.rules.replacing("debug", with: "public"))
        server.work(days: 0)
        #expect(try server.rows() == ["a 1 public"])
        server.work(days: 1)
        #expect(try server.rows() == [])
    }

    @Test func `downtime does not count towards the wait of a rule`() async throws {
        let server = try Server()
        try await server.push([Entry(time: 1, line: "debug")])
        server.work(days: 4)
        try server.start(rules: Self.rules)
        server.simulation.turn(2 * Self.day)
        try server.simulation.kill()
        try server.start(rules: Self.rules)
        server.work(days: 0)
        #expect(try server.rows() == ["a 1 debug"])
    }

    @Test func `a suspended rule begins its wait again, and the active ones go on`() async throws {
        let rules = Self.rules + "\n- {name: typo, action: drop, after: 3m, selector: '{s=\"a\"}'}"
        let server = try Server(rules: Self.rules)
        try await server.push([Entry(time: 1, line: "debug"), Entry(time: 1, line: "public")])
        try server.start(rules: rules)
        server.simulation.store.retention.suspendWaitingAgeRules()
        for days: Int64 in [0, 2, 2] { server.work(days: days) }
        try server.start(rules: rules)
        server.work(days: 0)
        #expect(try server.rows() == ["a 1 public"])
        server.work(days: 1)
        #expect(try server.rows() == [])
    }

    @Test(arguments: ["n=x", "n=x trace_id=", "trace_id=x"])
    func `a second sample of masked lines has its rate`(prefix: String) async throws {
        let server = try Server(
            rules: """
                - {name: half, action: sample, after: 1d, selector: '{s="a"}', rate: 0.5, by: trace_id}
                - {name: mask, action: redact, after: 2d, expression: '=(x\\d*)'}
                - {name: quarter, action: sample, after: 3d, selector: '{s="a"}', rate: 0.25, by: trace_id}
                """)
        try await server.push((1...1000).map { Entry(time: Int64($0), line: "\(prefix)\($0)") })
        server.work(days: 4)
        let rows = try server.rows()
        #expect((210...290).contains(rows.count) && rows.allSatisfy { $0.contains("[REDACTED]") })
    }

    @Test(arguments: [0, 12 * hour])
    func `a mask does not hide text from a later redaction`(delay: Int64) async throws {
        let server = try Server()
        let lines = [
            "ann pin=1", "ann:word", "ann-tail", "anna and bob", #"{"n":770880}"#, "pin=2",
        ]
        try await server.push(lines.map { Entry(time: 1, line: $0) })
        try await server.redact("ann|77")
        server.simulation.turn(delay)
        try await server.redact(#"pin=(\d)"#, filter: #" |= "ann""#)
        try await server.redact(#"ann:(\w+)"#)
        try await server.redact("n-tail|bob|88")
        server.simulation.turn(13 * hour)
        for days: Int64 in [0, 0, 1, 1] { server.work(days: days) }
        let masked = ["X pin=X", "X:X", "X", "Xa and X", #"{"n":"X0X0"}"#]
        let expected =
            masked.map { "a 1 \($0.replacing("X", with: "[REDACTED]"))" } + ["a 1 pin=2"]
        #expect(
            try server.rows() == expected.sorted() && server.simulation.processedRequests.count == 4
        )
    }

    @Test func `a rule does not hide text from a pending redaction`() async throws {
        let server = try Server(rules: Self.rules)
        try await server.push([Entry(time: 1, line: "user=1 pin=2")])
        server.simulation.turn(9 * Self.day)
        try await server.redact(#"pin=(\d)"#, filter: #" |= "user=1""#)
        for days: Int64 in [0, 2, 1] { server.work(days: days) }
        #expect(try server.rows() == ["a 1 user=[REDACTED] pin=[REDACTED]"])
    }

    @Test func `a mask does not take a line away from a later delete request`() async throws {
        let server = try Server(rules: Self.rules)
        try await server.push([Entry(time: 1, line: "user=1"), Entry(time: 1, line: "user=2")])
        server.simulation.turn(9 * Self.day)
        try server.simulation.requestDelete("user=1")
        try server.start(rules: Self.rules)
        for days: Int64 in [0, 2, 1] { server.work(days: days) }
        #expect(try server.rows() == ["a 1 user=[REDACTED]"])
    }

    @Test(arguments: [false, true])
    func `the end marker of a series does not name an erased customer`(isProcessed: Bool)
        async throws
    {
        let server = try Server()
        let requests = server.pass.requests
        func record(_ line: String) async throws {
            var columns = EntryColumns()
            columns.append(time: server.simulation.time.now, line: line)
            let batches = ["erased", "other"].map {
                StreamBatch(
                    labels: Labels([Label("__metric__", "m"), Label("s", $0)]), entries: columns)
            }
            try await EntryWriter(requests).append(
                PushedEntries(batches), tenant: "t", isRecord: true)
            try await server.simulation.flush()
        }
        try await record(SampleLine.text(1))
        let now = server.simulation.time.now
        // Its cancel period ends within the day in which ends are covered.
        let request = DeleteRecord(
            id: "request", tenant: "t", query: #"{__metric__="m", s="erased"}"#, start: 0,
            end: now, created: now - Self.day + hour)
        try await requests.add(request)
        let delay = isProcessed ? 2 * hour : 1
        server.simulation.turn(delay)
        for _ in 0..<2 { server.work(days: 0) }
        #expect(try server.simulation.processedRequests == (isProcessed ? ["request"] : []))
        try await record(SampleLine.end)
        for _ in 0..<2 { server.work(days: 1) }
        let expected = [
            "other \(now) \(SampleLine.text(1))", "other \(now + delay) \(SampleLine.end)",
        ]
        #expect(try server.rows() == expected.sorted())
    }

    @Test func `after a restart no examined segment is read again`() async throws {
        let server = try Server(rules: Self.rules)
        try await server.push([Entry(time: 1, line: "user=1")])
        server.work(days: 9)
        try server.simulation.kill()
        try server.start(rules: Self.rules)
        server.work(days: 0)
        let store = server.simulation.store
        #expect(store.erasure.segments(tenant: "t", in: .all).map(store.cache.isOpen) == [false])
    }
}
