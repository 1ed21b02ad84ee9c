import LogModel

public enum GoQuoted {
    /// A text of the user inside a message: quoted as Go's `%q` does, and cut, so that no request can make the answer huge.
    public static func text(_ text: String) -> String {
        GoQuote.quoted(text.utf8.count > 256 ? start(of: text, scalars: 256) + "…" : text)
    }

    /// Cut by scalars: one character of Swift's may be a letter with a megabyte of accents.
    public static func start(of text: String, scalars: Int) -> String {
        String(String.UnicodeScalarView(text.unicodeScalars.prefix(scalars)))
    }
}

extension GoNumber.Problem {
    /// As `strconv` says it.
    public func message(function: String, text: String) -> String {
        "strconv.\(function): parsing \(GoQuoted.text(text)): \(self == .syntax ? "invalid syntax" : "value out of range")"
    }
}
