import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerConfig
import SigynAPI
import WorkScheduling

/// The steps by which the web UI and logq sign in and out (docs/reference/single-sign-on.md#api). They need no credential, and read no logs.
enum SignOnRoutes {
    private static let path = "/sigyn/api/v1/sign-on"
    private static let deviceGrant = "urn:ietf:params:oauth:grant-type:device_code"
    /// RFC 8628, section 3.2.
    private static let pollSecondsDefault: Int64 = 5

    static let all = [
        Route(path, [.get], .status, .always) { try methods($0) },
        route("authorize") { try await authorize($0) },
        route("device") { try await device($0) },
        route("token", password: PasswordRoutes.signIn) { try await token($0) },
        route("sign-out", password: PasswordRoutes.signOut) { try await signOut($0) },
    ]

    private struct Step {
        let signOn: SignOn
        let client: OAuthClient
        let caller: OAuthClient.Caller
        let form: FormValues

        func optional(_ name: String) -> String? { form[name].flatMap { $0.isEmpty ? nil : $0 } }

        func required(_ name: String) throws(APIError) -> String {
            guard let value = optional(name) else { throw APIError(400, "missing parameter \(name)\n") }
            return value
        }
    }

    /// - Parameter password: the step of a password session, which returns nil for other forms.
    private static func route(
        _ name: String, password: (@Sendable (Call, FormValues) async throws -> Reply?)? = nil,
        _ run: @escaping @Sendable (Step) async throws -> Reply
    ) -> Route {
        Route(path + "/" + name, [.post], .status, .always) { call in
            let (signOn, form) = (call.server.access.signOn, try call.form())
            if let reply = try await password?(call, form) { return reply }
            guard let caller = OAuthClient.Caller(rawValue: form["client"] ?? "web") else {
                throw APIError(400, "invalid client: expected web or cli\n")
            }
            guard let client = signOn.client, client.serves(caller) else {
                throw APIError(404, "single sign-on is not configured: the server has no oidc.client_id\n")
            }
            do { return try await run(Step(signOn: signOn, client: client, caller: caller, form: form)) } catch let error as ProviderError {
                throw APIError(error.code == nil ? 502 : 400, error.description + "\n")
            }
        }
    }

    private static func methods(_ call: Call) throws -> Reply {
        let caller = try call.form()["client"].flatMap(OAuthClient.Caller.init) ?? .web
        var methods = SignOnMethods()
        methods.singleSignOn = call.server.access.signOn.client?.serves(caller) ?? false
        methods.passwords = call.server.access.hasPasswords
        methods.open = !call.server.access.isOn
        methods.awaitsSetup = call.server.access.awaitsSetup
        return try reply(methods)
    }

    private static func authorize(_ step: Step) async throws -> Reply {
        let proof = ProofKey()
        var started = SignOnRedirect()
        started.state = ProofKey.randomText()
        started.verifier = proof.verifier.revealed
        started.url = try await step.client.authorizationURL(
            step.caller, redirect: step.required("redirect_uri"), state: started.state, proof: proof)
        return try reply(started)
    }

    private static func device(_ step: Step) async throws -> Reply {
        let proof = ProofKey()
        let response = try await step.client.authorizeDevice(step.caller, proof: proof)
        // The last name is Google's.
        let url = ["verification_uri_complete", "verification_uri", "verification_url"].lazy.compactMap { response[$0]?.string }.first
        guard let url, let deviceCode = response["device_code"]?.string, let userCode = response["user_code"]?.string,
            let expires = response["expires_in"]?.integer
        else { throw ProviderError(description: "the identity provider returned an invalid device authorization") }
        var device = SignOnDevice()
        device.url = url
        device.userCode = userCode
        device.deviceCode = deviceCode
        device.verifier = proof.verifier.revealed
        device.intervalSeconds = response["interval"]?.integer ?? pollSecondsDefault
        device.expiresSeconds = expires
        return try reply(device)
    }

    private static func token(_ step: Step) async throws -> Reply {
        let (grant, nonce) = try grant(step)
        var response = SignOnToken()
        let tokens: OAuthClient.Tokens
        do { tokens = try await step.client.redeem(grant, nonce: nonce, as: step.caller) } catch let error as ProviderError {
            guard error.code == "authorization_pending" || error.code == "slow_down" else { throw error }
            response.slowDown = error.code == "slow_down"
            return try reply(response, .accepted)
        }
        let bearer = try await step.signOn.bearerToken(for: tokens)
        response.token = bearer.text.revealed
        response.expiresSeconds = (bearer.expires - step.client.clock.now()) / .nanosecondsPerSecond
        // A provider that does not rotate refresh tokens returns none.
        response.refreshToken = tokens.refreshToken.isEmpty ? step.optional("refresh_token") ?? "" : tokens.refreshToken.revealed
        return try reply(response)
    }

    /// Only these three grants are passed on: with any other, the client's secret would obtain tokens for strangers.
    private static func grant(_ step: Step) throws(APIError) -> (parameters: [(String, String)], nonce: String?) {
        if let token = step.optional("refresh_token") { return ([("grant_type", "refresh_token"), ("refresh_token", token)], nil) }
        let verifier = try step.required("verifier")
        if let code = step.optional("device_code") {
            return ([("grant_type", deviceGrant), ("device_code", code), ("code_verifier", verifier)], nil)
        }
        let (code, redirect) = (try step.required("code"), try step.required("redirect_uri"))
        let parameters = [("grant_type", "authorization_code"), ("code", code), ("redirect_uri", redirect), ("code_verifier", verifier)]
        return (parameters, ProofKey(verifier: verifier).nonce)
    }

    private static func signOut(_ step: Step) async throws -> Reply {
        var report = SignOutReport()
        if let redirect = step.optional("redirect_uri") {
            report.url = try await step.client.endSessionURL(step.caller, redirect: redirect, token: step.optional("token"))
        }
        if let token = step.optional("refresh_token") {
            // The session at the provider can still be ended.
            do { try await step.client.revoke(token, as: step.caller) } catch let error as ProviderError {
                report.warnings.append("cannot revoke the refresh token: \(error)")
            }
        }
        return try reply(report)
    }

    private static func reply(_ response: some APIResponse, _ status: HTTPResponse.Status = .ok) throws -> Reply {
        var reply = Reply.json(try response.json(), status)
        reply.headers[.cacheControl] = "no-store"
        return reply
    }
}
