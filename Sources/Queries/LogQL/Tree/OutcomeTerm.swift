import LogModel

/// A class of outcomes: `is:failed` in a plain search, and `is("failed")` in the stage `search`.
public enum OutcomeTerm: String, CaseIterable, Sendable {
    case any = "outcome"
    case ok, rejected, failed, abandoned
    case job, probe

    /// The same test of the labels that the stage `outcomes` sets.
    public var matcher: Matcher {
        switch self {
        case .any: Matcher(OutcomeLabel.result, .matches, ".+")
        case .ok, .rejected, .failed, .abandoned: Matcher(OutcomeLabel.result, .equal, rawValue)
        case .job, .probe: Matcher(OutcomeLabel.kind, .equal, rawValue)
        }
    }

    /// The alternative of `search`.
    public var test: String { "is(\(GoQuote.quoted(rawValue)))" }
}

extension Parser {
    /// Parses `is("failed")` if it comes next.
    mutating func outcomeTerm() throws(SyntaxError) -> OutcomeTerm? {
        guard following == .word(.openParen), take(name: "is") else { return nil }
        advance()
        let name = try string()
        try expect(.closeParen)
        guard let term = OutcomeTerm(rawValue: name) else {
            let names = OutcomeTerm.allCases.map(\.rawValue).joined(separator: ", ")
            throw .meaning("invalid is(\(GoQuote.quoted(name))): expected one of \(names)")
        }
        return term
    }
}
