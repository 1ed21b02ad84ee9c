import Documents
import LokiAPI
import TenantData

/// Finds the holder of a password, token, session or link. A name in the credentials file hides the
/// managed entry of that name.
extension AccessControl {
    /// An unknown user's password is checked against it, so that timing does not reveal users.
    private static let nobody = "$2y$10$" + String(repeating: ".", count: 53)

    func user(named name: String) -> Credential? {
        let file = fileCredentials
        return (file.names.contains(name) ? file : accounts?.snapshot.credentials)?.users[name]
    }

    func isManagedUser(_ identity: Identity) -> Bool {
        identity.method == "password" && !fileCredentials.names.contains(identity.name)
    }

    /// - Throws: ``AccessRefusal``, counted.
    func signIn(_ name: String, password: String) async throws(AccessRefusal) -> Credential {
        do throws(AccessRefusal) {
            // The password may just have changed on another node.
            if let accounts, accounts.documents.isShared { try await refresh() }
            guard let user = try await user(named: name, password: password) else { throw .wrong }
            return user
        } catch { throw counted(error) }
    }

    /// - Parameter refreshes: a secret that may be newer than this node's copy of the catalog
    ///   causes a reading.
    func identity(_ header: AuthorizationHeader, refreshes: Bool) async throws(AccessRefusal)
        -> Identity?
    {
        let before = accounts
        let known = before?.snapshot.credentials.users
        if let identity = try await knownIdentity(header) { return identity }
        let isIssued = IssuedSecret(of: header.secret) != nil
        let isPassword = header != .bearer(header.secret) && (hasAccounts || mayHaveAccounts)
        guard refreshes, isIssued || isPassword, before?.documents.isShared != false else {
            return nil
        }
        try await refresh()
        // A wrong password is not hashed twice.
        guard isIssued || accounts?.snapshot.credentials.users != known else { return nil }
        return try await knownIdentity(header)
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
        guard let session = accounts?.session(secret) else { throw .invalidLink }
        if session.purpose == .setup { return .setupLink }
        guard let user = owner(of: session) else { throw .invalidLink }
        return Identity(name: user.name, permissions: [], tenants: .every, method: "invitation")
    }

    /// Fails with 503, on which agents keep their lines.
    func refresh() async throws(AccessRefusal) {
        guard let accounts else { throw .starting }
        guard await accounts.refresh() else { throw .noCatalog }
    }

    private func knownIdentity(_ header: AuthorizationHeader) async throws(AccessRefusal)
        -> Identity?
    {
        switch header {
        case .bearer(let secret): return token(secret)?.identity ?? login(secret)
        case .basic(let name, let password):
            // Many clients can send only a user name and a password.
            let mayBeToken = fileCredentials.users[name] == nil && !password.isEmpty
            if mayBeToken, let token = token(password) { return token.identity }
            return try await user(named: name, password: password)?.identity
        }
    }

    private func user(named name: String, password: String) async throws(AccessRefusal)
        -> Credential?
    {
        let user = user(named: name)
        var hash = Self.nobody
        if case .bcrypt(let stored)? = user?.secret { hash = stored }
        return try await passwords.isPassword(password, ofBcrypt: hash) ? user : nil
    }

    private func token(_ secret: String) -> Credential? {
        let file = fileCredentials
        if let token = file.token(secret) { return token }
        guard let token = accounts?.snapshot.credentials.token(secret) else { return nil }
        return file.names.contains(token.name) ? nil : token
    }

    private func login(_ secret: String) -> Identity? {
        guard let session = accounts?.session(secret), session.purpose == .login else { return nil }
        var identity = owner(of: session)?.identity
        identity?.expires = session.expires
        return identity
    }

    private func owner(of session: Session) -> Credential? {
        user(named: session.user).flatMap { session.belongs(to: $0) ? $0 : nil }
    }
}

extension Identity {
    /// Accepted only by the management routes.
    static let setupLink = Identity(
        name: "setup link", permissions: .all, tenants: .every, method: "setup_link")
}
