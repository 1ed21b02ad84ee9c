import Documents
import LogCatalog
import LogModel

/// The JSON of the usage documents (docs/format/usage.md).
enum UsageRow {
    private static let version: Int64 = 1

    static func parse(_ text: String) throws(FormatError) -> JSONValue {
        let json = try JSONValue(parsing: text)
        guard json["v"]?.integer == version else {
            throw FormatError(.unknownVersion(Int(json["v"]?.integer ?? 0)), at: 0)
        }
        return json
    }

    /// Reads a row whose members are numbers that are not negative.
    static func numbers(_ names: [String], in text: String) throws(FormatError) -> [Int64] {
        let json = try parse(text)
        let numbers = names.compactMap { json[$0]?.integer }.filter { $0 >= 0 }
        guard numbers.count == names.count else {
            throw FormatError(.invalid("expected \(names.joined(separator: " and "))"), at: 0)
        }
        return numbers
    }

    static func text(_ numbers: KeyValuePairs<String, Int64>) -> String {
        var json = JSONMembers()
        json.set("v", version)
        for (name, number) in numbers { json.set(name, number) }
        return json.value.text
    }
}

/// The bytes that one node has accepted for a tenant on a UTC day. Its ID is the node's number.
struct IngestedBytes {
    var day: Int64
    var bytes: Int
}

extension IngestedBytes: Document {
    /// Keeps sums of stored counts far from an overflow.
    private static let bytesMax: Int64 = 1 << 50

    init(id: String, stored text: String) throws {
        let numbers = try UsageRow.numbers(["day", "bytes"], in: text)
        self.init(day: numbers[0], bytes: Int(min(numbers[1], Self.bytesMax)))
    }

    var stored: String { UsageRow.text(["day": day, "bytes": Int64(bytes)]) }
}

/// A part of the ``QueryHistory``.
enum QueriedDocument: Document {
    /// A tenant's queries. The ID is empty.
    case selectors(QueriedSelectors)
    /// The time from which all queries are known.
    case since(Timestamp)

    static let sinceKey = DocumentKey("@usage", "-since")

    init(id: String, stored text: String) throws {
        if id == Self.sinceKey.id {
            self = .since(try UsageRow.numbers(["since"], in: text)[0])
        } else {
            self = .selectors(try QueriedSelectors(text: text))
        }
    }

    var stored: String {
        switch self {
        case .selectors(let selectors): selectors.text
        case .since(let time): UsageRow.text(["since": time])
        }
    }
}
