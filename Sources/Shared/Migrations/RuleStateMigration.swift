import LogModel

/// Converts the alert state, silences and agent records of earlier releases to today's JSON
/// (docs/format/rules.md). Today's form passes unchanged, and so does whatever is invalid.
public enum RuleStateMigration {
    /// - Parameters:
    ///   - eventRules: the names of the group's rules on `new_errors`.
    ///   - maxLateness: the group's, in nanoseconds.
    public static func alertState(_ json: JSONValue, eventRules: [String], maxLateness: Int64)
        -> JSONValue
    {
        let outbox = json["outbox"]?.converting("pending") { notification in
            notification.converting("alerts", notice).converting("context", notice)
        }
        return json.setting("outbox", to: outbox).converting("rules") { rule in
            rule["type"] == nil ? untypedRule(rule, eventRules, maxLateness) : rule
        }
    }

    /// 0.8.0 added a matcher that no alert satisfies, for nodes that ignored the grant.
    public static func silence(_ json: JSONValue) -> JSONValue {
        guard json["grant"]?.array?.isEmpty == false else { return json }
        return json.converting("matchers") {
            $0["name"] == .text("__restricted__") ? nil : $0
        }
    }

    /// Up to 0.7.0, all failures of a source had one alert, which is the group without a name.
    public static func agentRecord(_ json: JSONValue) -> JSONValue {
        guard json["groups"] == nil else { return json }
        var groups: JSONValue.Members = []
        for source in json["report"]?["sources"]?.array ?? [] {
            guard let name = source["name"]?.string, let failures = source["failures"]?.array,
                !failures.isEmpty
            else { continue }
            let members = JSONValue.array(failures.reversed().map(member))
            groups.append((name, .array([.members([("name", .text("")), ("members", members)])])))
        }
        return json.setting("groups", to: groups.isEmpty ? nil : .members(groups))
    }

    /// Returns the checksums of a failure's identity and of its kind.
    private static func member(_ failure: JSONValue) -> JSONValue {
        let checksums = ["subject", "remedy"].map { name -> JSONValue in
            let text = (failure["check"]?.string ?? "") + " " + (failure[name]?.string ?? "")
            return .number("\(CRC32C.checksum(Array(text.utf8)))")
        }
        return .array(checksums)
    }

    /// Up to 0.7.0, a rule had no type, and its events were ordinary alerts.
    private static func untypedRule(_ rule: JSONValue, _ eventRules: [String], _ lateness: Int64)
        -> JSONValue
    {
        if rule["kind"] == .text("record") { return rule.setting("type", to: .text("recording")) }
        let isEventRule = eventRules.contains(rule["name"]?.string ?? "")
        if rule["errors"] != nil || isEventRule && rule["undecided"] == nil {
            return rule.setting("type", to: .text("errors")).converting("alerts") {
                $0.setting("event", to: .boolean(true))
            }
        }
        let review = rule["late"].map { undecided(late: $0, lateness) } ?? rule["undecided"]
        return rule.setting("type", to: .text("alerting")).setting("undecided", to: review)
    }

    /// Up to 0.7.0, a fixed `max_lateness` had a state of its own.
    private static func undecided(late: JSONValue, _ lateness: Int64) -> JSONValue {
        let review = late["checked"]?.integer?.saturatingSubtract(lateness)
        let converted = late.setting("review", to: review.map { .number("\($0)") } ?? .null)
        return converted.converting("series") { series in
            guard var periods = series["periods"]?.array else { return series }
            let named = periods.lastIndex { $0["named"] == .boolean(true) }
            let open = series["changed"] == nil ? nil : named.map { periods.remove(at: $0) }
            return series.setting("closed", to: .array(periods)).setting("open", to: open)
        }
    }

    /// Up to 0.6.0, a waiting notice had the text of its line, instead of a query for it.
    private static func notice(_ notice: JSONValue) -> JSONValue {
        guard let line = notice["line"]?.string else { return notice }
        let annotations = notice["annotations"]
        let texts = [annotations?["description"]?.string, line].compactMap(\.self)
        let description = JSONValue.text(texts.joined(separator: "\n"))
        return notice.setting(
            "annotations", to: annotations?.setting("description", to: description))
    }
}
