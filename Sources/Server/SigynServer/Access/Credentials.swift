import LogModel
import ServerSupport
import TenantData

/// All credentials of one version of the file or the catalog.
struct Credentials: Sendable, Equatable {
    private(set) var users: [String: Credential] = [:]
    private(set) var tokens: [Credential] = []
    let names: Set<String>
    /// The names of the users, by their lowercase form.
    private(set) var spellings: [String: [String]] = [:]

    init(_ all: [Credential] = []) {
        names = Set(all.map(\.name))
        for credential in all {
            switch credential.secret {
            case .bcrypt:
                users[credential.name] = credential
                spellings[credential.name.lowercased(), default: []].append(credential.name)
            case .sha256: tokens.append(credential)
            }
        }
    }

    var count: Int { names.count }

    var all: [Credential] { users.values + tokens }

    /// Compares with every token, so that the time tells nothing of where a match is.
    func token(_ text: String) -> Credential? {
        let digest = CryptoHash.sha256.digest(Array(text.utf8))
        var found: Credential?
        for credential in tokens {
            if case .sha256(let stored) = credential.secret, SecretHash.isEqual(stored, digest) { found = credential }
        }
        return found
    }
}
