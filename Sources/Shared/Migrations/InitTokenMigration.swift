import LogModel

/// Gives an owner to the administrator's token that `sigyn init` of 0.7.0 created for logq, so
/// that the token ends with that user (docs/format/credentials.md).
public enum InitTokenMigration {
    /// The version of a credential record that has an owner.
    public static let version = 2

    /// Returns the token's body with its owner, or nil if the credential stays as it is.
    ///
    /// - Parameter credential: returns the body of the credential record with an ID.
    public static func converted(id: String, credential: (_ id: String) -> String?) -> String? {
        // From 0.9.0 on, every write adds `replaced`, so a new or edited token stays as it is.
        guard id.hasPrefix("token/logq-"), id.contains("@"),
            let token = credential(id).flatMap(lastingAdministrator), token["replaced"] == nil,
            let creator = token["created_by"]?.string,
            credential("user/" + creator).flatMap(lastingAdministrator) != nil
        else { return nil }
        return token.setting("owner", to: .text(creator)).text
    }

    /// Returns nil for any other credential. The server reports a corrupt one when it loads it.
    private static func lastingAdministrator(_ body: String) -> JSONValue? {
        let json: JSONValue
        do { json = try JSONValue(parsing: body) } catch { return nil }
        guard let grant = json["grant"], grant.object?.count == 2,
            grant["rights"] == .array([.text("admin")]), grant["tenants"] == .array([.text("*")]),
            json["invited"] != .boolean(true),
            ["expires", "disabled", "owner"].allSatisfy({ json[$0] == nil })
        else { return nil }
        return json
    }
}
