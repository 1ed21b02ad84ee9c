import LogModel
import LokiAPI

/// Finds an alert's ``Cause`` and quote.
///
/// A waiting notification stores this instead of them, so erasure and redaction apply to it.
public struct CauseQuery: Hashable, Sendable {
    /// Each member costs queries, and the first ones of an incident are the closest to its cause.
    private static let membersMax = 7

    /// The rule's query, as LogQL.
    var expression: String
    var series: Labels
    /// The first and the latest time at which the query has returned the series.
    var since: Timestamp
    var time: Timestamp
    /// The estimated start of the failures, if the rule has one. Like the other times, it is a
    /// time of lines: without the group's `query_offset`.
    var onset: Timestamp?
    /// A selector for the streams that the receiver may be told about; empty for all.
    var audience = ""
    /// A resolution needs no cause, only the start of its silence.
    var isResolved = false
    /// The other alerts of its incident, which have no members themselves.
    var members: [CauseQuery] = []

    var byteCount: Int { members.reduce(expression.utf8.count) { $0 + $1.byteCount } }

    /// Returns the query for one ``Cause`` of this alert and of others in the same incident. The
    /// quote remains this alert's. An earlier release reads only this alert from the stored form.
    ///
    /// - Parameter others: the most important first, each with the receiver's audience for it.
    func including(_ others: [CauseQuery]) -> CauseQuery {
        var seen: Set = [alone]
        let all = (members + others).flatMap { [$0.alone] + $0.members }
        let distinct = all.filter { !$0.isResolved && seen.insert($0).inserted }
        var query = self
        query.members = Array(distinct.prefix(Self.membersMax))
        return query
    }

    private var alone: CauseQuery {
        var query = self
        query.members = []
        return query
    }

    func write(to object: inout JSONObject) {
        object.string("query", expression)
        object.pairs("series", series.pairs)
        object.int("since", Int(since))
        object.int("time", Int(time))
        object.string("audience", audience)
        if isResolved { object.bool("resolved", true) }
        if let onset { object.int("onset", Int(onset)) }
        if !members.isEmpty { object.objects("members", members) { $0.write(to: &$1) } }
    }
}

extension CauseQuery {
    /// - Parameters:
    ///   - offset: the group's `query_offset`, which is subtracted from `time` and `onset`.
    ///   - onset: the alert's.
    init(
        _ rule: CompiledRule, series: Labels, in time: TimeRange, offset: Int64,
        onset: Timestamp? = nil
    ) {
        self.init(
            expression: rule.rule.bareExpression, series: series,
            since: min(time.start, time.end).saturatingSubtract(offset),
            time: time.end.saturatingSubtract(offset), onset: onset?.saturatingSubtract(offset))
    }

    init(_ json: JSONValue) throws(FormatError) {
        expression = try json.required("query", \.string)
        series = Labels(try json.pairs("series"))
        since = try json.required("since", \.integer)
        time = try json.required("time", \.integer)
        audience = try json.required("audience", \.string)
        isResolved = json["resolved"] == .boolean(true)
        onset = try json.optional("onset", \.integer)
        for member in try json.elements("members") { members.append(try CauseQuery(member)) }
    }
}
