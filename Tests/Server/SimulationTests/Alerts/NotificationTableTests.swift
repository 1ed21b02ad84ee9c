import TestSupport
import Testing

/// What happens to one service and its rule, and the notifications that follow.
///
/// Times are minutes. `5-10` is an alert that is sent at 5 and resolved at 10, and `*` marks one
/// that names its period.
@Suite struct NotificationTableTests {
    enum Step {
        /// Time passes until this minute.
        case until(Int, UndecidedWorld.Server = .up)
        case restart
        /// The next evaluations are so many minutes ahead of the senders' clocks.
        case clockAhead(Int)
        case edit(String)
        /// Queries for these minutes fail.
        case broken(Range<Int>)
        /// Further failures of these minutes arrive now.
        case deliver(Range<Int>)
    }

    struct Row: CustomTestStringConvertible {
        let testDescription: String
        let rule: String
        let service: UndecidedWorld.Service
        let steps: [Step]
        /// With the `max_lateness` `0s`, `auto` and `40m`.
        let expected: [String]

        init(
            _ name: String, _ rule: String, _ service: UndecidedWorld.Service, _ steps: [Step] = [],
            expected: String...
        ) {
            testDescription = name
            self.rule = rule
            self.service = service
            self.steps = steps
            self.expected = expected
        }
    }

    private static let lines = #"sum by (service_name) (count_over_time({job="app"} [3m]))"#
    private static let errors =
        #"sum by (service_name) (count_over_time({job="app"} |= "502" [3m]))"#
    private static let count = "expr: '\(errors) > 4'"
    private static let ratio = "expr: '\(errors) / \(lines) > 0.5', for: 2m"
    private static let unusual = """
        search: '{job="app"}', measure: 'count("502") / count()', by: service, above: 5%, window: 4m, unusual: true
        """
    private static let absent = #"expr: 'absent_over_time({job="app"} [3m])'"#

    private static func service(
        failing: [Range<Int>] = [], dead: Range<Int> = 0..<0, late: Int = 0, retries: Bool = true
    ) -> UndecidedWorld.Service {
        UndecidedWorld.Service(name: "a", lateness: late, retryTime: 2, retries: retries) { at in
            dead.contains(at) ? .dead : failing.contains { $0.contains(at) } ? .failing : .healthy
        }
    }

    private static let outage = service(failing: [10..<20])
    private static let lateOutage = service(failing: [10..<20], late: 8)

    private static let punctual = [
        Row("a healthy service", count, service(), expected: "", "", ""),
        Row("a count", count, outage, expected: "12-22", "12-22", "12-23*"),
        Row("a ratio with for", ratio, outage, expected: "14-22", "14-22", "14-23*"),
        Row("a failure shorter than for", ratio, service(failing: [10..<12]), expected: "", "", ""),
        Row(
            "two failures", count, service(failing: [10..<14, 18..<22]), expected: "12-16 20-24",
            "12-16 20-24", "12-17* 20-25*"),
        Row(
            "keep_firing_for joins them", count + ", keep_firing_for: 4m",
            service(failing: [10..<14, 18..<22]), expected: "12-28", "12-28", "12-29*"),
        Row(
            "a failure before the rule", count, service(failing: [-20 ..< -10]), expected: "", "",
            ""),
        Row(
            "an older failure that goes on", ratio, service(failing: [-20..<9]), expected: "3-11",
            "3-11", "3-12*"),
    ]

    private static let late = [
        Row("a late count", count, lateOutage, expected: "", "20-30*", "20-31*"),
        Row("a late ratio", ratio, lateOutage, expected: "", "22-30*", "21-31*"),
        Row("a late unusual share", unusual, lateOutage, expected: "21-32*", "21-32*", "21-33*"),
        Row("a late but healthy service", absent, service(late: 8), expected: "1-", "", ""),
        Row(
            "one late file", count, service(), [.until(40), .deliver(10..<15)], expected: "",
            "41-42*", "41-42*"),
        Row(
            "a file beyond the horizon", count, service(), [.until(85), .deliver(5..<10)],
            expected: "", "", ""),
        Row(
            "a file that extends a known period", count, outage, [.until(35), .deliver(20..<25)],
            expected: "12-22", "12-22", "12-23*"),
        Row(
            "two periods in one file", count, service(),
            [.until(40), .deliver(10..<13), .deliver(30..<33)], expected: "", "41-42* 43-44*",
            "41-42*"),
        Row(
            "four periods in one file", count, service(),
            [.until(40)] + [5, 13, 21, 29].map { .deliver($0..<$0 + 2) }, expected: "", "41-42*",
            "41-42*"),
        Row(
            "an old period during an alert", count, service(failing: [30..<50]),
            [.until(40), .deliver(10..<15)], expected: "32-52", "32-52 53-54*", "32-* 41-53*"),
    ]

