import LogModel
import LokiAPI
import Migrations

/// What a group must know again after a restart, as text of the catalog: docs/format/rules.md.
///
///     {"v":1,"time":1795690800000000000,"rules":[{"kind":"alert","name":"Slow","labels":{},"alerts":[…],"series":[{…}]}]}
package struct GroupSnapshot<Run: AlertOwner>: Sendable {
    package var run: Run
    package var outbox: NotificationOutbox

    package init(_ run: Run, outbox: NotificationOutbox = NotificationOutbox()) {
        self.run = run
        self.outbox = outbox
    }

    /// Continues where the group was; rules that have changed since restart, and their series end.
    ///
    /// - Parameter rules: the group's current rules.
    package init(restoring text: String, into rules: Run) throws(FormatError) {
        let json = RuleStateMigration.alertState(
            try JSONValue(parsing: text),
            eventRules: rules.compiledRules.filter { $0.newErrors != nil }.map(\.rule.name),
            maxLateness: (rules as? GroupRun)?.group.maxLateness ?? 0)
        guard try json.required("v", \.integer) == 1 else {
            throw FormatError(.invalid("unsupported format version: use a newer sigyn"), at: 0)
        }
        run = try rules.restored(from: json, at: try json.optional("time", \.integer))
        outbox = try json["outbox"].map(NotificationOutbox.init) ?? NotificationOutbox()
    }

    /// Nil: the group was never evaluated.
    package var text: String? {
        guard let time = run.lastTime else { return nil }
        var object = JSONObject()
        object.int("v", 1)
        object.int("time", Int(time))
        run.write(to: &object, outbox: outbox)
        return String(decoding: object.closed, as: UTF8.self)
    }
}

extension GroupRun {
    package func write(to object: inout JSONObject, outbox: NotificationOutbox) {
        // What changes with every evaluation comes first, so that a shared catalog stores only that.
        let timings = ([outcome] + rules.map { $0.outcome ?? RuleRun.Outcome() }).map {
            Array("[\($0.startedAt.map(String.init) ?? "null"),\($0.seconds)]".utf8)
        }
        object.array("timings", timings)
        outbox.write(to: &object)
        object.objects("rules", rules) { $0.write(to: &$1) }
        object.alerts("abandoned", abandoned)
        object.alerts("self", failures.all)
        object.labelSets("orphans", orphans)
    }

    package func restored(from json: JSONValue, at time: Timestamp?) throws(FormatError) -> GroupRun
    {
        func timing(_ number: Int) -> RuleRun.Outcome {
            let pair = json["timings"]?[number]
            return .init(startedAt: pair?[0]?.integer, seconds: Double(pair?[1]?.text ?? "") ?? 0)
        }
        var run = GroupRun(group, rules: rules.map { RuleRun($0.compiled, isLive: true) })
        run.retired = retired
        run.retiredCount = retiredCount
        run.addRetiredRules()
        run.lastTime = time
        run.outcome = timing(0)
        run.abandoned = try json.alerts("abandoned")
        run.failures = ActiveAlerts(try json.alerts("self"))
        run.orphans = try json.labelSets("orphans")
        var unclaimed = Array(run.rules.indices)
        var removed: [StoredRule] = []
        reading: for (number, member) in try json.elements("rules").enumerated() {
            let stored = StoredRule(
                json: member, type: try member.required("type", \.string),
                alerts: try member.alerts("alerts"), time: time ?? 0)
            for index in unclaimed where try run.rules[index].restore(stored, timing(number + 1)) {
                unclaimed.removeAll { $0 == index }
                continue reading
            }
            removed.append(stored)
        }
        for stored in removed {
            for index in unclaimed where stored.type == run.rules[index].type {
                var old = run.rules[index].kind
                try old.restore(stored)
                if run.rules[index].kind.adopt(any: old) { break }
            }
            run.abandon(stored.alerts, at: stored.time)
            run.orphans.formUnion(try stored.json.labelSets("series"))
        }
        run.removeQuietRetiredRules()
        return run
    }
}

/// One rule of a group's stored state.
struct StoredRule {
    let json: JSONValue
    let type: String
    let alerts: [Alert]
    /// The group's last evaluation.
    let time: Timestamp
}

extension RuleRun {
    fileprivate var type: String { Swift.type(of: kind).type }

    fileprivate func write(to object: inout JSONObject) {
        object.string("kind", rule.kind.rawValue)
        object.string("type", type)
        object.string("name", rule.name)
        object.pairs("labels", rule.labels)
        if health == .err { object.string("error", lastError) }
        object.alerts("alerts", kind.book.all)
        if !blindness.isEmpty { object.array("blind", blindness.map(\.json)) }
        object.labelSets("series", series)
        kind.write(to: &object)
    }

