import LogModel

/// Reads the events in a JSON download of Logs Insights, or in the output of `filter-log-events`,
/// `get-log-events` and `get-query-results`.
enum JSONRows {
    /// Returns a problem if the text is not one whole document. Rows are numbered from 1.
    static func read(_ text: [UInt8], _ take: (Download.Row, _ number: Int) -> Void) -> String? {
        var reader = JSONReader(text)
        var count = 0
        func readList() throws(FormatError) {
            try reader.openArray()
            while try reader.nextElement() {
                count += 1
                take(row(try JSONValue(next: &reader)), count)
            }
        }
        do throws(FormatError) {
            // A script may append page after page.
            while let first = reader.peek() {
                guard first == UInt8(ascii: "{") else {
                    try readList()
                    continue
                }
                try reader.openObject()
                while let key = try reader.nextKey() {
                    if key == "events" || key == "results" {
                        try readList()
                    } else {
                        try reader.skip()
                    }
                }
            }
        } catch { return "\(error)" }
        return nil
    }

    private static func row(_ value: JSONValue) -> Download.Row {
        // Insights has parsed a message that is JSON.
        func bytes(_ value: JSONValue) -> [UInt8] {
            value == .null ? [] : Array((value.string ?? value.text).utf8)
        }
        if let members = value.object { return members.map { ($0.name, bytes($0.value)) } }
        guard let fields = value.array else { return [("message", bytes(value))] }
        return fields.map { ($0["field"]?.string ?? "", bytes($0["value"] ?? .null)) }
    }
}
