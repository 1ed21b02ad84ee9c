import LogQL

/// A password that a client has sent for a user name.
struct PasswordAttempt: Sendable {
    enum Origin {
        /// A person signs in, or changes their password.
        case form
        /// Basic authentication, which an agent repeats with each request.
        case header
        /// A tail or export that was admitted earlier verifies its header again.
        case recheck
    }

    let origin: Origin
    let name: String
    let password: String
    let client: PasswordClient
    /// The ID of the connection that carries a header.
    let connection: UInt64?

    init(
        _ origin: Origin, name: String, password: String, client: PasswordClient,
        connection: UInt64? = nil
    ) {
        self.origin = origin
        self.name = name
        self.password = password
        self.client = client
        self.connection = connection
    }
}

/// The sender of a password, as far as the server can tell senders apart.
struct PasswordClient: Hashable, Sendable {
    /// The client cannot choose it.
    let address: String
    /// Separates the clients of a proxy that is not trusted. A direct client can forge it, so the
    /// address has a limit too.
    let claimed: String?

    init(address: String, claimed: String? = nil) {
        self.address = Self.network(of: address)
        self.claimed = claimed.map(Self.network(of:))
    }

    /// One IPv6 host commonly has a whole /64.
    private static func network(of address: String) -> String {
        guard let parsed = IPAddress(parsing: address.utf8), !parsed.isVersion4,
            parsed.bits >> 64 != 0
        else { return address }
        let groups = [112, 96, 80, 64].map { UInt16(truncatingIfNeeded: parsed.bits >> $0) }
        return groups.map { String($0, radix: 16) }.joined(separator: ":") + "::/64"
    }
}
