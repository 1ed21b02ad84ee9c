import LogEngine
import LogModel
import TestSupport
import Testing

@testable import Rules

@Suite struct CauseRankingTests {
    private typealias Lines = ComposedLines
    private static let second = Int64.nanosecondsPerSecond

    private static func line(_ text: String, of service: String = "shop") -> ExaminedLine {
        let entry = ResultEntry(time: 0, line: Array(text.utf8))
        return ExaminedLine(
            TailLine(labels: Labels([Label("service_name", service)]), entry: entry))
    }

    private static let ranks: [(String, ExaminedLine.Rank)] = [
        (Lines.access(500), .outcome), (Lines.access(499), .outcome),
        (Lines.railsCompleted, .outcome), (Lines.sidekiqFail, .outcome),
        (#"[GIN] 2026/03/01 - 10:00:03 | 500 |  2.6ms |  127.0.0.1 | GET  "/rates/4""#, .outcome),
        (#"{"level":"info","method":"GET","path":"/cart","status":503}"#, .outcome),
        (#"{"method":"GET","path":"/cart","status":500,"reason":"no stock"}"#, .relay),
        (Lines.refused, .effect), (Lines.timedOut, .effect),
        ("haproxy[126]: backend api has no server available!", .effect),
        ("AH01114: HTTP: failed to make connection to backend: 10.0.1.4", .effect),
        ("http: proxy error: dial tcp 10.0.1.4:80: connect: connection refused", .effect),
        ("shop.service: Failed with result 'exit-code'.", .effect),
        ("ERROR /rooms has failed with status code 500", .effect),
        (Lines.python("SystemExit: 1"), .effect),
        ("ERROR cannot load: dial tcp 10.0.1.5:5432: connect: connection refused", .relay),
        ("[2026-03-01 10:00:03 +0000] [7] [CRITICAL] WORKER TIMEOUT (pid:12)", .relay),
        (Lines.certificate, .message), (Lines.postgres("permission denied for table a"), .message),
        (Lines.keyError, .exception), (Lines.goPanic, .exception),
        (Lines.node("TypeError: fetch failed"), .exception),
        (Lines.java("java.sql.SQLException: the pool is exhausted"), .exception),
    ]

    @Test(arguments: ranks) func `a line has its rank`(text: String, rank: ExaminedLine.Rank) {
        #expect(Self.line(text).rank == rank)
    }

    /// The lines of one failure by service, the cause first.
    private static let failures: [[[String]]] = [
        [["shop", Lines.keyError], ["nginx", Lines.refused], ["nginx", Lines.access(502)]],
        [
            ["nginx", Lines.timedOut], ["nginx", Lines.access(504)],
            ["shop", Lines.railsCompleted],
        ],
        [["worker", Lines.sidekiqException], ["worker", Lines.sidekiqFail]],
        [
            ["rates", Lines.certificate], ["api", Lines.node("Error: rates answered 500")],
            ["edge", Lines.access(500)],
        ],
        [
            ["rates", Lines.goPanic], ["api", Lines.node("TypeError: fetch failed")],
            ["nginx", Lines.refused],
        ],
        [
            ["shop", Lines.python("psycopg2.errors.UndefinedColumn: column stock does not exist")],
            ["postgres", Lines.postgres("column stock does not exist")],
        ],
        [
            ["inn", Lines.java("java.net.SocketTimeoutException: Read timed out")],
            ["inn", "ERROR the page was not rendered"], ["nginx", Lines.timedOut],
        ],
        [
            ["shop", "[2026-03-01 10:00:03 +0000] [7] [CRITICAL] WORKER TIMEOUT (pid:12)"],
            ["shop", Lines.python("SystemExit: 1")], ["nginx", Lines.timedOut],
        ],
        [
            ["billing", Lines.java("java.lang.OutOfMemoryError: Java heap space")],
            ["web", Lines.node("AxiosError: Request failed with status code 503")],
            ["web", "ERROR cannot show the invoice"],
        ],
    ]

    @Test(arguments: failures, SeededRandom.seeds(6))
    func `the cause leads in any order`(failure: [[String]], seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let lines = failure.map { Self.line($0[1], of: $0[0]) }.shuffled(using: &random)
        #expect(lines.rankedAsCauses { $0 }.first?.line.text == failure[0][1])
    }

    @Test(arguments: [
        (Lines.sidekiqException, Lines.postgres("permission denied for table mails"), true),
        (Lines.sidekiqException, Lines.postgres("permission denied for table orders"), false),
        (Lines.keyError, Lines.python("KeyError: 'quantity'", file: "orders"), true),
        (Lines.keyError, Lines.python("KeyError: 'postcode'"), false),
        (
            Lines.node("Error: ER_LOCKED: Access denied, this account is locked"),
            "cannot price zone 6: Error 4151: Access denied, this account is locked", true
        ),
        (
            Lines.node("TypeError: Cannot read properties of undefined (reading 'map')"),
            Lines.node("TypeError: Cannot read properties of undefined (reading 'id')"), false
        ),
        ("ERROR cannot load the order: not found", "ERROR cannot send mail: not found", false),
        (Lines.access(500), Lines.access(500), false),
    ])
    func `lines restate each other only with the same reason`(
        one: String, other: String, isSame: Bool
    ) {
        #expect(Self.line(one).restates(Self.line(other)) == isSame)
        #expect(Self.line(other).restates(Self.line(one)) == isSame)
    }

    private static func suspect(
        _ text: String, of service: String = "shop", _ change: (inout Suspect) -> Void = { _ in }
    ) -> Suspect {
        var suspect = Suspect(
            keys: [], example: line(text, of: service), count: 40, first: 0, last: 0, expected: 0)
        suspect.isMajor = true
        suspect.isTimely = true
        change(&suspect)
        return suspect
    }

    @Test func `evidence comes before rank`() {
        let cause = Self.suspect("ERROR the disk is full") { $0.fit = .request }
        let weaker: [(inout Suspect) -> Void] = [
            { $0.isMajor = false }, { $0.isTimely = false }, { $0.expected = 40 },
        ]
        for weaken in weaker {
            let rival = Self.suspect(Lines.keyError, of: "cart", weaken)
            #expect([rival, cause].best.map(\.service) == ["shop"])
        }
        let ofOtherRoute = Self.suspect(Lines.keyError) { $0.count = 900 }
        #expect([ofOtherRoute, cause].best.map(\.example.rank) == [.message])

        let rare = Self.suspect(Lines.goPanic, of: "rates") { $0.isMajor = false }
        #expect([Self.suspect(Lines.refused), rare].best.map(\.service) == ["rates"])
        let own = Self.suspect(Lines.node("TypeError: fetch failed"))
        let unlinked = Self.suspect(Lines.certificate, of: "rates") { $0.isCoincident = true }
        #expect([unlinked, own].best.map(\.service) == ["shop"])
    }

    @Test(arguments: SeededRandom.seeds(30), [2, 30, 300])
    func `only an error of the same requests coincides`(seed: UInt64, count: Int) {
        var random = SeededRandom(seed: seed)
        func times(_ count: Int) -> [Timestamp] {
            (0..<count).map { _ in .random(in: 0..<300 * Self.second, using: &random) }.sorted()
        }
        let all = times(200)
        var own = Coincidence(failures: all.suffix(50))
        var unrelated = own
        own.add(all.map { $0 + 300_000 }[...])
        unrelated.add(times(10 * count)[...])
        #expect(own.isCertain)
        #expect(!unrelated.isSignificant)
    }
}
