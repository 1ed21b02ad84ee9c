import LogModel

/// Locates the `name: value` fields of nginx's error log and of MySQL's slow query log. In other
/// text, a colon is punctuation.
///
///     2026/08/20 10:00:00 [error] 7#7: *1 upstream timed out, client: ::1, server: _, host: "shop"
///     # Query_time: 2.5  Lock_time: 0.000003 Rows_sent: 1  Rows_examined: 90000
public enum ColonFields {
    /// In the order in which nginx writes them.
    public static let nginxNames = [
        "client", "server", "request", "subrequest", "upstream", "host", "referrer",
    ]
    /// Every line of nginx that has fields contains it.
    public static let nginxMarker = nginxKeys[0]

    private static let nginxKeys = nginxNames.map { Array(", \($0): ".utf8) }
    private static let nginxLevels = Vocabulary("debug info notice warn error crit alert emerg")

    public static func forEach(
        in line: UnsafeRawBufferPointer, _ body: (LineStructure.Field) -> Void
    ) {
        if SlowQueryLine(line) != nil { return readSlowQuery(line[...], body) }
        guard let start = Bytes.find(nginxMarker, in: line), hasNginxLevel(line) else { return }
        readNginx(line[start...].before("\n"), body)
    }

    /// Whether a level in brackets precedes all values. A template shows that for all its lines.
    public static func hasNginxLevel(_ line: UnsafeRawBufferPointer) -> Bool {
        var rest = Request.head(of: line).before("=")
        while let (_, after) = rest.cut(at: " [") {
            let word = after.prefix(while: \.isLowercase)
            rest = after[word.endIndex...]
            if rest.begins("] ") && nginxLevels.contains(word) { return true }
        }
        return false
    }

    private static func readNginx(_ text: LineText, _ body: (LineStructure.Field) -> Void) {
        var rest = text.trimmed
        for key in nginxKeys where rest.starts(with: key) {
            let name = rest.prefix(key.count).dropFirst(2).dropLast(2)
            rest = rest.dropFirst(key.count)
            var value = rest.before(",")
            if rest.begins("\"") {
                // nginx does not escape the quotes in a value.
                let content = rest.dropFirst()
                let last = content.ends("\"") ? content.dropLast() : content
                value = content.cut(at: "\", ")?.before ?? last
                rest = rest[value.endIndex...].dropFirst()
            } else {
                rest = rest[value.endIndex...]
            }
            body(LineStructure.Field(key: name.indices, value: value.indices))
        }
    }

    private static func readSlowQuery(_ text: LineText, _ body: (LineStructure.Field) -> Void) {
        var lines = text
        while var rest = lines.popLine(), rest.begins("#") {
            if rest.begins("# Time: ") { continue }
            while let (before, after) = rest.cut(at: ": ") {
                var name = before.afterLast(where: Bytes.isSpace)
                var value = after.drop(while: Bytes.isSpace).prefix { $0 > 0x20 }
                if name.equals("User@Host") {
                    name = name.before("@")
                    value = value.before("[")
                }
                rest = after
                // After an empty value, the next word is a name.
                guard name.first?.isUppercase == true, !value.ends(":") else { continue }
                body(LineStructure.Field(key: name.indices, value: value.indices))
            }
        }
    }
}
