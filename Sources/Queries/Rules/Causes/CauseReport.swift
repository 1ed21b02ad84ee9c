import LogModel
import LogQL
import LokiAPI

/// What an alert's page shows of its cause. The alert may have resolved long ago.
public struct CauseReport: Sendable {
    private static let errorsMax = 10

    private let rule: CompiledRule
    private var query: CauseQuery
    private let runbook: String

    /// Returns nil if the group has no such alerting rule that the reader may see.
    ///
    /// - Parameters:
    ///   - revision: tells rules of the same name apart.
    ///   - time: from when the alert became active until its end, or now.
    public init?(
        _ group: VisibleGroup, name: String, revision: String?, labels: Labels, time: TimeRange
    ) {
        let run = group.run
        let named = zip(run.group.rules, run.withPausedRules.rules).filter {
            $0.0.name == name && $0.0.kind == .alert && group.isListed($0.1)
        }
        let exact = named.first { run.group.revision(of: $0.0) == revision }
        var labels = labels
        labels["alertname"] = name
        let alike = named.first { $0.0.labels.allSatisfy { labels[$0.name] == $0.value } }
        let owner = named.first { group.alert(labels, of: $0.1) != nil }
        guard let evaluated = (exact ?? owner ?? alike ?? named.first)?.1 else { return nil }
        rule = evaluated.compiled
        let alert = group.alert(labels, of: evaluated)
        let series = alert?.series ?? rule.series(of: labels)
        let onset = alert?.onset.flatMap { $0 <= time.start ? $0 : nil }
        query = CauseQuery(
            rule, series: series, in: time, offset: run.group.queryOffset, onset: onset)
        runbook = rule.runbook(for: series, at: time.start)
    }

    /// Returns the report for this alert and others of its incident.
    func including(_ others: some Sequence<CauseReport>) -> CauseReport {
        var report = self
        report.query = query.including(others.map(\.query))
        return report
    }

    /// Returns the body of `GET /sigyn/api/v1/alerts/cause`. A step that fails adds a warning.
    public func json(from logs: any CauseLogs) async throws -> [UInt8] {
        var finder = try CauseFinder(query, in: logs, isForPage: true)
        var warnings = Set<String>()
        for step in CauseFinder.Step.allCases {
            do { try await finder?.run(step) } catch let error as APIError {
                warnings.insert("the cause may be incomplete: " + error.message)
            }
        }
        let cause = finder?.cause ?? Cause()
        var object = JSONObject()
        object.objectOrNull("lines", finder?.lines) { lines, object in
            object.string(
                "search", lines.search(of: rule.meaning, example: finder?.sample.first?.allLabels))
            object.string("query", lines.query.description)
        }
        object.objectOrNull("scope", finder?.ownSelector) { matchers, object in
            let selector = LogQuery(matchers: matchers).description
            object.string("search", matchers.searchText ?? selector)
            object.string("query", selector)
        }
        object.objects("errors", Array(cause.errors.prefix(Self.errorsMax))) { error, object in
            Self.write(error.quote, to: &object)
            object.string("term", error.term)
            object.string("service", error.service)
            object.int("count", error.count)
            object.string("change", error.change.rawValue)
        }
        object.objectOrNull("deployment", cause.deployment) { deployment, object in
            object.string("service", deployment.service)
            object.string("version", deployment.version)
            object.string("at", RFC3339.text(deployment.time))
        }
        object.objectOrNull("quote", finder?.quote, Self.write)
        if let time = cause.lastLine { object.string("lastLine", RFC3339.text(time)) }
        object.string("runbook", runbook)
        object.strings("warnings", warnings.sorted())
        return object.closed
    }

    private static func write(_ quote: Quote, to object: inout JSONObject) {
        object.string("headline", quote.headline)
        object.string("place", quote.place ?? "")
    }
}

extension CompiledRule {
    /// Returns an alert's labels without those that the rule has added.
    fileprivate func series(of labels: Labels) -> Labels {
        var series = labels
        series["alertname"] = nil
        let grouped = AlertLines(self, series: Labels())?.labels.map(\.name) ?? []
        for name in rule.labels.map(\.name) {
            series[name] = grouped.contains(name) ? labels["exported_" + name] ?? labels[name] : nil
            series["exported_" + name] = nil
        }
        return series
    }

    fileprivate func runbook(for series: Labels, at time: Timestamp) -> String {
        let template = annotations.last { ["runbook", "runbook_url"].contains($0.name) }?.template
        let data = AlertData(
            labels: meaning.templateLabels(of: series), value: .nan, time: time,
            externalLabels: Labels(), externalURL: "")
        guard case .text(let text) = template?.expanded(data, answers: [:]) else { return "" }
        return text
    }
}

extension JSONObject {
    fileprivate mutating func objectOrNull<Value>(
        _ name: String, _ value: Value?, _ write: (Value, inout JSONObject) -> Void
    ) {
        guard let value else { return null(name) }
        object(name) { write(value, &$0) }
    }
}
