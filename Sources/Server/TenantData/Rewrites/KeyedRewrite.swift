import IngestRules
import LogEngine
import LogModel

/// A rewrite with the key of its tenant's tags.
struct KeyedRewrite: Sendable {
    var rewrite: Rewrite
    let tag: RedactionTag
    /// Whether it cannot mask the retries of its entries, which must then be recognized.
    var listsMasked = false
    /// The requests that apply together with it.
    var others: [Rewrite] = []

    /// Rules apply one age after the other, and requests all at once.
    static func steps(_ rewrites: [KeyedRewrite]) -> [KeyedRewrite] {
        guard var joined = rewrites.first, joined.rewrite.age == 0 else { return rewrites }
        joined.others = rewrites.dropFirst().map(\.rewrite)
        return [joined]
    }

    func apply(to entries: inout PushedEntries, pending: PendingRequests) throws {
        let own = ([rewrite] + others).map(\.fingerprint)
        let waiting = pending.redactions.filter { !own.contains($0.fingerprint) }
        var rewrite = rewrite
        if rewrite.age > 0 {
            rewrite.rules = rewrite.rules.map { $0.sparing(pending.replacements) }
        }
        try rewrite.apply(
            to: &entries, tag: tag, with: others, pending: pending.deletes, waiting: waiting)
    }
}

/// The requests from which a mask must not hide an entry.
struct PendingRequests {
    var deletes: [Tombstone]
    var redactions: [Rewrite]
    /// Also those of processed requests.
    var replacements: Set<[UInt8]> = []
}
