import LogModel
import LogQL
import LokiAPI

/// What a rule has measured for an alert, in words. It has no text of lines.
struct AlertReading: Equatable, Sendable {
    /// The labels that say where: those of the rule's series.
    var labelNames: [String] = []
    /// With its unit, such as "31 %".
    var value: String
    /// Such as "31 % of requests fail"; nil if the rule's expression is not understood.
    var statement: String?
    /// Such as "limit 2 %".
    var limit: String?
    /// Nanoseconds before the alert's start in which there was certainly no line.
    var silentFor: Int64 = 0
}

extension AlertReading {
    /// - Parameter offset: the group's `query_offset`.
    init(of alert: Alert, _ rule: CompiledRule, offset: Int64) {
        labelNames = alert.series.pairs.map(\.name)
        value = rule.meaning.text(of: alert.value)
        statement = rule.meaning.statement(of: alert.value)
        limit = rule.meaning.limit
        guard let empty = rule.metric?.emptyRange else { return }
        silentFor = empty.range.saturatingAdd(empty.offset).saturatingAdd(offset)
    }

    init(_ json: JSONValue) throws(FormatError) {
        labelNames = try json.elements("labels").compactMap(\.string)
        value = try json.required("value", \.string)
        statement = try json.optional("statement", \.string)
        limit = try json.optional("limit", \.string)
        silentFor = try json.optional("silent_for", \.integer) ?? 0
    }

    func write(to object: inout JSONObject) {
        object.strings("labels", labelNames)
        object.string("value", value)
        if let statement { object.string("statement", statement) }
        if let limit { object.string("limit", limit) }
        if silentFor != 0 { object.int("silent_for", Int(silentFor)) }
    }
}
