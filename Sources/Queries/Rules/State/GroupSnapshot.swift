import LogModel
import LokiAPI

/// What a group must know again after a restart, as text of the catalog: docs/format/rules.md.
///
///     {"v":1,"time":1795690800000000000,"rules":[{"kind":"alert","name":"Slow","labels":{},"alerts":[…],"series":[{…}]}]}
public struct GroupSnapshot: Sendable {
    public var run: GroupRun
    public var outbox: NotificationOutbox

    public init(_ run: GroupRun, outbox: NotificationOutbox = NotificationOutbox()) {
        self.run = run
        self.outbox = outbox
    }

    /// Continues where the group was; rules that have changed since restart, and their series end.
    ///
    /// - Parameter rules: the group's current rules.
    public init(restoring text: String, into rules: GroupRun) throws(FormatError) {
        run = rules.reset
        outbox = NotificationOutbox()
        outbox = try run.restore(text)
    }

    /// Nil: the group was never evaluated.
    public var text: String? { run.snapshot(outbox: outbox) }
}

extension GroupRun {
    fileprivate func snapshot(outbox: NotificationOutbox) -> String? {
        guard let lastTime else { return nil }
        var object = JSONObject()
        object.int("v", 1)
        object.int("time", Int(lastTime))
        // What changes with every evaluation comes first, so that a shared catalog stores only that.
        let timings = [(evaluatedAt, seconds)] + rules.map { ($0.evaluatedAt, $0.seconds) }
        object.array(
            "timings", timings.map { Array("[\($0.map(String.init) ?? "null"),\($1)]".utf8) })
        if let outbox = outbox.json { object.raw("outbox", outbox) }
        object.array("rules", rules.map(\.snapshot))
        for (name, alerts) in [
            ("abandoned", abandoned), ("self", failures.all), ("announced", announced.all),
        ] where !alerts.isEmpty {
            object.array(name, alerts.map(\.snapshot))
        }
        if !orphans.isEmpty { object.array("orphans", orphans.sorted().map(Self.object)) }
        return String(decoding: object.closed, as: UTF8.self)
    }

    fileprivate static func object(_ labels: Labels) -> [UInt8] {
        var object = JSONObject()
        for pair in labels.pairs { object.string(pair.name, pair.value) }
        return object.closed
    }

    fileprivate mutating func restore(_ text: String) throws(FormatError) -> NotificationOutbox {
        let json = try JSONValue(parsing: text)
        guard try json.required("v", \.integer) == 1 else {
            throw FormatError(.invalid("unsupported format version: use a newer sigyn"), at: 0)
        }
        lastTime = try json.optional("time", \.integer)
        var known: [RuleSnapshot] = []
        for rule in try json.elements("rules") {
            known.append(try RuleSnapshot(rule, number: known.count, time: lastTime ?? 0))
        }
        let timings = json["timings"] ?? .null
        func timing(_ number: Int) -> (Timestamp?, Double) {
            (timings[number]?[0]?.integer, timings[number]?[1].flatMap { Double($0.text) } ?? 0)
        }
        abandoned = try json.alerts("abandoned")
        failures = ActiveAlerts(try json.alerts("self"))
        announced = ActiveAlerts(try json.alerts("announced"))
        (evaluatedAt, seconds) = timing(0)
        for index in rules.indices {
            let rule = rules[index].rule
            let found = known.firstIndex {
                $0.kind == rule.kind.rawValue && $0.name == rule.name
                    && $0.labels == Labels(rule.labels)
            }
            guard let found else { continue }
            let stored = known.remove(at: found)
            rules[index].book = ActiveAlerts(stored.alerts)
            if rules[index].compiled.newErrors != nil {
                rules[index].errors = ErrorRuleState(ledger: stored.ledger, upgradedAt: lastTime)
                for alert in stored.alerts {
                    rules[index].book.update(alert.labels) { $0.isEvent = true }
                }
            } else if stored.ledger != nil {
                rules[index].book = ActiveAlerts()
            }
            rules[index].series = stored.series
            rules[index].late.state = stored.late
            stored.undecided?.restore(into: &rules[index])
            rules[index].blindness = stored.blindness
            let (start, seconds) = timing(stored.number + 1)
            (rules[index].evaluatedAt, rules[index].seconds, rules[index].lastError) = (
                start, seconds, stored.error ?? ""
            )
            rules[index].health = start == nil ? .unknown : stored.error == nil ? .ok : .err
        }
        adopt(known.compactMap(\.ledger))
        abandon(known.flatMap(\.alerts), at: lastTime ?? 0)
        orphans = try json.labelSets("orphans").union(known.flatMap(\.series))
        guard let outbox = json["outbox"] else { return NotificationOutbox() }
        return try NotificationOutbox(outbox)
    }
}

