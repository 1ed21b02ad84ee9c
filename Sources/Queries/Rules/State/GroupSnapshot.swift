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
        object.array("timings", timings.map { Array("[\($0.map(String.init) ?? "null"),\($1)]".utf8) })
        if let outbox = outbox.json { object.raw("outbox", outbox) }
        object.array("rules", rules.map(\.snapshot))
        for (name, alerts) in [("abandoned", abandoned), ("self", failures.all), ("announced", announced.all)] where !alerts.isEmpty {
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
        var reader = JSONReader(Array(text.utf8))
        var time: Timestamp?
        var known: [RuleSnapshot] = []
        var orphans: Set<Labels> = []
        var announced: [Alert] = []
        var (timings, outbox, abandoned, selfAlerts) = (JSONValue.null, NotificationOutbox(), [Alert](), [Alert]())
        try reader.openObject()
        while let key = try reader.nextKey() {
            switch key {
            case "v": if try reader.int() != 1 { throw reader.failure("unsupported format version: use a newer sigyn") }
            case "time": time = Int64(try reader.int())
            case "rules":
                try reader.openArray()
                while try reader.nextElement() { known.append(try RuleSnapshot(&reader, number: known.count)) }
            case "timings": timings = try JSONValue(next: &reader)
            case "outbox": outbox = try NotificationOutbox(JSONValue(next: &reader))
            case "abandoned": abandoned = try RuleSnapshot.alerts(&reader)
            case "self": selfAlerts = try RuleSnapshot.alerts(&reader)
            case "announced": announced = try RuleSnapshot.alerts(&reader)
            case "orphans": orphans = Set(try RuleSnapshot.sets(&reader))
            default: try reader.skip()
            }
        }
        try reader.end()
        func timing(_ number: Int) -> (Timestamp?, Double) {
            (timings[number]?[0]?.integer, timings[number]?[1].flatMap { Double($0.text) } ?? 0)
        }
        (lastTime, self.abandoned, failures) = (time, abandoned, ActiveAlerts(selfAlerts))
        self.announced = ActiveAlerts(announced)
        (evaluatedAt, seconds) = timing(0)
        for index in rules.indices {
            let rule = rules[index].rule
            let found = known.firstIndex { $0.kind == rule.kind.rawValue && $0.name == rule.name && $0.labels == Labels(rule.labels) }
            guard let found else { continue }
            let stored = known.remove(at: found)
            rules[index].book = ActiveAlerts(stored.alerts)
            rules[index].series = stored.series
            rules[index].late.state = stored.late
            rules[index].blindness = stored.blindness
            let (start, seconds) = timing(stored.number + 1)
            (rules[index].evaluatedAt, rules[index].seconds, rules[index].lastError) = (start, seconds, stored.error ?? "")
            rules[index].health = start == nil ? .unknown : stored.error == nil ? .ok : .err
        }
        abandon(known.flatMap(\.alerts), at: time ?? 0)
        self.orphans = known.reduce(into: orphans) { $0.formUnion($1.series) }
        return outbox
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
        if !blindness.isEmpty { object.array("blind", blindness.map(\.json)) }
        if !series.isEmpty { object.array("series", series.sorted().map(GroupRun.object)) }
        return object.closed
    }
}

extension Alert {
    fileprivate var snapshot: [UInt8] {
        var object = JSONObject()
        object.pairs("labels", labels.pairs)
        object.pairs("annotations", annotations)
        object.pairs("of", series.pairs)
        // A text: JSON has no word for NaN.
        object.string("value", "\(value)")
        object.string("state", state.rawValue)
        object.int("active", Int(activeAt))
        for (name, time) in [("fired", firedAt), ("resolved", resolvedAt), ("missing", missingSince), ("value_at", valueAt)] {
            if let time { object.int(name, Int(time)) }
        }
        for (receiver, time) in lastSentAt.sorted(by: { $0.key.rawValue < $1.key.rawValue }) { object.int(receiver.rawValue, Int(time)) }
        if !incidents.isEmpty { object.pairs("incidents", incidents.map { Label($0.key.rawValue, $0.value) }.sorted()) }
        if isResolutionDeferred { object.bool("deferred", true) }
        return object.closed
    }

    fileprivate init(_ reader: inout JSONReader) throws(FormatError) {
        self.init(labels: Labels(), annotations: [], value: 0, activeAt: 0)
        try reader.openObject()
        while let key = try reader.nextKey() {
            switch key {
            case "labels": labels = Labels(try RuleSnapshot.pairs(&reader))
            case "of": series = Labels(try RuleSnapshot.pairs(&reader))
            case "annotations": annotations = try RuleSnapshot.pairs(&reader)
            case "value": value = Double(try reader.string()) ?? .nan
            case "state": state = State(rawValue: try reader.string()) ?? .pending
            case "active": activeAt = Int64(try reader.int())
            case "fired": firedAt = Int64(try reader.int())
            case "resolved": resolvedAt = Int64(try reader.int())
            case "value_at": valueAt = Int64(try reader.int())
            case "missing": missingSince = Int64(try reader.int())
            case "deferred": isResolutionDeferred = try JSONValue(next: &reader) == .boolean(true)
            case "incidents":
                for pair in try RuleSnapshot.pairs(&reader) {
                    if let receiver = AlertReceiver(rawValue: pair.name) { incidents[receiver] = pair.value }
                }
            default:
                if let receiver = AlertReceiver(rawValue: key) { lastSentAt[receiver] = Int64(try reader.int()) } else { try reader.skip() }
            }
        }
    }
}

/// One rule of a group's snapshot.
private struct RuleSnapshot {
    let number: Int
    var error: String?
    var kind = ""
    var name = ""
    var labels = Labels()
    var alerts: [Alert] = []
    var series: Set<Labels> = []
    var late = LateRule.State()
    var blindness: [Blindness] = []

    init(_ reader: inout JSONReader, number: Int) throws(FormatError) {
        self.number = number
        try reader.openObject()
        while let key = try reader.nextKey() {
            switch key {
            case "kind": kind = try reader.string()
            case "name": name = try reader.string()
            case "labels": labels = Labels(try Self.pairs(&reader))
            case "error": error = try reader.string()
            case "alerts": alerts = try Self.alerts(&reader)
            case "late": late = try LateRule.State(JSONValue(next: &reader))
            case "blind": blindness = try (JSONValue(next: &reader).array ?? []).map(Blindness.init)
            case "series": series = Set(try Self.sets(&reader))
            default: try reader.skip()
            }
        }
    }

    static func alerts(_ reader: inout JSONReader) throws(FormatError) -> [Alert] {
        var alerts: [Alert] = []
        try reader.openArray()
        while try reader.nextElement() { alerts.append(try Alert(&reader)) }
        return alerts
    }

    static func pairs(_ reader: inout JSONReader) throws(FormatError) -> [Label] {
        var pairs: [Label] = []
        try reader.openObject()
        while let name = try reader.nextKey() { pairs.append(Label(name, try reader.string())) }
        return pairs
    }

    static func sets(_ reader: inout JSONReader) throws(FormatError) -> [Labels] {
        var sets: [Labels] = []
        try reader.openArray()
        while try reader.nextElement() { sets.append(Labels(try pairs(&reader))) }
        return sets
    }
}
