import LogModel
import ServerConfig
import StoreAdmin
import TenantData

/// A stored credential, and what it means under this node's configuration.
struct Account: Sendable {
    let kind: AccessRecords.Kind
    let name: String
    let stored: StoredCredential
    /// Nil if there is a problem. That of a personal token is not limited to its owner's yet.
    private(set) var credential: Credential?
    /// The secrets that rotations have replaced, each of which expires with its overlap.
    private(set) var replaced: [Credential] = []
    private(set) var problem: String?

    init(_ kind: AccessRecords.Kind, _ name: String, _ stored: StoredCredential, in config: Config)
    {
        self.kind = kind
        self.name = name
        self.stored = stored
        let tenantsNeeded = config.authEnabled
        do throws(ConfigError) {
            for secret in stored.replaced {
                var old = stored
                old.hash = secret.hash
                old.expires = min(secret.until, stored.expires ?? .max)
                var credential = try old.credential(kind, named: name, tenantsNeeded: tenantsNeeded)
                credential.isReplaced = true
                replaced.append(credential)
            }
            credential = try stored.credential(kind, named: name, tenantsNeeded: tenantsNeeded)
        } catch { problem = error.problem }
    }

    var isAdministrator: Bool { credential?.identity.isAdministrator == true }

    /// Whether the store can rely on it. An invitation may never be accepted, and a personal token
    /// ends with its owner.
    var isLastingAdministrator: Bool {
        isAdministrator && !stored.isInvited && !stored.isDisabled && stored.expires == nil
            && stored.owner == nil
    }

    /// Whoever issued an invitation may have kept its link, so it ends with their rights.
    func hasIssuerLostRights(among all: [String: Account], at now: Timestamp) -> Bool {
        guard let issuer = all[stored.issuer], issuer.kind == .user else { return false }
        return !issuer.isAdministrator || issuer.credential?.isActive(at: now) != true
    }

    /// Whether a personal token allows less, or ends earlier, than its own entry says.
    func isLimitedByOwner(among all: [String: Account]) -> Bool {
        credentials(among: all).first?.identity != credential?.identity
    }

    /// Returns its secrets with the rights that apply, which never exceed those of an owner.
    func credentials(among all: [String: Account]) -> [Credential] {
        guard let credential else { return [] }
        guard let name = stored.owner else { return [credential] + replaced }
        guard all[name]?.kind == .user, let owner = all[name]?.credential else { return [] }
        return ([credential] + replaced).map { token in
            var token = token
            token.identity = token.identity.limited(to: owner.identity)
            token.isDisabled = owner.isDisabled
            return token
        }
    }
}
