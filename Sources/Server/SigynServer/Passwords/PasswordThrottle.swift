import LogModel

/// Decides when a password may be checked, from the recent failures (decision 0109).
///
/// Only the pair of a user and a client is ever blocked. A user or a client with many failures is
/// paced instead, so that a stranger's guesses lock nobody out. All times are monotonic.
struct PasswordThrottle {
    struct Pair: Hashable {
        /// Stands for the user's name and password hash, so a new password starts afresh.
        let account: [UInt8]
        let client: PasswordClient
    }

    enum Decision: Equatable {
        case check
        /// The attempt has a turn, which begins after this time.
        case turn(after: Int64)
        case reject(retryAfter: Int64)
    }

    private enum Key: Hashable {
        case pair(Pair)
        case user([UInt8])
        case client(PasswordClient)
        case address(String)

        /// The failures that cause no delay.
        var allowance: Int {
            switch self {
            case .pair: 5
            case .user: 10
            case .client: 20
            case .address: 50
            }
        }
    }

    private struct Failures {
        var count = 0
        var last: Int64
        /// The end of a pair's block, or the next free turn of another key.
        var next: Int64
    }

    /// Failures are forgotten after this time without another.
    static let memory: Int64 = 15 * 60 * .nanosecondsPerSecond
    static let keysMax = 20_000
    private static let blockMax: Int64 = 5 * 60 * .nanosecondsPerSecond
    private static let pace: Int64 = 5 * .nanosecondsPerSecond
    private static let waitMax: Int64 = 10 * .nanosecondsPerSecond
    private static let failuresToWaitMax = 3

    private var failures: [Key: Failures] = [:]

    var keyCount: Int { failures.count }

    /// Returns the rest of the pair's block, if it has one.
    func block(of pair: Pair, at now: Int64) -> Int64? {
        failures[.pair(pair)].flatMap { $0.next > now ? $0.next - now : nil }
    }

    mutating func admit(_ pair: Pair, at now: Int64) -> Decision {
        if let rest = block(of: pair, at: now) { return .reject(retryAfter: rest) }
        let paced = pacedKeys(of: pair, at: now)
        guard let next = paced.compactMap({ failures[$0]?.next }).max() else { return .check }
        let start = max(next, now)
        // Clients that keep failing must not take the turns for which others wait.
        let mayWait = recent(.client(pair.client), at: now)?.count ?? 0 < Self.failuresToWaitMax
        if start - now > (mayWait ? Self.waitMax : 0) { return .reject(retryAfter: start - now) }
        for key in paced { failures[key]?.next = start + Self.pace }
        return .turn(after: start - now)
    }

    /// Returns a wait if the attempts that were admitted together have used up an allowance.
    func objection(to pair: Pair, hasTurn: Bool, at now: Int64) -> Int64? {
        if let rest = block(of: pair, at: now) { return rest }
        return hasTurn || pacedKeys(of: pair, at: now).isEmpty ? nil : Self.pace
    }

    mutating func recordFailure(of pair: Pair, at now: Int64) {
        if failures.count > Self.keysMax - 4 { evict(at: now) }
        for key in [.pair(pair)] + Self.sharedKeys(of: pair) {
            var entry = recent(key, at: now) ?? Failures(last: now, next: now)
            entry.count += 1
            entry.last = now
            let excess = entry.count - key.allowance
            if excess >= 0 {
                let block = min(Int64.nanosecondsPerSecond << min(excess, 10), Self.blockMax)
                entry.next = max(entry.next, now + (key == .pair(pair) ? block : Self.pace))
            }
            failures[key] = entry
        }
    }

    /// A right password gives its turn back, so that many agents of one user get through quickly.
    mutating func recordSuccess(of pair: Pair, hadTurn: Bool, at now: Int64) {
        failures[.pair(pair)] = nil
        guard hadTurn else { return }
        for key in pacedKeys(of: pair, at: now) { failures[key]?.next -= Self.pace }
    }

    private static func sharedKeys(of pair: Pair) -> [Key] {
        [.user(pair.account), .client(pair.client), .address(pair.client.address)]
    }

    private func pacedKeys(of pair: Pair, at now: Int64) -> [Key] {
        Self.sharedKeys(of: pair).filter { recent($0, at: now)?.count ?? 0 >= $0.allowance }
    }

    private func recent(_ key: Key, at now: Int64) -> Failures? {
        failures[key].flatMap { now - $0.last < Self.memory ? $0 : nil }
    }

    /// Keeps the keys with the most failures, so that a flood of new ones lifts no block.
    private mutating func evict(at now: Int64) {
        let current = failures.filter { now - $0.value.last < Self.memory }
        let kept = current.sorted { $0.value.count > $1.value.count }.prefix(Self.keysMax / 2)
        failures = Dictionary(uniqueKeysWithValues: kept.map { ($0.key, $0.value) })
    }
}
