import LogCatalog
import LogModel

/// Gives an owner to the administrator's token that `sigyn init` of 0.7.0 created for logq, so
/// that the token ends with that user (docs/format/credentials.md).
enum InitTokenMigration {
    private static let ownerVersion = 2

    /// Returns an empty change if no token needs an owner.
    static func change(for state: RuleState) -> RuleChange {
        let credentials = state.bodies(of: .credential)
        var change = RuleChange()
        for (key, body) in credentials where key.id.hasPrefix("token/logq-") {
            // Every later release writes `replaced`, so a token that is edited or new stays as it is.
            guard key.id.contains("@"), let token = lastingAdministrator(body),
                token["replaced"] == nil, let creator = token["created_by"]?.string,
                let user = credentials[.init(.credential, tenant: "", id: "user/" + creator)],
                lastingAdministrator(user) != nil
            else { continue }
            let owned = JSONValue.members((token.object ?? []) + [("owner", .text(creator))])
            change.records.set(key, to: owned.text, version: ownerVersion)
            change.expectingRecords[key] = body
        }
        return change
    }

    /// Returns nil for any other credential. The server reports a corrupt one when it loads it.
    private static func lastingAdministrator(_ body: String) -> JSONValue? {
        guard let json = try? JSONValue(parsing: body), let grant = json["grant"],
            grant["rights"] == .array([.text("admin")]), grant["tenants"] == .array([.text("*")]),
            grant.object?.count == 2, json["invited"] != .boolean(true),
            ["expires", "disabled", "owner"].allSatisfy({ json[$0] == nil })
        else { return nil }
        return json
    }
}
