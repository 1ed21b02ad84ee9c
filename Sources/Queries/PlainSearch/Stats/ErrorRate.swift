import LogModel
import LogQL

/// The error rate or the failure rate of a search. Terms that select failures belong in its
/// numerator, or it would always be 100 %.
public struct ErrorRate {
    /// The name of the measure.
    public enum Kind: String, CaseIterable, Sendable {
        case ofLines = "error_rate"
        case ofOutcomes = "failure_rate"

        /// Many access logs have a failed request at level `info`.
        fileprivate var usualFailures: String {
            self == .ofLines ? "is:error or is:5xx" : "is:failed OR is:abandoned"
        }
    }

    private let kind: Kind
    /// The search without those terms.
    public private(set) var lines: String
    fileprivate var failures: [String] = []

    public var measure: TypedExpression {
        let condition = failures.isEmpty ? kind.usualFailures : failures.joined(separator: " ")
        return TypedExpression(body: "count(\(condition)) / count()", alias: kind.rawValue)
    }

    /// An invalid search stays as it is.
    public init(_ kind: Kind = .ofLines, of search: String) {
        self.kind = kind
        lines = search
        separateFailures()
        let needsOutcomes = kind == .ofOutcomes || PlainSearch.hasOutcomeLabels(search)
        guard needsOutcomes, !PlainSearch.hasOutcomeLabels(lines) else { return }
        let takesTerm = PlainSearch.isPlain(lines) && !PlainSearch.startsWithStage(lines)
        lines =
            takesTerm
            ? PlainSearch.appending(lines, to: "is:outcome")
            : PlainSearch.appending(Stage.outcomes.description, to: lines)
    }

    private mutating func separateFailures() {
        if PlainSearch.isPlain(lines) {
            while let term = Self.firstFailure(in: lines) {
                failures.append(term.grouped)
                lines = term.remainder
            }
        } else if case .log(var log)? = try? Query(parsing: lines), log.stages.contains(.errors) {
            if log.stages.contains(where: [Stage.fingerprint, .fingerprintVariant].contains) {
                return
            }
            log.stages.removeAll { $0 == .errors }
            failures = ["is:error"]
            lines = log.description
        }
    }

    private static func firstFailure(in search: String) -> PlainSearch.Term? {
        let terms = (try? PlainSearch(parsing: search))?.terms ?? []
        return terms.first { failureTerm.holds(0, $0.text) }
    }

    private static let failureTerm: LabelMatching = {
        let status = #"@?[\w.]*(?:status|status_?code|response_?code)"#
        let level = "@?(?:level|detected_level|severity|status)"
        let starts = [
            #"is:\(?(?:error|5xx|failed|abandoned|rejected)|error:[\da-f]{16}"#,
            #"\#(level)[:=>~"'(]+(?:warn|err|fatal|crit|panic|alert|emerg)"#,
            #"\#(status)[:=>~"'(\[{]+(?:[45]|399)"#,
            #"\#(status)![=~]"?2"#,
            #"(?:-|not +)\#(status)[:=]+"?2"#,
        ]
        let pattern = #"(?is)\(*(?:\#(starts.joined(separator: "|"))).*"#
        do { return try LabelMatching([Matcher("term", .matches, pattern)]) } catch {
            preconditionFailure("invalid pattern of failures: \(error)")
        }
    }()
}

extension TypedClause {
    /// Adds the error rate, or for outcomes the failure rate, so that the other measures keep their
    /// values. Nil if it has one.
    public var withErrorRate: TypedClause? {
        if measures.contains(where: { ErrorRate.Kind(rawValue: $0.alias ?? "") != nil }) {
            return nil
        }
        let rate = ErrorRate(
            PlainSearch.hasOutcomeLabels(lines) ? .ofOutcomes : .ofLines, of: lines)
        var clause = self
        if !rate.failures.isEmpty {
            let condition = rate.failures.joined(separator: " ")
            clause.lines = rate.lines
            clause.measures = measures.map { $0.restricted(to: condition) }
            clause.filters = filters.map { $0.restricted(to: condition) }
            clause.sort = ""
        }
        clause.measures.append(rate.measure)
        return clause
    }
}
