/// A layout of records that is read as lines of text, so that its fields and times are not found.
enum ForeignLayout: CaseIterable {
    case jsonArray, indentedJSON, table

    /// The start of an input that decides its layout.
    static let headBytes = 1024
    private static let columnsMin = 2

    /// - Parameter head: the first entries, each followed by a line feed.
    init?(head: [UInt8]) {
        let text = String(decoding: head, as: UTF8.self)
        if text.prefixMatch(of: /\s*\[\s*\{\s*"/) != nil {
            self = .jsonArray
        } else if text.prefixMatch(of: /\s*\{[ \t]*\n\s*"/) != nil {
            self = .indentedJSON
        } else if Self.isHeader(text.prefix { $0 != "\n" }) {
            self = .table
        } else {
            return nil
        }
    }

    var note: String {
        switch self {
        case .jsonArray:
            "a JSON array is read as text, not as records: convert it with `jq -c '.[]'`"
        case .indentedJSON:
            "indented JSON is read as text, not as records: convert it with `jq -c`"
        case .table:
            "CSV is read as text, and its columns are not fields: convert it to JSON lines"
        }
    }

    /// `timestamp,message`
    private static func isHeader(_ line: Substring) -> Bool {
        let names = line.split { ",;\t".contains($0) }
        return names.count >= columnsMin && line.lowercased().contains(/time|date|message/)
            && names.allSatisfy { $0.wholeMatch(of: /\s*"?[@A-Za-z_][\w.-]*( \w+)?"?\s*/) != nil }
    }
}
