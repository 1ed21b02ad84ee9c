/// Why a parser stage could not read a line; the line stays, with these two labels.
///
///     __error__="JSONParserErr"  __error_details__="Malformed JSON error"
public struct ParseFailure: Equatable, Sendable {
    /// Value of `__error__`.
    public enum Kind: String, Sendable {
        case json = "JSONParserErr"
        case logfmt = "LogfmtParserErr"
    }

    public var kind: Kind
    /// Value of `__error_details__`; nil: that label is not set.
    public var details: String?

    public init(_ kind: Kind, _ details: String?) {
        self.kind = kind
        self.details = details
    }
}
