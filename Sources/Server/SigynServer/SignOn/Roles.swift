import LogModel
import LokiAPI
import Synchronization
import TenantData

/// The roles of one version of the roles file, and the identities that they add up to.
///
/// Several roles never allow what none of them allows alone: "read everything" and "delete one service" do not become "delete everything".
final class Roles: Sendable {
    private static let combinationsMax = 1024

    let all: [Role]
    private let claimNames: Set<String>
    /// By the indexes of their roles; compiling the selectors costs more than verifying a token.
    private let combinations = Mutex(RecentlyUsed<[[Int]], Identity>(bytesMax: combinationsMax))

    init(_ all: [Role]) {
        self.all = all
        claimNames = Set(all.flatMap(\.conditions.keys))
    }

    func refer(to claim: String) -> Bool { claimNames.contains(claim) }

    /// Whether a role depends on a claim that the user lacks.
    func needMoreClaims(of user: User) -> Bool {
        claimNames.contains(where: user.lacks) || refer(to: "email") && user.lacks("email_verified")
    }

    /// Returns the indexes of the roles that a user matches. The claims of different applications are not combined.
    func matching(_ user: User) -> [Int] {
        var matching = Set<Int>()
        for application in user.applications {
            var values: [String: Set<String>] = [:]
            for name in claimNames { values[name] = Set(user.values(name, for: application)) }
            matching.formUnion(all.indices.filter { all[$0].matches(values) && all[$0].applies(to: application) })
        }
        return matching.filter { !(user.hasPublicIssuer && all[$0].admitsEveryAccount) }.sorted()
    }

    /// Returns nil if no role matches.
    ///
    /// - Parameter needed: the permission of the route; only roles that have it count.
    func identity(for user: User, needing needed: Rights?) throws(APIError) -> Identity? {
        let matching = matching(user)
        if matching.isEmpty { return nil }
        let permitted = matching.filter { all[$0].grant.permissions.isSuperset(of: needed ?? .read) }
        // Without the permission the caller rejects the request, and names the user.
        let chosen = permitted.isEmpty ? matching : permitted
        if let known = combinations.withLock({ $0.value([chosen, matching]) }) { return known }
        let identity = try Self.combined(chosen.map { all[$0] }, among: matching.map { all[$0] })
        combinations.withLock { _ = $0.keep(identity, for: [chosen, matching], bytes: 1) }
        return identity
    }

    var grants: [AccessGrant] { all.map { AccessGrant($0) } }

    private static func combined(_ chosen: [Role], among matching: [Role]) throws(APIError) -> Identity {
        let widest = withoutCovered(chosen)
        var identity = widest[0].grant
        identity.permissions = permissions(of: matching, throughout: widest)
        // An identity has one lookback for all of its streams.
        identity.lookback = widest.min { $0.lookback < $1.lookback }?.grant.lookback ?? 0
        let general = widest.filter { $0.tenants == nil }
        let named = Set(widest.flatMap { $0.tenants ?? [] }).sorted()
        identity.tenants = general.isEmpty ? .only(named) : .every
        var byTenant: [String: StreamPolicy] = [:]
        for tenant in named { byTenant[tenant] = try streams(of: widest.filter { $0.tenants?.contains(tenant) ?? true }) }
        if !general.isEmpty {
            identity.streams = try streams(of: general)
        } else if let policy = named.compactMap({ byTenant[$0] }).min(by: { $0.selectors != nil && $1.selectors == nil }) {
            // A restricted policy if there is one, so that the identity never seems unrestricted.
            identity.streams = policy
        }
        identity.tenantStreams = byTenant.filter { $0.value.selectors != identity.streams.selectors }
        return identity
    }

    private static func withoutCovered(_ roles: [Role]) -> [Role] {
        var kept: [Role] = []
        for role in roles where !kept.contains(where: { $0.covers(role) }) {
            kept.removeAll(where: role.covers)
            kept.append(role)
        }
        return kept
    }

    /// Returns the permissions that the roles grant on all data of `widest`.
    private static func permissions(of roles: [Role], throughout widest: [Role]) -> Rights {
        var common = Rights.all
        for part in widest {
            let granted = roles.filter { $0.covers(part) }.reduce(Rights()) { $0.union($1.grant.permissions) }
            common.formIntersection(granted)
        }
        return common
    }

    private static func streams(of roles: [Role]) throws(APIError) -> StreamPolicy {
        if roles.contains(where: { $0.selectors == nil }) { return .all }
        return try StreamPolicy(selectors: Set(roles.flatMap { $0.selectors ?? [] }).sorted())
    }
}
