import LokiAPI

/// A failed request to the identity provider, or to the key endpoint of a load balancer.
struct ProviderError: Error, CustomStringConvertible {
    var description: String
    /// The OAuth error code (RFC 6749, section 5.2), if the provider has rejected the request.
    var code: String?

    /// Whether another method of client authentication may succeed.
    var mayConcernClient: Bool { code == "invalid_client" || code == "unauthorized_client" || code == "invalid_request" }
}

extension AccessRefusal {
    static func invalidToken(_ cause: String) -> AccessRefusal {
        AccessRefusal(reason: .wrong, error: APIError(401, "invalid token: \(cause)\n"))
    }

    /// The token may be valid, so the client should keep it and retry.
    static func unavailable(_ cause: String) -> AccessRefusal {
        AccessRefusal(reason: .busy, error: APIError(503, "cannot verify the token: \(cause)\n"))
    }

    /// The response of a sign-in route, where 401 would ask for a credential.
    var failedSignIn: APIError { APIError(error.status == 401 ? 400 : error.status, "cannot sign in: " + error.message) }

    static let noSigningKeys = unavailable("the identity provider's signing keys are unavailable")

    static func noUserInfo(_ error: ProviderError) -> AccessRefusal { unavailable("UserInfo is unavailable: \(error)") }
}

extension DefaultStringInterpolation {
    private static let quotedMax = 200

    /// Appends text from a token or a provider in backticks, on one line and of bounded length.
    mutating func appendInterpolation(quoted text: String) {
        let printable = text.unicodeScalars.prefix(Self.quotedMax).map { $0.properties.generalCategory == .control ? " " : $0 }
        appendLiteral("`" + String(String.UnicodeScalarView(printable)) + "`")
    }
}
