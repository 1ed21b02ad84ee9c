import LogModel
import LokiAPI

/// The members of a request that say how long an entry lasts and whose it is. An absent member
/// changes nothing, so that a client that does not know it cannot lift a restriction.
struct AccountTerms: Sendable {
    private static let overlapMax = 30 * UTCDay.nanoseconds

    /// The inner nil stands for no end, and for a service token.
    private var expires: Timestamp??
    private var owner: String??
    private let revision: String?
    /// The time for which a rotated token's old secret still works.
    private(set) var overlap: Int64 = 0

    init(_ request: JSONValue, access: AccessControl) throws(APIError) {
        if let value = request["expires"] {
            expires = .some(try Self.end(value, now: access.clock.now()))
        }
        switch request["owner"] {
        case nil: break
        case .null?: owner = .some(nil)
        case .text(let name)?: owner = .some(access.user(typedAs: name)?.name ?? name)
        default: throw APIError(400, "invalid owner: expected a user's name, or null\n")
        }
        revision = request["revision"].map { $0.string ?? "" }
        guard let value = request["overlap"] else { return }
        guard let overlap = value.string.flatMap(DurationText.parse),
            (0...Self.overlapMax).contains(overlap)
        else { throw APIError(400, "invalid overlap: expected a duration from 0s to 30d\n") }
        self.overlap = overlap
    }

    func apply(to stored: inout StoredCredential) throws(APIError) {
        if let revision, revision != stored.revision {
            throw APIError(
                409,
                "cannot save the edit: somebody has changed this entry since you loaded it. "
                    + "Look at its current rights, and try again\n")
        }
        if let expires { stored.expires = expires }
        guard let owner, owner != stored.owner else { return }
        if let former = stored.owner, !stored.formerOwners.contains(former) {
            stored.formerOwners.append(former)
        }
        stored.owner = owner
    }

    private static func end(_ value: JSONValue, now: Timestamp) throws(APIError) -> Timestamp? {
        if value == .null || value == .text("never") { return nil }
        let text = value.string ?? ""
        let endOfDay = TimeText.rfc3339(text + "T23:59:59Z")
        let afterDuration = Double(text) == nil ? DurationText.parse(text) : nil
        guard let end = TimeText.rfc3339(text) ?? endOfDay ?? afterDuration.map(now.saturatingAdd)
        else {
            let forms =
                "a duration such as 90d, a date such as 2030-12-31, an RFC 3339 time, or never"
            throw APIError(400, "invalid expires: expected \(forms)\n")
        }
        guard end > now else {
            throw APIError(400, "invalid expires: expected a time in the future\n")
        }
        return end
    }
}
