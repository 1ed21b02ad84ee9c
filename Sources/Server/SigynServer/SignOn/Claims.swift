import LogModel

/// The payload of a token.
struct Claims: Sendable {
    /// Lists that are separated by spaces (RFC 8693; `scp` is Entra's name).
    private static let scopeClaims: Set = ["scope", "scp"]

    private let object: JSONValue

    init(_ object: JSONValue) { self.object = object }

    subscript(name: String) -> JSONValue? { object[name] }

    var subject: String { object["sub"]?.string ?? "" }

    /// The client that has obtained the token, if the token names it; `cid` is Okta's name.
    var client: String? { object["azp"]?.string ?? object["cid"]?.string ?? object["client_id"]?.string }

    /// Cognito's access tokens have no audience, and name their client instead.
    var audiences: [String] { values(object["aud"] == nil && object["token_use"]?.string == "access" ? "client_id" : "aud") }

    /// Whether it has a claim that ID tokens lack.
    var isAccessToken: Bool {
        let hasScope = Self.scopeClaims.contains { object[$0] != nil }
        return hasScope || isEntraAccessToken || object["token_use"]?.string == "access" || object["typ"]?.string == "Bearer"
    }

    var isEntraAccessToken: Bool { object["azpacr"] != nil }

    /// Okta's access tokens have the login as their `sub`, and the subject of the ID token as their `uid`.
    func isAbout(_ user: String) -> Bool { subject == user || object["cid"] != nil && object["uid"]?.string == user }

    /// Returns the values of a claim as strings. A name that no claim has is read as a path, such as `realm_access.roles`.
    func values(_ name: String) -> [String] {
        let texts = Self.texts(Self.find(name[...], in: object))
        return Self.scopeClaims.contains(name) ? texts.flatMap { $0.split(separator: " ").map(String.init) } : texts
    }

    /// Names of members may contain dots themselves.
    private static func find(_ path: Substring, in object: JSONValue) -> JSONValue? {
        if let value = object[String(path)] { return value }
        for dot in path.indices where path[dot] == "." {
            guard let inner = object[String(path[..<dot])] else { continue }
            if let value = find(path[path.index(after: dot)...], in: inner) { return value }
        }
        return nil
    }

    private static func texts(_ value: JSONValue?) -> [String] {
        switch value {
        case .text(let text), .number(let text): [text]
        case .boolean(let flag): ["\(flag)"]
        case .array(let elements): elements.flatMap(texts)
        case .members, .null, nil: []
        }
    }
}

/// Claims whose signature, issuer, audience and expiry have been checked.
struct VerifiedClaims: Sendable {
    let claims: Claims
    let expires: Timestamp
    var application: Application
    /// The token, if it is accepted by itself.
    var token: Secret?

    /// Checks the expiry, without any leeway: clients refresh their tokens early.
    static func expiry(_ value: JSONValue?, now: Timestamp) throws(AccessRefusal) -> Timestamp {
        guard let expires = time(value) else { throw .invalidToken("it has no expiry") }
        guard now < expires else { throw .invalidToken("it expired at \(RFC3339.text(expires))") }
        return expires
    }

    /// Reads Unix seconds, which may have a fraction or be a string. Times beyond the range of a timestamp are clamped.
    static func time(_ value: JSONValue?) -> Timestamp? {
        guard let value, let seconds = Double(value.string ?? value.text), seconds.isFinite else { return nil }
        let secondsMax = Double(Timestamp.max / .nanosecondsPerSecond)
        return Timestamp(min(max(seconds, 0), secondsMax)) * .nanosecondsPerSecond
    }
}
