import LogCatalog
import LogModel
import Logging
import Rules
import TestSupport
import Testing

@testable import LogStorage
@testable import ServerConfig
@testable import TenantData

/// The search for the results of rules that a request erases.
@Suite struct ResultSearchTests {
    /// One alert, whose label is a line.
    private final class OneAlert: ErasableRuleState {
        let rule: CompiledRule

        init() throws {
            let query = #"sum by (word) (count_over_time({s=~".+"} | pattern "<word>" [1h]))"#
            rule = try CompiledRule(Rule(.alert, "Seen", query))
        }

        func rules(of tenant: String) -> [CompiledRule] { [rule] }
        func quotedTexts(of tenant: String) -> [String] { [] }
        func annotatedResults(of tenant: String) -> [AnnotatedResult] { [] }
        func applyErasures() {}
        func holds(_ erased: ErasedText, of tenant: String) -> Bool { false }

        func resultLabels(of tenant: String) -> [Labels] {
            [Labels([Label("alertname", "Seen"), Label("word", "secret")])]
        }
    }

    @Test func `a search that is denied memory is repeated before any line is erased`() async throws
    {
        let simulation = try SimulatedStore()
        try await simulation.flush("secret", at: 1)
        try simulation.requestDelete("secret")
        var config = Config.Deletes()
        config.cancelPeriod = 0
        let pool = MemoryPool(limit: 1 << 30)
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let requests = try DeleteRequests(
            config, store: simulation.store, clock: simulation.time.clock, log: log, pool: pool)
        let state = try OneAlert()
        requests.follow(ruleState: { state })
        let pass = DeletePass(
            requests: requests, store: simulation.store, flushOthers: { [] },
            isStopping: { false }, log: log)

        let others = Reservation(in: pool)
        others.charge(pool.limit)
        pass.run()
        #expect(try simulation.lines() == ["secret"] && requests.records.count == 1)

        others.release(pool.limit)
        pass.run()
        #expect(try simulation.lines() == [])
        #expect(requests.records.contains { $0.finding == .label })
    }
}
