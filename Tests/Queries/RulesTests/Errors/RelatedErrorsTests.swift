import LogEngine
import LogModel
import Testing

@testable import Rules

@Suite struct RelatedErrorsTests {
    private typealias Lines = ComposedLines

    private let store = ErrorSimulation()
    /// About one failure a second, at uneven times.
    private let busy = (0..<55).map { (second: Int) -> Double in
        let hundredths: Int = second * second * 37 % 89
        return Double(second) + Double(hundredths) / 100
    }

    init() async throws {
        store.examinesRelations = true
        try await store.evaluate()
    }

    /// Returns the services of the next digest's errors. Those of related errors begin with `+`.
    private func digest() async throws -> [String] {
        let news = try await store.evaluate()
        return news.map {
            (store.followers.contains($0.sighting.id) ? "+" : "") + $0.sighting.latest.key.service
        }.sorted()
    }

    @Test func `an outage through three layers is one error for as long as it lasts`() async throws
    {
        for minute in 0..<40 {
            store.log("rates", Lines.certificate, at: busy)
            store.log("api", Lines.node("Error: rates answered 500"), at: busy.map { $0 + 0.002 })
            store.log("rates", Lines.access(500, "/rates"), at: busy)
            store.log("nginx", Lines.access(500), at: busy.map { $0.rounded(.down) })
            if minute >= 4 { store.log("nginx", Lines.access(500, "/rare"), at: [20]) }
            if minute == 20 { try store.restart() }
            #expect(try await digest() == (minute == 0 ? ["+api", "rates"] : []))
        }
    }

    @Test func `a withheld failure is announced when it occurs alone`() async throws {
        store.log("worker", Lines.sidekiqFail, at: [10], level: "info")
        store.log("worker", Lines.sidekiqException, at: [10.001], level: "warn")
        #expect(try await store.evaluate().map(\.sighting.latest.title) == ["failed"])
        _ = try await store.run(minutes: 2)
        for expected in [["job failed"], []] {
            store.log("worker", Lines.sidekiqFail, at: [10], level: "info")
            #expect(try await store.evaluate().map(\.sighting.latest.title) == expected)
        }
    }

    @Test func `a failure beside a known exception is not announced`() async throws {
        store.log("shop", Lines.keyError, at: [10])
        _ = try await store.run(minutes: 30)
        store.log("shop", Lines.keyError, at: [10.4])
        store.log("nginx", Lines.access(500), at: [10])
        #expect(try await digest() == [])
    }

    @Test func `a failure waits for an exception that is shipped later`() async throws {
        store.log("nginx", Lines.access(500), at: [59])
        #expect(try await digest() == [])
        store.log("shop", Lines.keyError, at: [-0.6])
        #expect(try await digest() == ["shop"])
        store.log("mail", Lines.access(500), at: [59])
        #expect(try await digest() == [])
        #expect(try await digest() == ["mail"])
    }

    @Test func `bare failures are announced once, also amid steady errors`() async throws {
        for minute in 0..<25 {
            store.log("batch", "ERROR a card was declined", at: busy)
            if minute >= 20 {
                store.log("nginx", Lines.access(500), at: [10, 17, 31])
                store.log("shop", Lines.railsCompleted, at: [10.2, 17.5, 31.1], level: "info")
            }
            let found = try await digest()
            if minute == 20 { #expect(found.map { $0.hasPrefix("+") } == [true, false]) }
            if minute > 20 { #expect(found == []) }
        }
    }

    @Test func `a restart is not announced, but a service that stays down is`() async throws {
        store.log("nginx", Lines.refused, at: [20, 21])
        store.log("nginx", Lines.access(502), at: [20, 21])
        #expect(try await store.run(minutes: 30).isEmpty)
        for expected in [["+nginx", "nginx"], []] {
            store.log("nginx", Lines.refused, at: busy)
            store.log("nginx", Lines.access(502), at: busy)
            let found = try await digest()
            #expect(found == expected)
        }
    }

    @Test func `the reason of a withheld error is no news in a later service`() async throws {
        let denial = "password authentication failed for user shop"
        store.log("postgres", Lines.postgres("terminating connection"), at: busy)
        store.log("postgres", Lines.postgres(denial), at: busy.map { $0 + 0.001 })
        #expect(try await digest() == ["+postgres", "postgres"])
        for _ in 0..<2 {
            store.log("shop", Lines.python("OperationalError: FATAL: " + denial), at: [10])
            #expect(try await digest() == [])
        }
    }

    @Test func `a crash loop is its exception`() async throws {
        for minute in 0..<30 {
            store.log("rates", Lines.goPanic, at: [5, 35])
            store.log("nginx", Lines.refused, at: busy.filter { $0 > 6 })
            store.log("nginx", Lines.access(502), at: busy.filter { $0 > 6 })
            #expect(try await digest() == (minute == 0 ? ["rates"] : []))
        }
    }

    @Test func `unrelated errors that begin together or during an outage are announced`()
        async throws
    {
        store.log("shop", Lines.keyError, at: busy)
        store.log("cart", Lines.python("KeyError: 'postcode'"), at: [0])
        store.log("mail", "ERROR the template is missing", at: busy.map { 55 - $0 })
        store.log("staged", Lines.keyError, at: [3], environment: "staging")
        store.log(
            "staged", Lines.python("KeyError: 'quantity'", file: "a"), at: [3], environment: "a")
        #expect(try await digest().filter { !$0.hasSuffix("staged") } == ["cart", "mail", "shop"])
        for minute in 0..<3 {
            store.log("shop", Lines.keyError, at: busy)
            if minute == 2 {
                store.log("api", Lines.node("Error: mail timed out"), at: busy.map { 55 - $0 })
            }
            let found = try await digest()
            #expect(found == (minute == 2 ? ["api"] : []))
        }
    }

    @Test func `an exception does not explain another environment`() async throws {
        store.log("shop", Lines.keyError, at: [10], environment: "staging")
        store.log("shop", Lines.access(500), at: [10], environment: "production")
        #expect(try await digest() == ["shop", "shop"])
    }

    @Test(arguments: [false, true])
    func `the same reason in a later service is announced only to other receivers`(
        hasOwnReceiver: Bool
    ) async throws {
        store.recipients = { hasOwnReceiver ? [$0.service] : ["chat"] }
        store.log("api", Lines.node("Error: Access denied, this account is locked"), at: [10])
        #expect(try await store.run(minutes: 3).count == 1)
        let later = "ERROR cannot price: Access denied, this account is locked"
        store.log("rates", later, at: [10])
        #expect(try await digest() == (hasOwnReceiver ? ["+rates"] : []))
        _ = try await store.run(minutes: 30)
        store.log("rates", later, at: [10])
        #expect(try await digest() == (hasOwnReceiver ? [] : ["rates"]))
    }
}