extension RuleRun {
    fileprivate var snapshot: [UInt8] {
        var object = JSONObject()
        object.string("kind", rule.kind.rawValue)
        object.string("name", rule.name)
        object.pairs("labels", rule.labels)
        if health == .err { object.string("error", lastError) }
        if !book.all.isEmpty { object.array("alerts", book.all.map(\.snapshot)) }
        if let late = late.state.json { object.raw("late", late) }
        if let undecided = UndecidedSnapshot(self).json { object.raw("undecided", undecided) }
        if !blindness.isEmpty { object.array("blind", blindness.map(\.json)) }
        if !series.isEmpty { object.array("series", series.sorted().map(GroupRun.object)) }
        if let ledger = errors.ledger { object.raw("errors", ledger.json) }
        return object.closed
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
            ("value_at", valueAt),
        ] {
            if let time { object.int(name, Int(time)) }
        }
        for (receiver, time) in lastSentAt.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
            object.int(receiver.rawValue, Int(time))
        }
        if !incidents.isEmpty {
            object.pairs("incidents", incidents.map { Label($0.key.rawValue, $0.value) }.sorted())
        }
        for (receiver, time) in incidentOpenedAt.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
            object.int("opened:" + receiver.rawValue, Int(time))
        }
        if isResolutionDeferred { object.bool("deferred", true) }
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
        missingSince = try json.optional("missing", \.integer)
        isResolutionDeferred = json["deferred"] == .boolean(true)
        for pair in try json.optional("incidents", \.stringPairs) ?? [] {
            if let receiver = AlertReceiver(rawValue: pair.name) {
                incidents[receiver] = pair.value
                incidentOpenedAt[receiver] = try json.optional("opened:" + pair.name, \.integer)
            }
        }
        for (name, _) in json.object ?? [] {
            guard let receiver = AlertReceiver(rawValue: name) else { continue }
            lastSentAt[receiver] = try json.required(name, \.integer)
        }
    }
}

/// One rule of a group's snapshot.
private struct RuleSnapshot {
    let number: Int
    let error: String?
    let kind: String
    let name: String
    let labels: Labels
    let alerts: [Alert]
    let series: Set<Labels>
    let blindness: [Blindness]
    var late = LateRule.State()
    var undecided: UndecidedSnapshot?
    var ledger: ErrorLedger?

    init(_ json: JSONValue, number: Int, time: Timestamp) throws(FormatError) {
        self.number = number
        error = try json.optional("error", \.string)
        kind = try json.required("kind", \.string)
        name = try json.required("name", \.string)
        labels = Labels(try json.pairs("labels"))
        alerts = try json.alerts("alerts")
        series = try json.labelSets("series")
        blindness = try json.elements("blind").map(Blindness.init)
        if let state = json["late"] { late = try LateRule.State(state) }
        if let state = json["undecided"] { undecided = try UndecidedSnapshot(state) }
        if let errors = json["errors"] { ledger = try ErrorLedger(errors, readAt: time) }
    }
}

extension JSONValue {
    fileprivate func alerts(_ name: String) throws(FormatError) -> [Alert] {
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
