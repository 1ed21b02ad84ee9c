import LogModel

/// A catalog record of version 1, made of what releases up to 0.6.0 stored in other places
/// (docs/format/records.md#earlier-forms).
public struct MigratedRecord {
    private static let redactionPrefix = "redact v1 "
    private static let copyMarker = "-history"

    /// The prefixes of rule state in the empty namespace. The last one preserves any other name.
    private static let documents: [(prefix: String, kind: String)] = [
        ("dashboard/", "dashboard"),
        ("import/", "imported_range"),
        ("ingested/", "ingested_usage"),
        ("queried", "queried_usage"),
        ("resolved/", "resolved_error"),
        ("rewrite-key/", "rewrite_key"),
        ("rewrite-progress/", "rewrite_progress"),
        ("search/", "saved_search"),
        ("self/", "self_alerts"),
        ("silence/", "silence"),
        ("", "unknown_document"),
    ]

    public let kind: String
    public let tenant: String
    public let id: String
    /// Empty if the record is removed.
    let body: String

    var mustUnderstand: Bool { ["redaction", "retention_history", "rewrite_key"].contains(kind) }

    /// Returns nil for the state of a rule group.
    public init?(ruleState name: String, namespace: String, tenant: String, body: String = "") {
        guard namespace.isEmpty else { return nil }
        for (prefix, kind) in Self.documents {
            guard let id = name.rest(after: prefix) else { continue }
            (self.kind, self.tenant, self.id, self.body) = (kind, tenant, id, body)
            return
        }
        return nil
    }

    /// Returns nil for an ordinary delete request.
    ///
    /// - Parameter request: as in a journal entry.
    init?(request: JSONValue) {
        guard let id = request["id"]?.string, let tenant = request["tenant"]?.string,
            let query = request["query"]?.string,
            let encoded = query.rest(after: Self.redactionPrefix)
        else { return nil }
        var body: JSONValue.Members = ["start", "end", "created", "state"].map {
            ($0, request[$0] ?? .null)
        }
        if let marker = id.firstRange(of: Self.copyMarker) {
            body.append(("parent", .text(String(id[..<marker.lowerBound]))))
        }
        // Invalid settings stay as they are, and their reader reports them.
        let settings = Base64.decoded(encoded.utf8).map { String(decoding: $0, as: UTF8.self) }
        body.append(("settings", .text(settings ?? query)))
        (kind, self.tenant, self.id) = ("redaction", tenant, id)
        self.body = JSONValue.members(body).text
    }

    init(retention history: String) {
        (kind, tenant, id) = ("retention_history", "", "")
        body = RetentionMigration.converted(history)
    }

    /// Returns whether the query of a delete request is a redaction, and so may hold a secret.
    public static func isRedaction(_ query: String) -> Bool {
        query.rest(after: redactionPrefix) != nil
    }
}
