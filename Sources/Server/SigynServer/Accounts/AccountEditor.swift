import Documents
import HTTPServer
import HTTPTypes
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

    struct Outcome: Sendable {
        /// Nil if the entry is removed.
        var account: Account?
        /// Not nil if a user is removed or disabled.
        var departure: Departure?
    }

    private static let attemptsMax = 10

    let accounts: Accounts
    private let call: Call
    private let kind: AccessRecords.Kind
    private let name: String

    private var access: AccessControl { call.server.access }

    init(_ call: Call, _ kind: AccessRecords.Kind, named name: String) throws(APIError) {
        guard IssuedSecret.masked(name) == name else {
            throw APIError(400, "invalid name: expected the name of a \(kind), not a secret\n")
        }
        accounts = try call.ready().accounts
        self.call = call
        self.kind = kind
        self.name = name
    }

    /// An entry without hash and grant.
    var blank: StoredCredential {
        StoredCredential(created: accounts.clock.now(), createdBy: call.scope.identity.author)
    }

    var notFound: APIError { APIError(404, "there is no \(kind) \(quoted: name)\n") }

    /// Returns the hash of a new password, or for nil, one that no password has.
    func hash(password: JSONValue?) async throws(APIError) -> String {
        guard let password else { return "$2y$10$." + IssuedSecret.randomText() + "...." }
        let text = password.string ?? ""
        if let problem = PasswordPolicy.problem(with: text, of: name) {
            throw APIError(400, "invalid password: \(problem)\n")
        }
        let hash = await Blocking.run { () throws(Never) in SecretHash.bcrypt(text) }.get()
        guard let hash else { throw APIError(500, "libcrypt cannot create a bcrypt hash\n") }
        return hash
    }

    /// Changes an existing entry.
    func update(_ change: @escaping @Sendable (inout StoredCredential) throws(APIError) -> Void)
        async throws(APIError) -> (account: Account, credential: Credential)
    {
        try await store { existing throws(APIError) in
            guard var stored = existing else { throw notFound }
            try change(&stored)
            return stored
        }
    }

    /// Creates or changes an entry.
    func store(_ edit: @escaping @Sendable (StoredCredential?) throws(APIError) -> StoredCredential)
        async throws(APIError) -> (account: Account, credential: Credential)
    {
        guard let account = try await apply(edit).account, let credential = account.credential
        else { preconditionFailure("only a valid entry is stored") }
        return (account, credential)
    }

    func apply(_ edit: @escaping Edit) async throws(APIError) -> Outcome {
        let conflict = failure(CatalogError.changedConcurrently.message)
        for _ in 0..<Self.attemptsMax {
            guard await accounts.documents.follow() else {
                throw failure("the catalog is unavailable")
            }
            // The caller may have been revoked since the request began, or on another node.
            try await call.watch().check()
            do throws(APIError) {
                let outcome = try await accounts.documents.change { () throws(APIError) in
                    try commit(edit)
                }
                await call.services?.backups.locations.recordChange()
                return outcome
            } catch { if error != conflict { throw error } }
        }
        throw conflict
    }

    private func commit(_ edit: Edit) throws(APIError) -> Outcome {
        var ended = try usedLink().map { [$0] } ?? []
        let snapshot = accounts.snapshot
        let old = snapshot.accounts[name].flatMap { $0.kind == kind ? $0 : nil }
        let rules = AccountRules(all: snapshot.accounts, access: access)
        let isInFile = access.fileCredentials.names.contains(name)
        if isInFile && old == nil { throw AccountRules.readOnly(name) }
        let new = try edit(old?.stored).map { Account(kind, name, $0, in: accounts.config) }
        guard let subject = new ?? old else { throw notFound }
        try rules.check(from: old, to: new, isRecovery: call.scope.identity == .setupLink)

        // Equal names may differ in their Unicode normalization.
        var entries: [String: StoredCredential?] = [kind.id(of: old?.name ?? name): new?.stored]
        var departure: Departure?
        if kind == .user && new?.stored.isDisabled != false {
            departure = Departure(of: subject.name, among: Array(snapshot.accounts.values))
        }
        let revoked = departure?.personalTokens.compactMap { snapshot.accounts[$0] } ?? []
        for token in revoked { entries.updateValue(nil, forKey: token.kind.id(of: token.name)) }
        // A session that began on another node while the user was being disabled must not return.
        let wasDisabled = old?.stored.isDisabled == true
        ended += snapshot.sessions.values.filter {
            departure?.ends($0) == true || wasDisabled && $0.user == name
        }
        do { try accounts.commit(entries, ending: ended) } catch { throw failure(error.message) }
        audit(from: old, to: new, revoking: revoked)
        return Outcome(account: new, departure: departure)
    }

    /// Returns the link that authorizes the request. It is verified and ended under the same lock
    /// and in the same commit as the change, so that it works once.
    private func usedLink() throws(APIError) -> Session? {
        guard call.scope.identity.holdsLink else { return nil }
        let header = call.request.headers[.authorization].flatMap(AuthorizationHeader.init)
        do { return try access.holder(ofLink: header?.secret ?? "").link } catch {
            throw error.error
        }
    }

    private func audit(from old: Account?, to new: Account?, revoking revoked: [Account]) {
        for token in revoked.compactMap(\.credential) {
            var record = AuditRecord(.credential, at: call.gate)
            record.identity = call.scope.identity
            record.describe(AccessGrant(token), change: "removed", hasNewSecret: false)
            call.server.audit.add(record)
        }
        guard let credential = (new ?? old)?.credential else { return }
        var change = old == nil ? "added" : "removed"
        var hasNewSecret = false
        if let old = old?.stored, let new = new?.stored {
            let switched = new.isDisabled ? "disabled" : "enabled"
            change = old.isDisabled == new.isDisabled ? "changed" : switched
            hasNewSecret = old.hash != new.hash
        }
        call.account.describe(AccessGrant(credential), change: change, hasNewSecret: hasNewSecret)
    }

    private func failure(_ cause: String) -> APIError {
        APIError(503, "cannot change the \(kind): \(cause)\n")
    }
}
