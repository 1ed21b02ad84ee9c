import LogModel
import LokiAPI
import StoreAdmin
import TenantData

/// The conditions that every change of a user or token must keep.
struct AccountRules {
    private static let accountsMax = 1000
    private static let nameBytesMax = 128

    /// By name, before the change.
    let all: [String: Account]
    let access: AccessControl

    static func readOnly(_ name: String) -> APIError {
        APIError(
            409, "\(quoted: name) is defined in auth.credentials_file, so it is read-only here\n")
    }

    /// - Parameter isRecovery: the setup link makes the change.
    func check(from old: Account?, to new: Account?, isRecovery: Bool) throws(APIError) {
        guard let name = (new ?? old)?.name else { return }
        if access.fileCredentials.names.contains(name) {
            // An entry that the file shadows can only be removed.
            if new != nil { throw Self.readOnly(name) }
            return
        }
        if old == nil { try checkAddition(of: name) }
        if let problem = new?.problem { throw APIError(400, problem + "\n") }
        if let owner = new?.stored.owner { try checkOwner(owner) }
        try checkAdministrators(from: old, to: new, isRecovery: isRecovery)
    }

    private func checkAddition(of name: String) throws(APIError) {
        let invisible: [Unicode.GeneralCategory] = [
            .control, .format, .lineSeparator, .paragraphSeparator,
        ]
        let isPlain = name.unicodeScalars.allSatisfy {
            $0 != "/" && !invisible.contains($0.properties.generalCategory)
        }
        guard isPlain, name.utf8.count <= Self.nameBytesMax, name == name.trimmingSpaces(),
            !["", ".", ".."].contains(name)
        else {
            let rule = "without slashes, control characters or surrounding spaces"
            throw APIError(400, "invalid name: expected 1 to \(Self.nameBytesMax) bytes \(rule)\n")
        }
        if let other = all[name] {
            throw APIError(409, "a \(other.kind) \(quoted: name) already exists\n")
        }
        guard all.count < Self.accountsMax else {
            throw APIError(409, "the maximum of \(Self.accountsMax) users and tokens is reached\n")
        }
    }

    private func checkOwner(_ name: String) throws(APIError) {
        guard let owner = all[name], owner.kind == .user, !owner.stored.isDisabled,
            !access.fileCredentials.names.contains(name)
        else {
            let expected =
                "an enabled user that is not from auth.credentials_file or single sign-on"
            throw APIError(400, "invalid owner \(quoted: name): expected \(expected)\n")
        }
    }

    private func checkAdministrators(from old: Account?, to new: Account?, isRecovery: Bool)
        throws(APIError)
    {
        let staysAdministrator = new.map {
            $0.isAdministrator && $0.stored.expires == nil && !$0.stored.isDisabled
        }
        if !access.isSetUp && staysAdministrator != true {
            throw APIError(409, "create the first administrator first: open the setup link\n")
        }
        guard let old, new?.isLastingAdministrator != true,
            old.isLastingAdministrator || old.isAdministrator && old.stored.isInvited
        else { return }
        // The setup link is the way back, so it may reset anyone.
        if staysAdministrator == true && (isRecovery || old.stored.isInvited) { return }
        // A token can reset the password of the last person, but it cannot replace that person.
        let needsPerson = old.kind == .user && staysAdministrator != true
        let excluded = access.fileCredentials.names.union([old.name])
        let hasOther = all.values.contains {
            $0.isLastingAdministrator && !excluded.contains($0.name)
                && ($0.kind == .user || !needsPerson)
        }
        guard hasOther || access.grants.contains(where: \.identity.isAdministrator) else {
            let remedy = "first add another one, who has a password and no end date"
            throw APIError(409, "\(quoted: old.name) is the last administrator: \(remedy)\n")
        }
    }
}
