import LogModel

/// The result of authentication: who sends a request, and all that they may do.
public struct Identity: Sendable, Equatable {
    public enum Tenants: Sendable, Equatable {
        case every
        case only([String])

        public func contains(_ tenant: String) -> Bool {
            if case .only(let names) = self { names.contains(tenant) } else { true }
        }
    }

    public var name: String
    /// A provider's stable ID of the person, whose name may change.
    public var subject = ""
    /// How it was authenticated, such as `token`; equal names of different methods are different identities.
    public var method: String
    public var permissions: Rights
    public var tenants: Tenants
    public var streams: StreamPolicy
    /// Replaces `streams` for these tenants.
    public var tenantStreams: [String: StreamPolicy] = [:]
    /// The maximum age of the entries that it reads, in nanoseconds; 0 is no limit.
    public var lookback: Int64
    public var expires: Timestamp?
    /// The user to whom a personal token belongs.
    public var owner: String?

    public init(
        name: String, permissions: Rights, tenants: Tenants, streams: StreamPolicy = .all, lookback: Int64 = 0, expires: Timestamp? = nil,
        method: String
    ) {
        self.name = name
        self.permissions = permissions
        self.tenants = tenants
        self.streams = streams
        self.lookback = lookback
        self.expires = expires
        self.method = method
    }

    /// Any client of a server without authentication.
    public static let trusted = Identity(name: "", permissions: .all, tenants: .every, method: "none")
    /// The client of a route that is open although the server has authentication.
    public static let anonymous = Identity(name: "", permissions: [], tenants: .every, method: "none")
    /// Rules read all streams of their tenant.
    public static let ruler = Identity(name: "ruler", permissions: .read, tenants: .every, method: "server")

    /// The name under which its rules, dashboards, silences and tokens are recorded.
    public var author: String { owner ?? name }

    /// Returns the identity with only those rights that the other one has too.
    public func limited(to other: Identity) -> Identity {
        var limited = self
        limited.permissions.formIntersection(other.permissions)
        if case .only(let names) = other.tenants { limited.tenants = .only(names.filter(tenants.contains)) }
        limited.streams = streams == other.streams ? streams : streams.narrowed(by: other.streams)
        limited.lookback = [lookback, other.lookback].filter { $0 > 0 }.min() ?? 0
        limited.expires = [expires, other.expires].compactMap(\.self).min()
        return limited
    }

    public func streams(of tenant: String) -> StreamPolicy { tenantStreams[tenant] ?? streams }

    /// Whether it is limited neither to some tenants or streams, nor to recent entries.
    public var isUnrestricted: Bool {
        tenants == .every && lookback == 0 && streams.allowsAll && tenantStreams.values.allSatisfy(\.allowsAll)
    }

    /// Returns the `X-Scope-OrgID` that applies: an identity with one tenant need not name it.
    public func tenantHeader(_ given: String?) -> String? {
        if given == nil || given == "", case .only(let names) = tenants, names.count == 1 { return names[0] }
        return given
    }
}
