import LogModel
import Rules

/// Evaluates the installed and the new versions of the recommended rules over the same past.
struct UpgradeBacktest {
    typealias Run = (RuleGroup, _ namespace: String, TimeRange) async throws -> [Backtest.Episode]

    private static let timeMax: Int64 = 30 * .nanosecondsPerSecond
    /// Each attempt covers this many times the range of the one before.
    private static let growth: Int64 = 4
    private static let episodesMax = 200

    /// The alerts of one version.
    private struct Side {
        var episodes: [Backtest.Episode] = []
        var formsIncidents = false

        mutating func add(_ episodes: [Backtest.Episode], of group: RuleGroup) {
            self.episodes += episodes
            formsIncidents = formsIncidents || group.formsIncidents
        }
    }

    private var range: TimeRange
    private var installed = Side()
    private var recommended = Side()

    /// Covers as much of the end of the range as fits into its time and into the query's timeout.
    init(_ upgrades: [RuleUpgrade], over asked: TimeRange, budget: Budget, run: Run) async throws {
        range = asked
        let length = asked.end.saturatingSubtract(asked.start)
        for divisor in [Self.growth * Self.growth, Self.growth, 1] {
            let began = budget.elapsed
            range = TimeRange(start: asked.end.saturatingSubtract(length / divisor), end: asked.end)
            installed = Side()
            recommended = Side()
            for upgrade in upgrades {
                let (old, new) = upgrade.compared
                for group in old {
                    installed.add(try await run(group, upgrade.namespace, range), of: group)
                }
                for group in new {
                    recommended.add(try await run(group, upgrade.namespace, range), of: group)
                }
            }
            let left = min(Self.timeMax - budget.elapsed, (budget.nanosecondsLeft ?? .max) / 2)
            if Self.growth * (budget.elapsed - began) > left { break }
        }
    }

    var json: JSONValue {
        .members([
            ("start", .text("\(range.start)")), ("end", .text("\(range.end)")),
            ("installed", Self.json(installed)), ("recommended", Self.json(recommended)),
        ])
    }

    /// The number of pages, the number of alerts by rule, and the newest episodes.
    private static func json(_ side: Side) -> JSONValue {
        let episodes = side.episodes
        let pages = Backtest.pageCount(of: episodes, formsIncidents: side.formsIncidents)
        let alerts = Dictionary(grouping: episodes.filter { $0.error == nil }, by: \.rule)
        let counts = alerts.sorted { $0.key < $1.key }.map {
            ($0.key, JSONValue.number("\($0.value.count)"))
        }
        let failures = Set(
            episodes.compactMap { episode in episode.error.map { "\(episode.rule): \($0)" } })
        let newest = alerts.values.joined().sorted { $0.start < $1.start }.suffix(episodesMax)
        return .members([
            ("pages", .number("\(pages)")), ("alerts", .members(counts)),
            ("episodes", BacktestRoutes.json(Array(newest))),
            ("failures", .array(failures.sorted().prefix(episodesMax).map(JSONValue.text))),
        ])
    }
}
