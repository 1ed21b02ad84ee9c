import LogModel

/// One request to delete or mask entries, for as long as lists of requests show it.
public struct DeleteRecord: Hashable, Codable, Sendable {
    /// A redaction is stored as a ``CatalogRecord`` instead.
    private enum CodingKeys: CodingKey { case id, tenant, query, start, end, created, state }

    public enum Kind: Sendable {
        case delete
        case redaction
    }

    public enum State: Int, Codable, Sendable {
        /// Its entries are hidden from answers, and may still be in segments.
        case received = 0
        /// Its entries are gone.
        case processed = 1
    }

    public var id: String
    public var tenant: String
    public var kind = Kind.delete
    /// The ID of the redaction that this one extends to the alert history.
    public var parent: String?
    /// A delete request's log query, or a redaction's settings as a JSON object. Those contain the secret: never show them.
    public var query: String
    /// Bounds of the entry times, both included.
    public var start: Timestamp
    public var end: Timestamp
    /// When it was asked for.
    public var created: Timestamp
    public var state: State

    public init(
        id: String, tenant: String, query: String, start: Timestamp, end: Timestamp, created: Timestamp, state: State = .received,
        kind: Kind = .delete, parent: String? = nil
    ) {
        self.id = id
        self.tenant = tenant
        self.kind = kind
        self.parent = parent
        self.query = query
        self.start = start
        self.end = end
        self.created = created
        self.state = state
    }

    private static let resultsMarker = "-results-"

    /// Returns the beginning of the IDs of the delete requests for what rules have made of a request's lines.
    public static func prefixOfResults(of id: String) -> String { id + resultsMarker }

    /// The ID of the request that the server has made this one for.
    public var origin: String? { parent ?? id.firstRange(of: Self.resultsMarker).map { String(id[..<$0.lowerBound]) } }

    public var isOfResults: Bool { parent == nil && origin != nil }
}
