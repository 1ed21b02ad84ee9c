import IngestRules
import LogModel
import LogQL
import LokiAPI

extension TenantLimits {
    /// Warnings about ingest rules that may affect other lines than their author means.
    public var ruleMistakes: [String] {
        let atIngestion = ingestRules.rules.compactMap { rule in
            rule.selector?.metadataMistake.map {
                "the selector of the ingest rule `\(rule.name)` \($0)"
            }
        }
        let removing = ageRules.flatMap(\.rules).filter { $0.action.kind != .redact }
        return atIngestion + removing.flatMap(mistakes)
            + ageRules.flatMap(\.rules).compactMap(lateAge) + levelMistakes + monthMistakes
            + missingAges
    }

    /// An earlier sample rule may keep some lines.
    private var missingAges: [String] {
        ingestRules.rules.prefix { $0.action.kind != .sample }.compactMap { rule in
            guard rule.action.kind == .drop, let query = rule.selector?.query, query.stages.isEmpty,
                query.matchers.allSatisfy({
                    $0.operation == .matches && [".+", ".*"].contains($0.value)
                })
            else { return nil }
            return "the ingest rule `\(rule.name)` drops every new line of `\(query)`: "
                + "to remove only old lines, add `after`"
        }
    }

    private var rulesByAge: [[IngestRule]] { [ingestRules.rules] + ageRules.map(\.rules) }

    private var levelMistakes: [String] {
        guard limits.push.discoverLogLevels else {
            return rulesByAge.joined().filter { $0.selector?.needsLevel == true }.map { rule in
                "the ingest rule `\(rule.name)` needs detected_level, which lines lack unless "
                    + "their client sends it: enable discover_log_levels"
            }
        }
        return rulesByAge.flatMap(IngestRule.sparingErrorsByLevel).map { rule in
            let fault = rule.isExemption ? "does not keep" : "removes"
            let remedy =
                rule.isExemption
                ? "put a rule with `rate: 1` and `| errors` before it"
                : "end its selector with `| search not errors`"
            return "the ingest rule `\(rule.name)` \(fault) errors that have no level, such as "
                + "stack traces: to keep all errors, \(remedy)"
        }
    }

    private func lateAge(of rule: IngestRule) -> String? {
        let matchers = rule.selector?.query.matchers ?? []
        let streams = retentionStreams.filter { !Self.areDisjoint(matchers, $0.matchers) }
        let periods = [config.retention.period] + streams.map(\.period)
        guard let age = rule.age, periods.allSatisfy({ $0 > 0 && $0 <= age }) else { return nil }
        return "the ingest rule `\(rule.name)` never applies, because its lines expire first: "
            + "lower `after`, or raise retention_period"
    }

    private func mistakes(ofAgeRule rule: IngestRule) -> [String] {
        let matchers = rule.selector?.query.matchers ?? []
        let exclusions = matchers.filter {
            $0.operation != .equal && $0.operation != .matches && !$0.value.isEmpty
        }
        let required = matchers.filter { !exclusions.contains($0) }.map(\.name) + ["service_name"]
        var problems = exclusions.map(\.name).filter { !required.contains($0) }.map { name in
            "of streams without the label \(name): if it is a field or metadata, filter it after the braces"
        }
        if limits.deletionMode != "filter-and-delete" {
            problems.append("although deletion_mode is \(limits.deletionMode)")
        }
        for stream in retentionStreams
        where stream.period == 0 && !Self.areDisjoint(matchers, stream.matchers) {
            problems.append(
                "that it selects of `\(stream.selector)`, although their retention period is 0")
        }
        return problems.map { "the ingest rule `\(rule.name)` also removes lines \($0)" }
    }

    private static func areDisjoint(_ first: [Matcher], _ second: [Matcher]) -> Bool {
        RetentionStream.contradictedName(in: first + second) != nil
    }
}

extension RuleSelector {
    /// Set if it tests structured metadata as if it were a stream label.
    var metadataMistake: String? {
        query.matchers.first { RetentionStream.metadataNames.contains($0.name) }.map { matcher in
            "cannot have \(matcher.name) in its braces, because it is structured metadata and not a stream "
                + "label: write `\(Stage.labelFilter(.string(matcher)))` after them"
        }
    }
}
