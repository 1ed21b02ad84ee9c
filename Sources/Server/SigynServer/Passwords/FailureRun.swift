import LogModel

/// The wrong or throttled passwords that have followed each other without a long pause.
struct FailureRun {
    private static let countMin = 10
    private static let namesMax = 5

    private var count = 0
    /// Monotonic.
    private var last: Int64 = 0
    private var users: [String] = []
    private var clients: [String] = []

    /// - Parameter user: nil for an unknown name, which may be a mistyped password.
    mutating func add(user: String?, client: PasswordClient, at now: Int64) {
        if now - last >= PasswordThrottle.memory { self = FailureRun() }
        count += 1
        last = now
        Self.add(user.map { GoQuote.quoted($0) } ?? "unknown users", to: &users)
        let proxied = client.claimed.map { "\($0) through \(client.address)" }
        Self.add(proxied ?? client.address, to: &clients)
    }

    /// Returns the text of the self-alert, if the run is long enough and has not ended.
    func summary(at now: Int64) -> String? {
        guard count >= Self.countMin, now - last < PasswordThrottle.memory else { return nil }
        return "At least \(count) passwords were rejected, for \(Self.text(users)), "
            + "from \(Self.text(clients)). Somebody is guessing, or a client has an old password. "
            + "The server slows guesses down, and the audit log lists them"
    }

    /// Keeps one more than it shows, as a sign of further ones.
    private static func add(_ name: String, to names: inout [String]) {
        if names.count <= namesMax && !names.contains(name) { names.append(name) }
    }

    private static func text(_ names: [String]) -> String {
        names.prefix(namesMax).joined(separator: ", ")
            + (names.count > namesMax ? " and others" : "")
    }
}
