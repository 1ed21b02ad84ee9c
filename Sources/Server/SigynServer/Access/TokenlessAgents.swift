import LogModel
import TenantData

/// Remembers that agents have pushed without a credential while the server was open, so that they
/// may push until it has an administrator, and then get a retryable status for a week (decision 0115).
struct TokenlessAgents {
    static let identity = Identity(name: "", permissions: .push, tenants: .every, method: "none")

    /// The ID and name of its ``SecretUse``.
    private static let id = "anonymous"
    private static let period = 7 * UTCDay.nanoseconds

    private let accounts: Accounts

    init(_ accounts: Accounts) { self.accounts = accounts }

    var haveEverPushed: Bool { accounts.uses[Self.id] != nil }

    var areExpected: Bool {
        guard let last = accounts.uses[Self.id]?.used else { return false }
        return accounts.clock.now().saturatingSubtract(last) < Self.period
    }

    func notePush() {
        accounts.uses.noteUse(ofSecret: Self.id, named: Self.id, at: accounts.clock.now())
    }

    /// An open server stores no uses, so logs in a store that knows no secret were pushed without.
    func noteEarlierPushes() {
        let knowsSecrets = accounts.isClosed || accounts.uses.all.keys.contains { $0 != Self.id }
        if !knowsSecrets { notePush() }
    }
}
