import LogCatalog
import LogModel
import LokiAPI

/// A query, or a dashboard of queries, that a tenant's users share under a name (docs/format/saved-searches.md).
public struct SavedSearch: Document {
    public enum Kind: String, CaseIterable, Sendable {
        case search, dashboard

        public var noun: String { self == .search ? "saved search" : "dashboard" }
        public var plural: String { self == .search ? "saved searches" : "dashboards" }
        var bytesMax: Int { self == .search ? 8 << 10 : 32 << 10 }
        var tenantCountMax: Int { self == .search ? 500 : 100 }
        /// So that one restricted credential cannot use up the tenant's maximum.
        var policyCountMax: Int { tenantCountMax / 5 }
    }

    private static let version: Int64 = 1
    private static let panelsMax = 30
    private static let nameBytesMax = 200
    private static let idBytes = 12

    public let name: String
    /// A plain search or LogQL, as it was typed. Empty for a dashboard.
    let query: String
    /// Objects of strings, each with a `title` and a `query`; nil for a search.
    let panels: [JSONValue]?
    /// The client's settings, such as columns: an object of strings.
    let view: JSONValue
    /// The identity that saved it last.
    let author: String
    /// The identity that saved it first, if that is another one.
    var creator: String?
    /// Identifies the label policy of its author; empty if there was none.
    let policy: String
    let updated: Timestamp
    /// Stays the same when the name changes.
    public internal(set) var id = ""

    /// Authors with different policies have different names, so that none can replace, or learn of, a search that is hidden from them.
    func firstID(where isFree: (String) -> Bool) -> String {
        var text = "\(policy)/\(name)"
        while true {
            let id = Hex.text(Array(CryptoHash.sha256.digest(Array(text.utf8)).prefix(Self.idBytes)))
            if isFree(id) { return id }
            text += "\n"
        }
    }

    public var queries: [String] { panels?.compactMap { $0["query"]?.string } ?? [query] }

    /// As the API shows it, and as `replaces` names it.
    var updatedText: String { RFC3339.shortestText(updated) }

    /// Reads the body of a request.
    init(_ json: JSONValue, kind: Kind, author: String, policy: String, now: Timestamp) throws(APIError) {
        let query = kind == .search ? json["query"]?.string : ""
        guard let name = json["name"]?.string, let query else {
            let members = kind == .search ? "the strings `name` and `query`" : "`name` and `panels`"
            throw APIError(400, "invalid \(kind.noun): expected an object with \(members)\n")
        }
        let hasControls = name.unicodeScalars.contains { $0.properties.generalCategory == .control }
        guard !name.allSatisfy(\.isWhitespace), name.utf8.count <= Self.nameBytesMax, !hasControls else {
            throw APIError(400, "invalid name of a \(kind.noun): expected 1 to \(Self.nameBytesMax) bytes without control characters\n")
        }
        let view = json["view"] ?? .members([])
        guard Self.hasOnlyStrings(view) else { throw APIError(400, "invalid `view` of a \(kind.noun): expected an object of strings\n") }
        panels = kind == .dashboard ? try Self.panels(of: json) : nil
        self.name = name
        self.query = query
        self.view = view
        self.author = author
        self.policy = policy
        updated = now
    }

    /// A repeated name would let a check and a client read different values.
    private static func hasOnlyStrings(_ json: JSONValue) -> Bool {
        guard let members = json.object else { return false }
        return members.allSatisfy { $0.value.string != nil } && Set(members.map(\.name)).count == members.count
    }

    private static func panels(of json: JSONValue) throws(APIError) -> [JSONValue] {
        guard let panels = json["panels"]?.array, panels.allSatisfy({ hasOnlyStrings($0) && $0["title"] != nil && $0["query"] != nil })
        else { throw APIError(400, "invalid `panels` of a dashboard: expected objects of strings, each with `title` and `query`\n") }
        guard panels.count <= panelsMax else { throw APIError(400, "a dashboard may have at most \(panelsMax) panels: remove some\n") }
        return panels
    }

    public init(id: String, stored text: String) throws(FormatError) {
        let json = try JSONValue(checksummed: text, version: Self.version)
        guard let name = json["name"]?.string, let query = json["query"]?.string, let view = json["view"],
            let author = json["author"]?.string, let policy = json["policy"]?.string, let updated = json["updated"]?.integer
        else { throw FormatError(.invalid("a member is missing"), at: 0) }
        self.id = id
        self.name = name
        self.query = query
        self.view = view
        self.author = author
        self.policy = policy
        self.updated = updated
        panels = json["panels"]?.array
        creator = json["createdBy"]?.string
    }

    private var creatorMembers: [(name: String, value: JSONValue)] { creator.map { [(name: "createdBy", value: .text($0))] } ?? [] }

    private var panelMembers: [(name: String, value: JSONValue)] { panels.map { [(name: "panels", value: JSONValue.array($0))] } ?? [] }

    public var stored: String {
        let members: [(name: String, value: JSONValue)] = [
            ("v", .number("\(Self.version)")), ("name", .text(name)), ("query", .text(query)), ("view", view), ("author", .text(author)),
            ("policy", .text(policy)), ("updated", .number("\(updated)")),
        ]
        return String(decoding: ChecksummedJSON.encode(.members(members + panelMembers + creatorMembers)), as: UTF8.self)
    }

    /// As the API shows it.
    public func json(isEditable: Bool) -> JSONValue {
        let content: [(name: String, value: JSONValue)] = panels == nil ? [("query", .text(query))] : panelMembers
        let first: [(name: String, value: JSONValue)] = [("id", .text(id)), ("name", .text(name))]
        let rest: [(name: String, value: JSONValue)] = [
            ("view", view), ("author", .text(author)), ("updated", .text(updatedText)), ("editable", .boolean(isEditable)),
        ]
        return .members(first + content + rest + creatorMembers)
    }
}
