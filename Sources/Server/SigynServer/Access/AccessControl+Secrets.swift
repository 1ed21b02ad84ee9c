import Documents
import HTTPServer
import LogModel
import LokiAPI
import StoreAdmin
import TenantData

/// Finds the holder of a password, token, session or link. A name in the credentials file hides the
/// managed entry of that name.
extension AccessControl {
    func user(named name: String) -> Credential? {
        let file = fileCredentials
        return (file.names.contains(name) ? file : accounts?.snapshot.credentials)?.users[name]
    }

    /// Returns the user of that name, or else the only one whose name differs just in case.
    func user(typedAs name: String) -> Credential? {
        if let user = user(named: name) { return user }
        let lowercase = name.lowercased()
        let sources = [fileCredentials, accounts?.snapshot.credentials]
        let users = Set(sources.flatMap { $0?.spellings[lowercase] ?? [] }).compactMap(user(named:))
        return users.count == 1 ? users[0] : nil
    }

    func isManagedUser(_ identity: Identity) -> Bool {
        identity.method == "password" && !fileCredentials.names.contains(identity.name)
    }

    /// - Throws: ``AccessRefusal``, counted.
    func signIn(_ name: String, password: String, from client: PasswordClient)
        async throws(AccessRefusal) -> Credential
    {
        do throws(AccessRefusal) {
            // The password may just have changed on another node.
            if let accounts, accounts.documents.isShared { try await refresh() }
            if awaitsSetup { throw .awaitsSetup }
            let attempt = PasswordAttempt(.form, name: name, password: password, client: client)
            let user = user(typedAs: name)
            guard try await passwords.check(attempt, against: user), let user else { throw .wrong }
            return try admit(user)
        } catch { throw counted(error) }
    }

    /// - Parameter refreshes: a secret that may be newer than this node's copy of the catalog
    ///   causes a reading.
    func identity(_ header: AuthorizationHeader, from client: () -> PasswordClient, refreshes: Bool)
        async throws(AccessRefusal) -> Identity?
    {
        let mayBeOutdated = refreshes && (accounts?.documents.isShared != false || awaitsSetup)
        if let identity = try tokenOrSession(header) { return identity }
        if mayBeOutdated && IssuedSecret(of: header.secret) != nil {
            try await refresh()
            if let identity = try tokenOrSession(header) { return identity }
        }
        guard case .basic(let name, let password) = header else {
            try rejectIfRevoked(header.secret)
            return nil
        }
        // There is no password to guess, and an agent must not be slowed down for its old one.
        if awaitsSetup {
            if refreshes { try await refresh() }
            if awaitsSetup { return nil }
        }
        var user = user(typedAs: name)
        // An agent with a revoked token is not guessing passwords.
        if user == nil { try rejectIfRevoked(password) }
        let attempt = PasswordAttempt(
            refreshes ? .header : .recheck, name: name, password: password, client: client(),
            connection: Connection.current?.id)
        var isRight = try await passwords.check(attempt, against: user)
        if !isRight && mayBeOutdated && (hasAccounts || mayHaveAccounts) {
            try await refresh()
            let checked = exchange(&user, with: self.user(typedAs: name))
            if user?.secret != checked?.secret {
                isRight = try await passwords.check(attempt, against: user)
            }
        }
        if isRight, let user { return try admit(user).identity }
        try rejectIfRevoked(password)
        return nil
    }

    /// Returns nil unless the header has the secret of a setup link or an invitation.
    func linkHolder(_ header: AuthorizationHeader?, refreshes: Bool) async throws(AccessRefusal)
        -> Identity?
    {
        guard case .bearer(let secret)? = header, IssuedSecret(of: secret) == .link else {
            return nil
        }
        // Always, because a command on the host may have replaced it.
        if refreshes { try await refresh() }
        return try holder(ofLink: secret).identity
    }

    func holder(ofLink secret: String) throws(AccessRefusal) -> (identity: Identity, link: Session)
    {
        guard let accounts, let link = accounts.session(secret) else { throw .invalidLink }
        if link.purpose == .setup { return (.setupLink, link) }
        let now = clock.now()
        guard let user = owner(of: link), user.isActive(at: now) else { throw .invalidLink }
        let all = accounts.snapshot.accounts
        if all[user.name]?.hasIssuerLostRights(among: all, at: now) == true { throw .invalidLink }
        let method = Identity.invitationMethod
        return (Identity(name: user.name, permissions: [], tenants: .every, method: method), link)
    }

    /// Fails with 503, on which agents keep their lines.
    func refresh() async throws(AccessRefusal) {
        guard let accounts else { throw .starting }
        guard await accounts.refresh() else { throw .noCatalog }
    }

    private func tokenOrSession(_ header: AuthorizationHeader) throws(AccessRefusal) -> Identity? {
        switch header {
        case .bearer(let secret):
            if let token = token(secret) { return try admit(token).identity }
            return try login(secret)
        case .basic(let name, let password):
            // Many clients can send only a user name and a password.
            let mayBeToken = fileCredentials.users[name] == nil && !password.isEmpty
            guard mayBeToken, let token = token(password) else { return nil }
            return try admit(token).identity
        }
    }

    /// Takes a credential whose secret the client has proven, and notes the use.
    private func admit(_ credential: Credential) throws(AccessRefusal) -> Credential {
        let now = clock.now()
        guard credential.isActive(at: now) else { throw .inactive(credential) }
        accounts?.uses.noteUse(of: credential, at: now)
        return credential
    }

    private func rejectIfRevoked(_ token: String) throws(AccessRefusal) {
        let id = Credential.Secret(token: token).id
        if let use = accounts?.uses[id] { throw .revoked(use.name, secretID: id) }
    }

    private func token(_ secret: String) -> Credential? {
        let file = fileCredentials
        if let token = file.token(secret) { return token }
        guard let token = accounts?.snapshot.credentials.token(secret) else { return nil }
        return file.names.isDisjoint(with: [token.name, token.identity.author]) ? token : nil
    }

    private func login(_ secret: String) throws(AccessRefusal) -> Identity? {
        guard let session = accounts?.session(secret) else { return nil }
        if session.purpose == .host { return .host }
        guard session.purpose == .login, let user = owner(of: session) else { return nil }
        var identity = try admit(user).identity
        identity.expires = min(session.expires, identity.expires ?? .max)
        return identity
    }

    private func owner(of session: Session) -> Credential? {
        user(named: session.user).flatMap { session.belongs(to: $0) ? $0 : nil }
    }
}

extension Identity {
    fileprivate static let invitationMethod = "invitation"

    /// Accepted only by the management routes.
    static let setupLink = Identity(
        name: "setup link", permissions: .all, tenants: .every, method: "setup_link")
    /// A run of `sigyn init` that signs in no user.
    static let host = Identity(
        name: "host setup", permissions: .all, tenants: .every, method: "host")

    var holdsLink: Bool { self == .setupLink || method == Self.invitationMethod }
}
