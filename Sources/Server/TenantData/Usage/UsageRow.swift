import Documents
import LogCatalog
import LogModel

/// The JSON of the usage documents (docs/format/usage.md).
enum UsageRow {
    private static let version = 1

    static func encode(_ row: some Encodable) -> String {
        VersionedJSON.encode(row, version: version).text
    }

    static func decode<Row: Decodable>(_ type: Row.Type, from text: String) throws -> Row {
        try VersionedJSON.decode(type, version: version, from: Array(text.utf8))
    }

    fileprivate static let negative = FormatError(.invalid("a number is negative"), at: 0)
}

/// The bytes that one node has accepted for a tenant on a UTC day. Its ID is the node's number.
struct IngestedBytes: Codable {
    var day: Int64
    var bytes: Int
}

extension IngestedBytes: Document {
    /// Keeps sums of stored counts far from an overflow.
    private static let bytesMax = 1 << 50

    init(id: String, stored text: String) throws {
        self = try UsageRow.decode(Self.self, from: text)
        guard day >= 0 && bytes >= 0 else { throw UsageRow.negative }
        bytes = min(bytes, Self.bytesMax)
    }

    var stored: String { UsageRow.encode(self) }
}

/// A part of the ``QueryHistory``.
enum QueriedDocument: Document {
    /// A tenant's queries. The ID is empty.
    case selectors(QueriedSelectors)
    /// The time from which all queries are known.
    case since(Timestamp)

    private struct Start: Codable {
        let since: Timestamp
    }

    static let sinceKey = DocumentKey("@usage", "-since")

    init(id: String, stored text: String) throws {
        if id == Self.sinceKey.id {
            let time = try UsageRow.decode(Start.self, from: text).since
            guard time >= 0 else { throw UsageRow.negative }
            self = .since(time)
        } else {
            self = .selectors(try QueriedSelectors(text: text))
        }
    }

    var stored: String {
        switch self {
        case .selectors(let selectors): selectors.text
        case .since(let time): UsageRow.encode(Start(since: time))
        }
    }
}
