import LogModel

/// A provider's discovery document (OpenID Connect Discovery 1.0).
struct ProviderMetadata: Sendable {
    enum Endpoint: String, CaseIterable {
        case keys = "jwks_uri"
        case authorization = "authorization_endpoint"
        case token = "token_endpoint"
        case userInfo = "userinfo_endpoint"
        case deviceAuthorization = "device_authorization_endpoint"
        case revocation = "revocation_endpoint"
        case endSession = "end_session_endpoint"
    }

    /// How a client sends its secret (RFC 6749, section 2.3.1).
    enum ClientAuthentication: String {
        case basic = "client_secret_basic"
        case form = "client_secret_post"
    }

    private(set) var endpoints: [Endpoint: String] = [:]
    private let authenticationMethods: [ClientAuthentication]

    /// Returns a URL without a trailing slash, which is easily added or lost in a configuration.
    static func normalized(_ url: String) -> String { url.hasSuffix("/") ? String(url.dropLast()) : url }

    init(issuer: String, over connection: ProviderConnection) throws(ProviderError) {
        let url = issuer + "/.well-known/openid-configuration"
        let document = try connection.getJSON(url)
        let named = document["issuer"]?.string ?? ""
        guard Self.normalized(named) == issuer else {
            throw ProviderError(description: "\(url) names the issuer \(quoted: named), which differs from oidc.issuer")
        }
        let schemes = issuer.hasPrefix("https:") ? ["https://"] : ["https://", "http://"]
        for endpoint in Endpoint.allCases {
            guard let text = document[endpoint.rawValue]?.string, !text.isEmpty else { continue }
            guard schemes.contains(where: text.hasPrefix) else {
                // Sign-on works without it.
                if endpoint == .userInfo { continue }
                throw ProviderError(description: "invalid \(endpoint.rawValue) \(quoted: text) in \(url): expected an HTTPS URL")
            }
            endpoints[endpoint] = text
        }
        let methods = document["token_endpoint_auth_methods_supported"]?.array ?? []
        authenticationMethods = methods.compactMap { ClientAuthentication(rawValue: $0.string ?? "") }
    }

    var isGoogle: Bool { endpoints[.authorization]?.hasSuffix("/o/oauth2/v2/auth") ?? false }

    /// Returns the methods to try, in order. A provider lists all that it knows, but may accept only one from each client.
    func authentication(at endpoint: Endpoint) -> [ClientAuthentication] {
        // Dex and Google read only the form of a device request, and Dex reports a missing client only to the browser.
        let preferred: [ClientAuthentication] = endpoint == .deviceAuthorization ? [.form, .basic] : [.basic, .form]
        return authenticationMethods.isEmpty ? preferred : preferred.filter(authenticationMethods.contains)
    }

    func url(of endpoint: Endpoint) throws(ProviderError) -> String {
        if let url = endpoints[endpoint] { return url }
        throw ProviderError(description: "the identity provider has no \(endpoint.rawValue)", code: "unsupported")
    }
}
