import APIClient
import LogModel
import LokiAPI
import SigynAPI

/// The server's sign-on routes. The server talks to the identity provider, so logq needs only its address.
struct SignOnAPI {
    let client: LokiClient

    /// Sends no credential.
    init(_ settings: ServerSettings.Source) throws {
        client = try ServerSettings.client(settings.filter { !ServerSettings.identities.contains($0.key) }, usesLogin: false)
    }

    func post<Response: APIResponse>(_ step: String, _ parameters: FormValues = [:]) throws(LokiClientError) -> Response {
        var form = parameters
        form.append("client", "cli")
        return try client.decode(client.post("/sigyn/api/v1/sign-on/" + step, form))
    }

    func hasOnlyPasswords() throws(LokiClientError) -> Bool {
        let methods: SignOnMethods = try client.decode(client.get("/sigyn/api/v1/sign-on?client=cli"))
        return methods.passwords && !methods.singleSignOn
    }

    /// Redeems a code, a refresh token or a password.
    func redeem(_ parameters: FormValues) throws(LokiClientError) -> Login {
        let start = WallClock.system.now()
        return try Login(expecting: post("token", parameters), now: start)
    }
}

extension Login {
    /// Reads a response that must have a token.
    init(expecting response: SignOnToken, now: Timestamp = WallClock.system.now()) throws(LokiClientError) {
        guard let login = Login(response: response, now: now) else {
            throw LokiClientError(.badAnswer, "the server has returned no session: check the URL")
        }
        self = login
    }
}
