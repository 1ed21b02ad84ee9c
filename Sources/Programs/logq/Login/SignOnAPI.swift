import APIClient
import LogModel
import LogqLines
import LokiAPI

/// The server's sign-on routes. The server talks to the identity provider, so logq needs only its address.
struct SignOnAPI {
    let client: LokiClient

    /// Sends no credential.
    init(_ settings: ServerSettings.Source) throws(CommandFailure) {
        client = try ServerSettings.client(settings.filter { !ServerSettings.identities.contains($0.key) }, usesLogin: false)
    }

    func post(_ step: String, _ parameters: KeyValuePairs<String, String> = [:]) throws(LokiClientError) -> JSONValue {
        var form = FormValues()
        form.append("client", "cli")
        for (name, value) in parameters { form.append(name, value) }
        return try client.json(try client.post("/sigyn/api/v1/sign-on/" + step, form))
    }

    func hasOnlyPasswords() throws(LokiClientError) -> Bool {
        let methods = try client.json(client.get("/sigyn/api/v1/sign-on?client=cli"))
        return methods["passwords"] == .boolean(true) && methods["singleSignOn"] == .boolean(false)
    }

    /// Redeems a code, a refresh token or a password.
    func redeem(_ parameters: KeyValuePairs<String, String>) throws(LokiClientError) -> Login {
        let start = WallClock.system.now()
        guard let login = Login(response: try post("token", parameters), now: start) else { throw missing("token") }
        return login
    }

    func text(_ name: String, in response: JSONValue) throws(LokiClientError) -> String {
        guard let text = response[name]?.string else { throw missing(name) }
        return text
    }

    private func missing(_ name: String) -> LokiClientError {
        LokiClientError(.badAnswer, "\(client.address) returned a sign-on response without `\(name)`: check the URL")
    }
}
