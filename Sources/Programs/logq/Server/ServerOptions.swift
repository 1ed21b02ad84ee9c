import APIClient
import ArgumentParser
import LogqLines
import LokiAPI

/// Which server a command asks, and as whom. A flag wins over the profile that is named, that over the environment, that over the
/// file's default profile.
struct ServerOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Server URL [$LOKI_ADDR, or http://127.0.0.1:3100].", valueName: "url"))
    var addr: String?

    @Option(help: ArgumentHelp("Profile to use; see PROFILES in `logq --help-all` [$LOGQ_PROFILE].", valueName: "name"))
    var profile: String?

    @Option(help: ArgumentHelp("Tenant ID, sent as X-Scope-OrgID [$LOKI_ORG_ID].", valueName: "name"))
    var orgId: String?

    @Option(help: ArgumentHelp("User for basic authentication [$LOKI_USERNAME].", valueName: "name"))
    var username: String?

    @Option(
        help: ArgumentHelp(
            "Password for basic authentication; visible in the process list, unlike the variable [$LOKI_PASSWORD].", valueName: "text"))
    var password: String?

    @Option(help: ArgumentHelp("Token for bearer authentication [$LOKI_BEARER_TOKEN].", valueName: "text"))
    var bearerToken: String?

    @Option(help: ArgumentHelp("File with the bearer token [$LOKI_BEARER_TOKEN_FILE].", valueName: "file"))
    var bearerTokenFile: String?

    @Option(help: ArgumentHelp("Authentication header, instead of Authorization [$LOKI_AUTH_HEADER].", valueName: "name"))
    var authHeader: String?

    @Option(
        help: ArgumentHelp("PEM file with the CA certificates to trust instead of the system's [$LOKI_CA_CERT_PATH].", valueName: "file"))
    var caCert: String?

    @Option(help: ArgumentHelp("PEM file with the client certificate, for mTLS [$LOKI_CLIENT_CERT_PATH].", valueName: "file"))
    var cert: String?

    @Option(help: ArgumentHelp("PEM file with the client's private key [$LOKI_CLIENT_KEY_PATH].", valueName: "file"))
    var key: String?

    @Flag(help: "Do not verify the server's certificate. Insecure: allows man-in-the-middle attacks [$LOKI_TLS_SKIP_VERIFY].")
    var tlsSkipVerify = false

    @Option(help: ArgumentHelp("HTTP proxy [$LOKI_HTTP_PROXY_URL, or the standard proxy variables].", valueName: "url"))
    var proxyUrl: String?

    @Option(help: ArgumentHelp("Value of the header X-Query-Tags [$LOKI_QUERY_TAGS].", valueName: "k=v,…"))
    var queryTags: String?

    @Flag(help: "Send Cache-Control: no-cache, which bypasses Loki's result cache [$LOKI_NO_CACHE].")
    var nocache = false

    @Option(
        help: ArgumentHelp(
            "Maximum retries after connection errors, 429 and 5xx [$LOKI_CLIENT_RETRIES, or 0].", valueName: "count"))
    var retries: Int?

    @Option(
        help: ArgumentHelp(
            "Initial delay before a retry; it doubles each time [$LOKI_CLIENT_MIN_BACKOFF, or 500ms].", valueName: "duration"))
    var minBackoff: String?

    @Option(help: ArgumentHelp("Maximum delay between retries [$LOKI_CLIENT_MAX_BACKOFF, or 5s].", valueName: "duration"))
    var maxBackoff: String?

    @Option(help: ArgumentHelp("Timeout for one request [1m].", valueName: "duration"))
    var timeout: String?

    @Flag(name: .shortAndLong, help: "Suppress warnings and progress on stderr.")
    var quiet = false

    func validate() { Notes.isQuiet = quiet }

    var namesServer: Bool { (addr ?? profile ?? orgId ?? bearerTokenFile) != nil }

    /// The names of the connection flags on the command line.
    var givenFlags: [String] { (flags.keys.sorted() + (profile == nil ? [] : ["profile"])).map { "--" + $0 } }

    func client(explains: Bool = false) throws -> LokiClient {
        try ServerSettings.client(try settings(), headers: explains ? ["\(QueryAnswer.explainHeader): 1"] : [])
    }

    func printPlan(of answer: QueryAnswer) throws(CommandFailure) {
        if answer.plan.isEmpty { throw CommandFailure(sentence: "the server has returned no plan: --explain needs a recent Sigyn server") }
        warn(answer.warnings)
        var out = OutputBuffer()
        for line in answer.plan { out.write(line + "\n") }
        out.flush()
    }

    /// What is in effect.
    func settings() throws(CommandFailure) -> ServerSettings.Source {
        let environment = ServerSettings.environment()
        if let name = profile ?? Environment.value("LOGQ_PROFILE") {
            return ServerSettings.merged([flags, try ProfileFile.settings(name, in: try ProfileFile.load()), environment])
        }
        let profiles = try ProfileFile.load()
        var usual = profiles.fallback.flatMap { profiles.profiles[$0] } ?? [:]
        // The token that `sigyn init` has issued for this machine's server must not go to another.
        if let address = flags["addr"] ?? environment["addr"], let own = usual["addr"], Self.isLocal(own.text), !Self.isLocal(address.text)
        {
            usual["bearer-token-file"] = nil
        }
        return ServerSettings.merged([flags, environment, usual])
    }

    private static func isLocal(_ url: String) -> Bool { url.contains(#/^(https?://)?(127\.0\.0\.1|localhost)(:\d+)?(/|$)/#) }

    /// Says a sentence on stderr, unless asked to be quiet.
    func warn(_ sentences: [String]) { Notes.print(sentences) }

    /// Says so if a result has as many rows as `--limit` allows.
    func warn(ofLimit limit: Int, rows count: Int) {
        if count >= limit { warn(["the result has reached --limit \(limit): raise it to see any further rows"]) }
    }

    private var flags: ServerSettings.Source {
        let given: [(String, String?)] = [
            ("addr", addr), ("org-id", orgId), ("username", username), ("password", password), ("bearer-token", bearerToken),
            ("bearer-token-file", bearerTokenFile), ("auth-header", authHeader), ("ca-cert", caCert), ("cert", cert), ("key", key),
            ("tls-skip-verify", tlsSkipVerify ? "true" : nil), ("proxy-url", proxyUrl), ("query-tags", queryTags),
            ("nocache", nocache ? "true" : nil), ("retries", retries.map { "\($0)" }), ("min-backoff", minBackoff),
            ("max-backoff", maxBackoff), ("timeout", timeout),
        ]
        var source: ServerSettings.Source = [:]
        for (key, text) in given { source[key] = text.map { ServerSettings.Value(text: $0, place: "--" + key) } }
        return source
    }
}
