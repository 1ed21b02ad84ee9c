import LogModel

/// Converts the forms of releases up to 0.6.0 (docs/format/records.md#earlier-forms), which are read
/// from their catalogs and backups.
public enum LegacyForms {
    static func decode(_ stored: CatalogRows) -> CatalogRows {
        var rows = stored
        rows.requests = stored.requests.map(decodeRequest)
        rows.retention = stored.retention.map { mapPolicies(of: $0, decodePolicy) }
        for (name, body) in stored.ruleStates {
            guard let key = recordKey(of: name) else { continue }
            var record = CatalogRecord(key: key, body: body)
            record.version = 1
            if body.isEmpty { rows.records.remove(key) } else { rows.records.put(record) }
            rows.ruleStates[name] = nil
        }
        return rows
    }

    private static func rest(of text: String, after prefix: String) -> String? {
        guard text.utf8.starts(with: prefix.utf8) else { return nil }
        return String(decoding: text.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
    }
}

// MARK: - Documents, as rule state in the empty namespace

extension LegacyForms {
    /// The last one preserves any other name.
    private static let documents: [(prefix: String, kind: String)] = [
        ("dashboard/", RecordKind.dashboard.rawValue),
        ("import/", RecordKind.importedRange.rawValue),
        ("ingested/", RecordKind.ingestedUsage.rawValue),
        ("queried", RecordKind.queriedUsage.rawValue),
        ("resolved/", RecordKind.resolvedError.rawValue),
        ("rewrite-key/", RecordKind.rewriteKey.rawValue),
        ("rewrite-progress/", RecordKind.rewriteProgress.rawValue),
        ("search/", RecordKind.savedSearch.rawValue),
        ("self/", RecordKind.selfAlerts.rawValue),
        ("silence/", RecordKind.silence.rawValue),
        ("", "unknown_document"),
    ]

    /// Returns nil for the state of a rule group.
    public static func recordKey(of key: RuleGroupRecord.Key) -> CatalogRecord.Key? {
        guard key.namespace.isEmpty else { return nil }
        for (prefix, kind) in documents {
            guard let id = rest(of: key.name, after: prefix) else { continue }
            return CatalogRecord.Key(kind: kind, tenant: key.tenant, id: id)
        }
        return nil
    }
}

// MARK: - Redactions, as delete requests in Base64

extension LegacyForms {
    private static let redactionPrefix = "redact v1 "
    private static let copyMarker = "-history"

    private static func decodeRequest(_ stored: DeleteRecord) -> DeleteRecord {
        guard let encoded = rest(of: stored.query, after: redactionPrefix) else { return stored }
        var request = stored
        request.kind = .redaction
        request.parent = stored.id.firstRange(of: copyMarker).map {
            String(stored.id[..<$0.lowerBound])
        }
        // Otherwise the settings are invalid, which their reader reports.
        if let settings = Base64.decoded(encoded.utf8) {
            request.query = String(decoding: settings, as: UTF8.self)
        }
        return request
    }
}

// MARK: - Size limits and age rules, as retention rules of tenants that cannot exist

extension LegacyForms {
    private typealias Members = [(name: String, value: JSONValue)]

    /// A member of a policy whose value for each tenant is stored as one stream rule.
    private struct PolicyMember: Sendable {
        let name: String
        let tenantPrefix: String
        let value: @Sendable (_ rule: JSONValue) -> JSONValue
    }

    private static let policyMembers = [
        PolicyMember(
            name: "tenant_size_max", tenantPrefix: "@size/",
            value: { $0["priority"] ?? .null }),
        PolicyMember(
            name: "age_rules", tenantPrefix: "@age/",
            value: { rule in
                let matchers = rule["match"]?.array ?? []
                return .array(
                    matchers.filter { $0[0]?.string == "fingerprint" }.compactMap { $0[2] })
            }),
    ]

    /// Leaves an invalid history as it is: its reader starts a grace period.
    private static func mapPolicies(of history: String, _ convert: (JSONValue) -> JSONValue)
        -> String
    {
        let json: JSONValue
        do { json = try JSONValue(parsing: history) } catch { return history }
        guard let members = json.object, let policies = json["policies"]?.array else {
            return history
        }
        let converted = replacing("policies", in: members, with: .array(policies.map(convert)))
        return JSONValue.members(converted).text
    }

    private static func decodePolicy(_ policy: JSONValue) -> JSONValue {
        guard var members = policy.object, var tenants = policy["tenants"]?.object else {
            return policy
        }
        for member in policyMembers {
            let values: Members = tenants.compactMap { name, rules in
                guard let tenant = rest(of: name, after: member.tenantPrefix) else { return nil }
                return (tenant, member.value(rules["streams"]?[0] ?? .null))
            }
            tenants.removeAll { rest(of: $0.name, after: member.tenantPrefix) != nil }
            if !values.isEmpty { members.append((member.name, .members(values))) }
        }
        return .members(replacing("tenants", in: members, with: .members(tenants)))
    }

    private static func replacing(_ name: String, in members: Members, with value: JSONValue)
        -> Members
    {
        members.map { $0.name == name ? (name, value) : $0 }
    }
}

// MARK: - A node's abilities, at the end of its description

extension LegacyForms {
    /// Reads a text such as `host (0.7.0) records=redaction:1 rewrites=1 format=4`.
    public static func decode(about: String) -> (about: String, abilities: NodeAbilities) {
        var words = about.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
        func takeLast(_ prefix: String) -> String? {
            guard let last = words.last, let value = rest(of: last, after: prefix) else {
                return nil
            }
            words.removeLast()
            return value
        }
        var abilities = NodeAbilities()
        if let format = takeLast("format=").flatMap({ Int($0) }) { abilities.format = format }
        if takeLast("rewrites=") != nil { abilities.records[RecordKind.redaction.rawValue] = 1 }
        for pair in takeLast("records=")?.split(separator: ",") ?? [] {
            let parts = pair.split(separator: ":")
            if parts.count == 2 { abilities.records[String(parts[0])] = Int(parts[1]) }
        }
        return (words.joined(separator: " "), abilities)
    }
}