    /// Returns false if the state is that of another rule.
    fileprivate mutating func restore(_ stored: StoredRule, _ timing: Outcome) throws(FormatError)
        -> Bool
    {
        let json = stored.json
        guard try json.required("name", \.string) == rule.name,
            try json.required("kind", \.string) == rule.kind.rawValue, stored.type == type,
            Labels(try json.pairs("labels")) == Labels(rule.labels)
        else { return false }
        kind.book = ActiveAlerts(stored.alerts)
        try kind.restore(stored)
        series = try json.labelSets("series")
        blindness = try json.elements("blind").map(Blindness.init)
        outcome = timing.startedAt == nil ? nil : timing
        outcome?.failure = try json.optional("error", \.string).map { Failure($0) }
        return true
    }
}

extension Alert {
    fileprivate var snapshot: [UInt8] {
        var object = JSONObject()
        object.pairs("labels", labels.pairs)
        object.pairs("annotations", annotations)
        object.pairs("of", series.pairs)
        object.resultSource(source, relativeTo: series)
        // A text: JSON has no word for NaN.
        object.string("value", "\(value)")
        object.string("state", state.rawValue)
        object.int("active", Int(activeAt))
        for (name, time) in [
            ("fired", firedAt), ("resolved", resolvedAt), ("missing", missingSince),
            ("value_at", valueAt), ("onset", onset),
        ] {
            if let time { object.int(name, Int(time)) }
        }
        for (receiver, time) in lastSentAt.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
            object.int(receiver.rawValue, Int(time))
        }
        let keys = incidentKeys.map { Label($0.key.rawValue, $0.value) }
        if !keys.isEmpty { object.pairs("incidents", keys.sorted()) }
        for (receiver, time) in incidentOpenedAt.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
            object.int("opened:" + receiver.rawValue, Int(time))
        }
        if let membership { object.object("member") { membership.write(to: &$0) } }
        if let formerIncident { object.string("former_incident", formerIncident) }
        if isResolutionDeferred { object.bool("deferred", true) }
        if isEvent { object.bool("event", true) }
        return object.closed
    }

    fileprivate init(stored json: JSONValue) throws(FormatError) {
        self.init(
            labels: Labels(try json.pairs("labels")),
            annotations: try json.optional("annotations", \.stringPairs) ?? [],
            value: Double(try json.optional("value", \.string) ?? "0") ?? .nan,
            activeAt: try json.required("active", \.integer))
        series = Labels(try json.optional("of", \.stringPairs) ?? [])
        source = try json.resultSource(relativeTo: series)
        state = State(rawValue: try json.required("state", \.string)) ?? .pending
        firedAt = try json.optional("fired", \.integer)
        resolvedAt = try json.optional("resolved", \.integer)
        valueAt = try json.optional("value_at", \.integer)
        onset = try json.optional("onset", \.integer)
        missingSince = try json.optional("missing", \.integer)
        if let stored = json["member"] { membership = try IncidentMembership(stored) }
        formerIncident = try json.optional("former_incident", \.string)
        isResolutionDeferred = json["deferred"] == .boolean(true)
        isEvent = json["event"] == .boolean(true)
        for pair in try json.optional("incidents", \.stringPairs) ?? [] {
            if let receiver = AlertReceiver(rawValue: pair.name) {
                incidentKeys[receiver] = pair.value
                incidentOpenedAt[receiver] = try json.optional("opened:" + pair.name, \.integer)
            }
        }
        for (name, _) in json.object ?? [] {
            guard let receiver = AlertReceiver(rawValue: name) else { continue }
            lastSentAt[receiver] = try json.required(name, \.integer)
        }
    }
}

extension JSONObject {
    mutating func alerts(_ name: String, _ alerts: [Alert]) {
        if !alerts.isEmpty { array(name, alerts.map(\.snapshot)) }
    }

    fileprivate mutating func labelSets(_ name: String, _ sets: Set<Labels>) {
        if sets.isEmpty { return }
        objects(name, sets.sorted()) { labels, object in
            for pair in labels.pairs { object.string(pair.name, pair.value) }
        }
    }
}

extension JSONValue {
    func alerts(_ name: String) throws(FormatError) -> [Alert] {
        try elements(name).map(Alert.init(stored:))
    }

    fileprivate func labelSets(_ name: String) throws(FormatError) -> Set<Labels> {
        var sets: Set<Labels> = []
        for element in try elements(name) {
            guard let pairs = element.stringPairs else {
                throw FormatError(.invalid("\"\(name)\" is invalid"), at: 0)
            }
            sets.insert(Labels(pairs))
        }
        return sets
    }
}
