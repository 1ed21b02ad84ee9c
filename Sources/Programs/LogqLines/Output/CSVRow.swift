/// One row of comma-separated values (RFC 4180, with a bare line feed at the end).
package enum CSVRow {
    package static func text(_ fields: [String]) -> String { fields.map { quoted(guarded($0)) }.joined(separator: ",") + "\n" }

    /// What a spreadsheet would calculate gets an apostrophe in front; a number stays as it is.
    private static func guarded(_ field: String) -> String {
        guard let first = field.utf8.first(where: { $0 != 0x20 }), "=+-@\t\r".utf8.contains(first) else { return field }
        return field.wholeMatch(of: /-|[+-](?:(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]+)?|Inf)/) == nil ? "'" + field : field
    }

    /// `a` stays, `a,"b"` becomes `"a,""b"""`.
    private static func quoted(_ field: String) -> String {
        guard field.utf8.contains(where: { $0 == 0x22 || $0 == 0x2C || $0 == 0x0A || $0 == 0x0D }) else { return field }
        var out = "\""
        for scalar in field.unicodeScalars {
            if scalar == "\"" { out += "\"" }
            out.unicodeScalars.append(scalar)
        }
        return out + "\""
    }
}
