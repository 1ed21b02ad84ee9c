import HTTPServer
import HTTPTypes
import LokiAPI

/// Why a request may not do what it wants: 401 without a good credential, 403 with one that does not allow it.
struct AccessRefusal: Error, Equatable {
    /// A fixed word, for the metric.
    enum Reason: String, Sendable, CaseIterable {
        case missing, malformed, wrong, right, tenant, busy
    }

    var reason: Reason
    var error: APIError
    /// The authenticated identity that is refused, for the audit log.
    var name = ""

    static let missing = AccessRefusal(
        reason: .missing, error: APIError(401, "authentication required: send a user and password, or a bearer token\n"))
    static let malformed = AccessRefusal(
        reason: .malformed,
        error: APIError(401, "the Authorization header is neither `Basic` with base64 of user:password nor `Bearer` with a token\n"))
    /// One sentence for an unknown user and a wrong password: which it is helps only who guesses.
    static let wrong = AccessRefusal(reason: .wrong, error: APIError(401, "unknown user, wrong password or unknown token\n"))
    static let busy = AccessRefusal(reason: .busy, error: APIError(429, "too many passwords are being checked, try again later\n"))
    static let endedSession = AccessRefusal(reason: .wrong, error: APIError(401, "the session has ended: sign in again\n"))
    static let invalidLink = AccessRefusal(
        reason: .wrong,
        error: APIError(401, "the link is invalid, used or expired: get a new one from an administrator, or with `sigyn setup-link`\n"))
    static let needsSetup = AccessRefusal(
        reason: .right,
        error: APIError(403, "the server has no administrator yet: run `sigyn init` or `sigyn setup-link` on its host\n"))
    static let starting = AccessRefusal(reason: .busy, error: APIError(503, "the server is starting\n"))
    static let noCatalog = AccessRefusal(reason: .busy, error: APIError(503, "cannot verify the credential: the catalog is unavailable\n"))

    static func right(_ name: String, needs right: String) -> AccessRefusal {
        AccessRefusal(reason: .right, error: APIError(403, "the credential `\(name)` needs the `\(right)` permission\n"), name: name)
    }

    static func tenant(_ name: String, _ tenant: String) -> AccessRefusal {
        AccessRefusal(reason: .tenant, error: APIError(403, "the credential `\(name)` has no access to tenant `\(tenant)`\n"), name: name)
    }

    static func auditLog(_ name: String) -> AccessRefusal {
        AccessRefusal(
            reason: .tenant, error: APIError(403, "the audit log needs the `admin` permission for all tenants and streams\n"), name: name)
    }

    static func auditLogIsReadOnly(_ name: String) -> AccessRefusal {
        AccessRefusal(reason: .tenant, error: APIError(403, "the audit log can only be queried\n"), name: name)
    }

    static func serverWide(_ name: String) -> AccessRefusal {
        AccessRefusal(
            reason: .tenant,
            error: APIError(403, "the credential `\(name)` is restricted to some tenants or streams, but this route needs access to all\n"),
            name: name)
    }
}

extension Reply {
    /// A 401 names both ways to say who one is (RFC 9110, 11.6.1).
    ///
    /// - Parameter isForPage: our page asks for passwords itself; offered Basic, the browser would do so before it.
    init(_ refusal: AccessRefusal, isForPage: Bool = false) {
        self.init(refusal.error)
        if refusal.error.status == 401 {
            if !isForPage { headers.append(HTTPField(name: .wwwAuthenticate, value: "Basic realm=\"sigyn\", charset=\"UTF-8\"")) }
            headers.append(HTTPField(name: .wwwAuthenticate, value: "Bearer realm=\"sigyn\""))
        }
    }
}
