import LogEngine
import LogModel
import LogQL
import LokiAPI
import Rules

extension FuzzTarget {
    /// A rule file, a line `---`, then log lines, through evaluation, alert templates and notifications. Every body is valid JSON, the
    /// groups read back from their YAML, and the alert state is restored as it was saved.
    static let rules = FuzzTarget(name: "rules", lengthMax: 2048) { input in
        let separator = input.firstRange(of: Array("\n---\n".utf8)) ?? input.count..<input.count
        guard let groups = try? RuleGroupReader().file(Array(input[..<separator.lowerBound])).groups else { return nil }
        for group in groups where (try? RuleGroupReader().group(Array(group.yaml.utf8)).group) != group {
            return "the group does not read back from \(group.yaml)"
        }
        var lines = LineSnapshot(labels: Labels([Label("app", "fuzz"), Label("level", "info")]), start: FuzzEntries.now - 1_000_000_000)
        lines.append(lines: Array(input[separator.upperBound...]))
        return FuzzEngine.wait { [lines] in
            for group in groups {
                if let objection = await RulesRun.objection(group, lines) { return objection }
            }
            return nil
        }
    }
}

private enum RulesRun {
    static func objection(_ group: RuleGroup, _ lines: LineSnapshot) async -> String? {
        // Templates in the labels of a group are parsed only here.
        guard var run = try? GroupRun(group) else { return nil }
        let engine = FuzzEngine.engine()
        let evaluation = RuleEvaluation(
            clock: WallClock { FuzzEntries.now }, externalLabels: Labels([Label("site", "a")]), externalURL: "http://localhost/logs"
        ) { query, time in
            switch try? await engine.runInstant(InstantQueryRequest(query: query, time: time), over: lines).0 {
            case .vector(let samples): .samples(samples.map { RuleSample($0.labels, $0.value) })
            case .scalar(_, let value): .samples([RuleSample(Labels(), value)])
            default: .failed("the query failed")
            }
        }
        let interval = group.interval > 0 ? group.interval : 60 * .nanosecondsPerSecond
        let slots = EvaluationSlots(interval: interval, tenant: "t", namespace: "n", group: group.name)
        let next = slots.next(after: FuzzEntries.now)
        // By the last evaluation the lines have left most ranges, so alerts resolve.
        for time in [FuzzEntries.now, next, next + 3600 * .nanosecondsPerSecond] {
            _ = WriteRequestBody.snappy(await run.evaluate(at: time, evaluation).samples)
            for body in bodies(&run, at: time, interval: interval) {
                var reader = JSONReader(body)
                do { try reader.skip() } catch { return "\(error): \(String(decoding: body, as: UTF8.self))" }
            }
            guard let saved = GroupSnapshot(run).text else { return "no alert state" }
            let restored: String?
            do { restored = try GroupSnapshot(restoring: saved, into: run).text } catch { return "\(error): \(saved)" }
            if restored != saved { return "\(saved) is restored as \(restored ?? "")" }
        }
        return nil
    }

    /// Returns the notifications that are due, and the responses of the rule routes.
    private static func bodies(_ run: inout GroupRun, at time: Timestamp, interval: Int64) -> [[UInt8]] {
        var bodies = VisibleGroup(run, to: nil).alertsJSON + [run.json(namespace: "n", interval: interval)].compactMap { $0 }
        var routes = AlertRoutes()
        (routes.alertmanagers, routes.direct) = (["a"], [DirectReceiver(name: "c", wantsContext: true)])
        for notification in NotificationPlanner(routes, at: time, interval: interval).plan(&run) {
            let message = ChatMessage(notification)
            bodies += [AlertmanagerBody.json(notification.notices), WebhookBody.json(notification, tenant: "t", externalURL: "")]
            bodies += [message.slack, message.discord, message.teams]
        }
        return bodies
    }
}
