/// A decoder's error without the text that it quotes, which is not redacted yet. An unknown error is withheld entirely.
enum UnquotedError {
    private static let notice = "; the details are withheld, because the tenant has redaction rules"

    /// The beginnings of errors that quote neither the body nor the URL.
    private static let withoutQuote = [
        "the request body ", "the request has unknown fields", "the URL has a label name twice", "multipart bodies",
        "invalid action on line", "the action on line", "Content-Encoding ", "content type: ", "EOF", "unexpected EOF", "snappy: ",
        "gzip: ", "zstd: ", "lz4: ", "proto: ",
    ]
    /// The beginnings of errors that continue with a quote.
    private static let beforeQuote = [
        "couldn't parse labels", "invalid OTLP JSON", "invalid parameter", "invalid label field", "invalid field name",
    ]
    /// An error in Loki's JSON has a fixed reason, and then the surroundings between these.
    private static let surroundingsStart = ", error found in #"
    private static let surroundingsEnd = "|..."

    static func text(_ message: String) -> String {
        if withoutQuote.contains(where: message.hasPrefix) { return message }
        if let reason = beforeQuote.first(where: message.hasPrefix) { return reason + notice }
        if message.hasSuffix(surroundingsEnd), let start = message.firstRange(of: surroundingsStart)?.lowerBound {
            return String(message[..<start]) + notice
        }
        return "the push is invalid" + notice
    }
}
