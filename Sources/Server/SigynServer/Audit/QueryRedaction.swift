import LogModel
import LogQL
import PlainSearch

/// Masks what a query searches for (`audit.redact_filters`).
enum QueryRedaction {
    private static let mask = "…"
    /// Records are made outside of any admission, so parsing has a limit of its own.
    private static let parsingBytesMax = 16 << 20

    /// What does not fit into a record is masked without being parsed.
    static func redacted(_ queries: [String]) -> [String] {
        queries.reduce(0) { $0 + $1.utf8.count } > AuditRecord.queryMax ? [mask] : queries.map { redacted($0) }
    }

    /// Replaces every string and compared value outside a stream selector. A plain search is masked whole, and so is an invalid query, in
    /// which nothing tells where its selector ends.
    ///
    ///     {app="shop"} |= "alice"   →   {app="shop"} |= "…"
    static func redacted(_ query: String) -> String {
        guard query.contains("{"), !PlainSearch.isPlain(query), let text = normalized(query) else { return query.isEmpty ? "" : mask }
        var out = String.UnicodeScalarView()
        var rest = text.unicodeScalars[...]
        var isInSelector = false
        while let scalar = rest.popFirst() {
            switch scalar {
            case "\"", "`":
                let literal = takeLiteral(closedBy: scalar, from: &rest)
                out += isInSelector ? [scalar] + literal : Array("\"…\"".unicodeScalars)
            case let comparison where !isInSelector && "=<>~".unicodeScalars.contains(comparison):
                out.append(comparison)
                let spaces = rest.prefix { $0 == " " }
                let value = rest[spaces.endIndex...].prefix(while: isInBareValue)
                if value.isEmpty { continue }
                out += Array(spaces) + ["…"]
                rest = rest[value.endIndex...]
            default:
                if scalar == "{" || scalar == "}" { isInSelector = scalar == "{" }
                out.append(scalar)
            }
        }
        return String(out)
    }

    /// Returns the query as the printer writes it, without comments; nil if it is invalid.
    private static func normalized(_ query: String) -> String? {
        Budget.$current.withValue(Budget(pool: MemoryPool(limit: parsingBytesMax))) {
            // The selector of a silence or an ingest rule may match every stream.
            (try? Query(parsing: query))?.description ?? (try? LogQuery(parsingFilter: query))?.description
        }
    }

    private static func isInBareValue(_ scalar: Unicode.Scalar) -> Bool {
        !scalar.properties.isWhitespace && !"\"'`=<>~|(){}[],#".unicodeScalars.contains(scalar)
    }

    /// Returns the rest of a string, with its closing quote.
    private static func takeLiteral(closedBy quote: Unicode.Scalar, from rest: inout Substring.UnicodeScalarView) -> [Unicode.Scalar] {
        var literal: [Unicode.Scalar] = []
        while let scalar = rest.popFirst() {
            literal.append(scalar)
            if scalar == quote { break }
            if scalar == "\\", quote == "\"", let escaped = rest.popFirst() { literal.append(escaped) }
        }
        return literal
    }
}