    private static let missing = [
        Row(
            "a service stops", absent, service(dead: 10..<30), expected: "13-31", "13-31", "43-44*"),
        Row(
            "a service stops for good", absent, service(dead: 10..<999), expected: "13-", "13-",
            "53-*"),
        Row(
            "a failing service stops", count, service(failing: [10..<20], dead: 20..<999),
            expected: "12-22", "12-22", "12-62*"),
        Row(
            "pushes are rejected", absent, service(), [.until(5), .until(25, .rejecting)],
            expected: "", "", ""),
        Row(
            "a failure while pushes are rejected", count, outage,
            [.until(5), .until(25, .rejecting)], expected: "28-29*", "28-29*", "28-29*"),
        Row(
            "an alert outlasts rejected pushes", ratio, service(failing: [2..<30]),
            [.until(10), .until(20, .rejecting)], expected: "6-32", "6-32", "6-33*"),
        Row(
            "the sender drops its lines", count, service(failing: [2..<30], retries: false),
            [.until(10), .until(20, .rejecting)], expected: "4-32", "4-32", "4-33*"),
    ]

    private static let restarts = [
        Row(
            "a restart while pending", ratio, outage, [.until(13), .restart], expected: "14-22",
            "14-22", "14-23*"),
        Row(
            "a restart while firing", count, outage, [.until(15), .restart], expected: "12-22",
            "12-22", "12-23*"),
        Row(
            "a restart afterwards", count, lateOutage, [.until(35), .restart], expected: "",
            "20-30*", "20-31*"),
        Row(
            "a late alert and a restart", count, lateOutage, [.until(24), .restart], expected: "",
            "20-30*", "20-31*"),
        Row(
            "a failure in downtime", ratio, outage, [.until(5), .until(25, .down)],
            expected: "28-29*", "28-29*", "28-29*"),
        Row(
            "a recovery in downtime", count, outage, [.until(15), .until(30, .down)],
            expected: "12-33", "12-33", "12-33*"),
    ]

    private static let clocks = [
        Row(
            "a clock that is ahead for a while", count + ", for: 1m, keep_firing_for: 30m",
            service(failing: [10..<30]),
            [.until(15), .clockAhead(10), .until(17), .clockAhead(0)], expected: "13-62", "13-62",
            "13-63*")
    ]

    private static let edits = [
        Row(
            "a new annotation", count, outage,
            [.until(15), .edit(count + ", annotations: {a: b}")], expected: "12-22", "12-22",
            "12-23*"),
        Row(
            "a new label", count, outage, [.until(15), .edit(count + ", labels: {a: b}")],
            expected: "12-16 16-22", "12-16 16-22", "12-16* 16-23*"),
        Row(
            "a longer for", count, outage, [.until(13), .edit(count + ", for: 5m")],
            expected: "12-14 17-22", "12-14 17-22", "12-14* 19-23*"),
        Row(
            "a higher threshold", count, outage, [.until(15), .edit("expr: '\(errors) > 99'")],
            expected: "12-16", "12-16", "12-16*"),
        Row(
            "a lower threshold after a failure", "expr: '\(errors) > 99'", outage,
            [.until(30), .edit(count)], expected: "", "", ""),
        Row(
            "a shorter for after a failure", count + ", for: 20m", outage,
            [.until(30), .edit(count)], expected: "", "", ""),
    ]

    private static let failures = [
        Row(
            "queries fail during an alert", count, outage, [.broken(14..<17)], expected: "12-22",
            "12-22", "12-23*"),
        Row(
            "queries fail at its start", count, outage, [.broken(9..<15)], expected: "15-22",
            "15-22", "15-23*"),
        Row(
            "queries fail at its end", count, outage, [.broken(18..<28)], expected: "12-28",
            "12-28", "12-31*"),
        Row(
            "queries of a late source fail", count, lateOutage, [.broken(14..<17)], expected: "",
            "20-30*", "20-31*"),
    ]

    @Test(.slow, arguments: punctual + late + missing + restarts + clocks + edits + failures)
    func `the steps give the expected notifications`(row: Row) async throws {
        var found: [String] = []
        for lateness in ["0s", "auto", "40m"] {
            found.append(try await notifications(of: row, lateness: lateness))
        }
        #expect(found == row.expected)
    }

    private func notifications(of row: Row, lateness: String) async throws -> String {
        func group(_ rule: String) -> String {
            "max_lateness: \(lateness)\nrules:\n- {alert: A, \(rule)}"
        }
        let world = try UndecidedWorld(group(row.rule), [row.service])
        for step in row.steps + [.until(90)] {
            switch step {
            case .until(let minute, let server): try await world.pass(until: minute, server)
            case .clockAhead(let minutes): world.clockError = minutes
            case .restart: try world.restart()
            case .edit(let rule): try world.edit(group(rule))
            case .broken(let minutes):
                world.broken = minutes
                world.expectsRuleErrors = true
            case .deliver(let minutes):
                world.push(minutes, of: UndecidedWorld.Service(name: "a") { _ in .failing })
            }
        }
        let incidents = world.incidents.map { incident in
            "\(incident.pagedAt)-\(incident.closedAt?.description ?? "")"
                + (incident.isAboutPast ? "*" : "")
        }
        return incidents.joined(separator: " ")
    }
}
