import Synchronization
import TenantData

/// What a credential or role allows.
struct AccessGrant: Sendable, Equatable {
    struct Key: Hashable {
        var event: AuditRecord.Event
        /// A credential's name, or a role's claims.
        var name: String
    }

    let key: Key
    let identity: Identity
    /// Only compared, never recorded.
    fileprivate let secret: Credential.Secret?

    init(_ credential: Credential) {
        key = Key(event: .credential, name: credential.name)
        identity = credential.identity
        secret = credential.secret
    }

    init(_ role: Role) {
        let claims = role.conditions.map { name, values in "\(name): [\(values.sorted().joined(separator: ", "))]" }
        key = Key(event: .role, name: "{\(claims.sorted().joined(separator: ", "))}")
        identity = role.grant
        secret = nil
    }
}

/// Records the changes of credentials and roles in the audit log.
final class GrantHistory: Sendable {
    private let audit: AuditLog
    /// Nil before the first call. Several roles may have the same claims.
    private let recorded = Mutex<[AccessGrant.Key: [AccessGrant]]?>(nil)

    init(_ audit: AuditLog) { self.audit = audit }

    /// The first call records every grant, because the files may have changed while the server was down.
    func record(_ access: AccessControl) {
        guard audit.isOn else { return }
        recorded.withLock { recorded in
            let current = Dictionary(grouping: access.grants, by: \.key)
            let previous = recorded ?? [:]
            let changed = Set(current.keys).union(previous.keys).filter { current[$0] != previous[$0] }
            for key in changed.sorted(by: { $0.name < $1.name }) {
                record(from: previous[key] ?? [], to: current[key] ?? [], isStart: recorded == nil)
            }
            recorded = current
        }
    }

    private func record(from before: [AccessGrant], to after: [AccessGrant], isStart: Bool) {
        let removed = before.filter { !after.contains($0) }
        let added = after.filter { !before.contains($0) }
        if removed.count == 1 && added.count == 1 {
            return add(added[0], change: "changed", hasNewSecret: removed[0].secret != added[0].secret)
        }
        for grant in removed { add(grant, change: "removed") }
        for grant in added { add(grant, change: isStart ? "loaded" : "added") }
    }

    private func add(_ grant: AccessGrant, change: String, hasNewSecret: Bool = false) {
        var record = AuditRecord(grant.key.event)
        record.describe(grant, change: change, hasNewSecret: hasNewSecret)
        audit.add(record)
    }
}
