import Documents
import LogCatalog
import LogModel
import LokiAPI
import ServerConfig
import ServerSupport
import StoreAdmin
import TenantData

/// Changes one user or token for a request, within the rules that hold for all of them.
struct AccountEditor: Sendable {
    /// Nil stands for no entry.
    typealias Edit = @Sendable (StoredCredential?) throws(APIError) -> StoredCredential?

    private static let accountsMax = 1000
    private static let nameBytesMax = 128
    private static let passwordBytesMin = 8
    private static let attemptsMax = 10

    let accounts: Accounts
    private let call: Call
    private let kind: AccessRecords.Kind
    private let name: String

    private var access: AccessControl { call.server.access }

    init(_ call: Call, _ kind: AccessRecords.Kind, named name: String) throws(APIError) {
        accounts = try call.ready().accounts
        self.call = call
        self.kind = kind
        self.name = name
    }

    /// An entry without hash and grant.
    var blank: StoredCredential {
        StoredCredential(created: accounts.clock.now(), createdBy: call.scope.identity.name)
    }

    var notFound: APIError { APIError(404, "there is no \(kind) \(quoted: name)\n") }

    /// Returns the hash of a new password, or for nil, that of a random one.
    static func hash(password: JSONValue?) async throws(APIError) -> String {
        let sizes = passwordBytesMin...SecretHash.passwordBytesMax
        let text = password.map { $0.string ?? "" } ?? IssuedSecret.randomText()
        guard sizes.contains(text.utf8.count), !text.utf8.contains(0) else {
            let expected = "\(sizes.lowerBound) to \(sizes.upperBound) bytes of text"
            throw APIError(400, "invalid password: expected \(expected)\n")
        }
        let hash = await Blocking.run { () throws(Never) in SecretHash.bcrypt(text) }.get()
        guard let hash else { throw APIError(500, "libcrypt cannot create a bcrypt hash\n") }
        return hash
    }

    func remove() async throws(APIError) { _ = try await apply { _ in nil } }

    /// Changes an existing entry.
    func update(_ change: @escaping @Sendable (inout StoredCredential) -> Void)
        async throws(APIError) -> (account: Account, credential: Credential)
    {
        try await store { existing throws(APIError) in
            guard var stored = existing else { throw notFound }
            change(&stored)
            return stored
        }
    }

    /// Creates or changes an entry.
    func store(_ edit: @escaping @Sendable (StoredCredential?) throws(APIError) -> StoredCredential)
        async throws(APIError) -> (account: Account, credential: Credential)
    {
        guard let account = try await apply(edit), let credential = account.credential else {
            preconditionFailure("only a valid entry is stored")
        }
        return (account, credential)
    }

    private func apply(_ edit: @escaping Edit) async throws(APIError) -> Account? {
        let conflict = failure(CatalogError.changedConcurrently.message)
        for _ in 0..<Self.attemptsMax {
            guard await accounts.documents.follow() else {
                throw failure("the catalog is unavailable")
            }
            // The caller may have been revoked since the request began, or on another node.
            try await call.watch().check()
            do throws(APIError) {
                return try await accounts.documents.change { () throws(APIError) in
                    try commit(edit)
                }
            } catch { if error != conflict { throw error } }
        }
        throw conflict
    }

    private func commit(_ edit: Edit) throws(APIError) -> Account? {
        let all = accounts.snapshot.accounts
        let old = all[name].flatMap { $0.kind == kind ? $0 : nil }
        let isInFile = access.fileCredentials.names.contains(name)
        let readOnly = APIError(
            409, "\(quoted: name) is defined in auth.credentials_file, so it is read-only here\n")
        if isInFile && old == nil { throw readOnly }
        let new = try edit(old?.stored).map { Account(kind, name, $0, in: accounts.config) }
        guard let subject = new ?? old else { throw notFound }
        // An entry that the file shadows can only be removed.
        if isInFile && new != nil { throw readOnly }
        if old == nil { try checkAddition(to: all) }
        if let problem = new?.problem { throw APIError(400, problem + "\n") }
        if !isInFile { try checkAdministrators(from: old, to: new, among: all) }
        // Equal names may differ in their Unicode normalization.
        let id = kind.id(of: old?.name ?? name)
        do { try accounts.commit(new?.stored, id: id) } catch { throw failure(error.message) }
        if let credential = subject.credential {
            let change = old == nil ? "added" : new == nil ? "removed" : "changed"
            let hasNewSecret = old.map { $0.stored.hash != subject.stored.hash } ?? false
            call.account.describe(
                AccessGrant(credential), change: change, hasNewSecret: hasNewSecret)
        }
        return new
    }

    private func checkAddition(to all: [String: Account]) throws(APIError) {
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

    private func checkAdministrators(
        from old: Account?, to new: Account?, among all: [String: Account]
    ) throws(APIError) {
        let isAdministrator = new?.credential?.identity.isAdministrator == true
        if !access.isOn && !isAdministrator {
            throw APIError(409, "create the first administrator first: open the setup link\n")
        }
        // The setup link is the way back, so it may reset anyone.
        let isRecovery = isAdministrator && call.scope.identity == .setupLink
        let isStillInvited = isAdministrator && old?.stored.isInvited == true
        if isRecovery || isStillInvited || new?.isActiveAdministrator == true { return }
        guard old?.credential?.identity.isAdministrator == true else { return }
        let excluded = access.fileCredentials.names.union([name])
        let hasOther = all.values.contains {
            $0.isActiveAdministrator && !excluded.contains($0.name)
        }
        guard hasOther || access.grants.contains(where: \.identity.isAdministrator) else {
            throw APIError(
                409, "\(quoted: name) is the last administrator: add another one first\n")
        }
    }

    private func failure(_ cause: String) -> APIError {
        APIError(503, "cannot change the \(kind): \(cause)\n")
    }
}
