import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import TenantData

/// Why a request may not do what it wants: 401 without a good credential, 403 with one that does not allow it.
struct AccessRefusal: Error, Equatable {
    /// A fixed word, for the metric.
    enum Reason: String, Sendable, CaseIterable {
        case missing, malformed, wrong, right, tenant, busy, throttled
    }

    var reason: Reason
    var error: APIError
    /// The authenticated identity that is refused, for the audit log.
    var name = ""
    /// The ID of a secret that is right, but has expired or is revoked.
    var endedSecretID: String?
    var retryAfterSeconds: Int64?

    var auditReason: String { endedSecretID == nil ? reason.rawValue : "ended" }

    /// The same refusal with 503, on which agents keep their lines.
    var retryable: AccessRefusal { AccessRefusal(reason: reason, error: APIError(503, error.message)) }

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
    /// It is also the server's message at each start.
    static let setupAdvice =
        "the server is closed until it has an administrator: run `sigyn setup-link` on its host or in its container, "
        + "or `sudo sigyn init` for a package; on a trusted network, auth.required: false opens it"
    static let awaitsSetup = AccessRefusal(reason: .missing, error: APIError(401, setupAdvice + "\n"))
    static let starting = AccessRefusal(reason: .busy, error: APIError(503, "the server is starting\n"))
    static let noCatalog = AccessRefusal(reason: .busy, error: APIError(503, "cannot verify the credential: the catalog is unavailable\n"))

    /// - Parameter wait: nanoseconds.
    static func throttled(for wait: Int64) -> AccessRefusal {
        let seconds = max(1, (wait + .nanosecondsPerSecond - 1) / .nanosecondsPerSecond)
        let error = APIError(429, "too many wrong passwords: try again in \(plural(Int(seconds), "second"))\n")
        return AccessRefusal(reason: .throttled, error: error, retryAfterSeconds: seconds)
    }

    static func revoked(_ name: String, secretID: String) -> AccessRefusal {
        let error = APIError(401, "the token `\(name)` was revoked or rotated: get a new one from an administrator\n")
        return AccessRefusal(reason: .wrong, error: error, name: name, endedSecretID: secretID)
    }

    /// Only the holder of the right secret learns that the credential is disabled or has expired.
    static func inactive(_ credential: Credential) -> AccessRefusal {
        if credential.isReplaced { return revoked(credential.name, secretID: credential.secretID) }
        let kind = credential.identity.method == "token" ? "token" : "account"
        let end = credential.identity.expires.flatMap { credential.isDisabled ? nil : "expired at \(RFC3339.text($0))" }
        let error = APIError(401, "the \(kind) `\(credential.name)` \(end ?? "is disabled"): contact an administrator\n")
        return AccessRefusal(reason: .wrong, error: error, name: credential.name, endedSecretID: credential.secretID)
    }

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
        if let seconds = refusal.retryAfterSeconds { headers[.retryAfter] = "\(seconds)" }
        if refusal.error.status == 401 {
            if !isForPage { headers.append(HTTPField(name: .wwwAuthenticate, value: "Basic realm=\"sigyn\", charset=\"UTF-8\"")) }
            headers.append(HTTPField(name: .wwwAuthenticate, value: "Bearer realm=\"sigyn\""))
        }
    }
}
