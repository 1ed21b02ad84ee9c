import LogModel
import LokiAPI

/// Finds an alert's ``Cause`` and quote.
///
/// A waiting notification stores this instead of them, so erasure and redaction apply to it.
public struct CauseQuery: Hashable, Sendable {
    /// The rule's query, as LogQL.
    var expression: String
    var series: Labels
    /// The first and the latest time at which the query has returned the series.
    var since: Timestamp
    var time: Timestamp
    /// A selector for the streams that the receiver may be told about; empty for all.
    var audience = ""
    /// A resolution needs no cause, only the start of its silence.
    var isResolved = false

    func write(to object: inout JSONObject) {
        object.string("query", expression)
        object.pairs("series", series.pairs)
        object.int("since", Int(since))
        object.int("time", Int(time))
        object.string("audience", audience)
        if isResolved { object.bool("resolved", true) }
    }
}

extension CauseQuery {
    /// - Parameter offset: the group's `query_offset`.
    init(_ rule: CompiledRule, series: Labels, in time: TimeRange, offset: Int64) {
        self.init(
            expression: rule.rule.bareExpression, series: series,
            since: min(time.start, time.end).saturatingSubtract(offset),
            time: time.end.saturatingSubtract(offset))
    }

    init(_ json: JSONValue) throws(FormatError) {
        expression = try json.required("query", \.string)
        series = Labels(try json.pairs("series"))
        since = try json.required("since", \.integer)
        time = try json.required("time", \.integer)
        audience = try json.required("audience", \.string)
        isResolved = json["resolved"] == .boolean(true)
    }
}
