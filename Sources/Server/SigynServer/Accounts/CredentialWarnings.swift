import LogModel
import StoreAdmin
import TenantData

/// The credentials that self-alerts report: the text of each, by its name.
struct CredentialWarnings {
    private static let noticeMax = 7 * UTCDay.nanoseconds
    /// It outlasts the longest pause between an agent's retries.
    private static let rejectionPeriod: Int64 = 10 * 60 * .nanosecondsPerSecond
    /// A replaced secret that has not been used for this time is no longer in use.
    private static let idlePeriod: Int64 = 3600 * .nanosecondsPerSecond

    private(set) var expiring: [String: String] = [:]
    private(set) var rejected: [String: String] = [:]

    init(_ accounts: Accounts, at now: Timestamp) {
        let snapshot = accounts.snapshot
        let uses = accounts.uses.all
        for account in snapshot.accounts.values where !account.stored.isDisabled {
            expiring[account.name] =
                Self.overlapNotice(of: account, uses: uses, at: now)
                ?? Self.expiryNotice(of: account, at: now)
        }
        for (id, use) in uses where use.rejected > max(use.used, now - Self.rejectionPeriod) {
            let account = snapshot.accounts[use.name]
            let cause =
                account?.credential?.secretID == id
                ? "has expired or is suspended. Renew it in Admin, or stop its sender"
                : "was revoked or rotated. Give its sender a valid token, or stop it"
            rejected[use.name] =
                "Pushes are rejected, because the credential \(quoted: use.name) \(cause). "
                + "The server's log has the sender's address"
        }
    }

    /// It lasts as long after the end as before it, because a resolution would read as a renewal.
    private static func expiryNotice(of account: Account, at now: Timestamp) -> String? {
        guard let end = account.stored.expires else { return nil }
        let start = noticeStart(from: account.stored.renewed ?? account.stored.created, to: end)
        guard start <= now, now < end.saturatingAdd(end - start) else { return nil }
        let verb = now < end ? "expires" : "has expired"
        return "The \(account.kind) \(quoted: account.name) \(verb) at \(RFC3339.text(end)). "
            + "In Admin, extend its end date, or remove it when it is no longer needed"
    }

    private static func overlapNotice(
        of account: Account, uses: [String: SecretUse], at now: Timestamp
    ) -> String? {
        let rotated = account.stored.renewed ?? account.stored.created
        let ends = account.replaced.compactMap { secret -> Timestamp? in
            guard let end = secret.identity.expires, now < end else { return nil }
            let since = max(noticeStart(from: rotated, to: end), now - idlePeriod)
            return uses[secret.secretID]?.used ?? 0 > since ? end : nil
        }
        return ends.min().map { end in
            "The old secret of the rotated token \(quoted: account.name) is still in use, and "
                + "stops working at \(RFC3339.text(end)). Give the new secret to all its clients"
        }
    }

    /// A short life is announced in its second half, so that creating it raises no alert.
    private static func noticeStart(from start: Timestamp, to end: Timestamp) -> Timestamp {
        end.saturatingSubtract(min(noticeMax, max(0, end.saturatingSubtract(start)) / 2))
    }
}
