import LogModel
import LokiAPI
import TenantData

/// What a managed credential allows, as JSON with the keys of the credentials file.
enum Grant {
    typealias Members = [(name: String, value: JSONValue)]

    private static let roles: [(name: String, rights: Rights)] = [
        ("viewer", .read), ("editor", [.read, .rules]), ("sender", .push), ("admin", .all),
    ]
    private static let allTenants = (name: "tenants", value: texts(["*"]))

    static let administrator: Members = [("rights", words(.all)), allTenants]

    /// Replaces a request's `role` with its rights. ``CredentialsFile`` validates the values.
    static func members(of request: JSONValue, tenantsNeeded: Bool) throws(APIError) -> Members {
        var members = (request.object ?? []).filter { CredentialsFile.grantKeys.contains($0.name) }
        if let name = request["role"] {
            guard let role = roles.first(where: { $0.name == name.string }) else {
                let names = roles.map(\.name).joined(separator: ", ")
                throw APIError(400, "invalid role: expected one of \(names)\n")
            }
            if request["rights"] != nil {
                throw APIError(400, "role and rights are mutually exclusive\n")
            }
            members.append(("rights", words(role.rights)))
        }
        // Enabling multi-tenancy suspends entries without tenants. Somebody has to repair them.
        let isAdministrator = JSONValue.members(members) == .members([("rights", words(.all))])
        return isAdministrator && !tenantsNeeded ? administrator : members
    }

    /// A plain search reads `service` as `service_name`, but a selector does not.
    static func warnings(of grant: JSONValue) -> [String] {
        let selectors = (grant["selectors"]?.array ?? []).compactMap(\.string)
        guard selectors.contains(where: { $0.contains(/[{,]\s*service\s*[=!]/) }) else { return [] }
        return ["most streams have no label `service`: to select a service, use `service_name`"]
    }

    /// Describes an identity for a listing.
    static func members(of identity: Identity, tenantsNeeded: Bool) -> Members {
        let role = roles.first { $0.rights == identity.permissions }
        var members: Members = [
            ("role", role.map { .text($0.name) } ?? .null), ("rights", words(identity.permissions)),
        ]
        if case .only(let names) = identity.tenants {
            members.append(("tenants", texts(names)))
        } else if tenantsNeeded {
            members.append(allTenants)
        }
        if let selectors = identity.streams.selectors {
            members.append(("selectors", texts(selectors)))
        }
        if identity.lookback > 0 {
            let lookback = DurationText.prometheus(identity.lookback)
            members.append(("max_query_lookback", .text(lookback)))
        }
        return members
    }

    static func texts(_ texts: [String]) -> JSONValue { .array(texts.map { .text($0) }) }

    private static func words(_ rights: Rights) -> JSONValue {
        if rights == .all { return texts(["admin"]) }
        return texts(Rights.words.filter { rights.isSuperset(of: $0.rights) }.map(\.word))
    }
}

extension Identity {
    /// Whether it may manage users, tokens and receivers.
    var isAdministrator: Bool { permissions.contains(.admin) && isUnrestricted }
}
