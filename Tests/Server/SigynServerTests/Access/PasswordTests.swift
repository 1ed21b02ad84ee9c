import LogModel
import ServerSupport
import TenantData
import TestSupport
import Testing

@testable import SigynServer

private let second = Int64.nanosecondsPerSecond

@Suite struct PasswordThrottleTests {
    private func pair(_ user: Int, _ address: Int, claimed: Int? = nil) -> PasswordThrottle.Pair {
        let client = PasswordClient(address: "a\(address)", claimed: claimed.map { "c\($0)" })
        return PasswordThrottle.Pair(account: Array("\(user)".utf8), client: client)
    }

    /// Returns how many of the guesses, ten a second for an hour, are checked.
    private func checkedCount(_ guess: (Int) -> PasswordThrottle.Pair) -> Int {
        var throttle = PasswordThrottle()
        return (0..<36_000).count { number in
            let (pair, now) = (guess(number), Int64(number) * second / 10)
            if case .reject = throttle.admit(pair, at: now) { return false }
            throttle.recordFailure(of: pair, at: now)
            return true
        }
    }

    @Test func `guesses are limited by user, by client and by address`() {
        #expect((20...25).contains(checkedCount { _ in pair(0, 0) }))
        #expect((700...740).contains(checkedCount { pair(0, $0) }))
        #expect((700...750).contains(checkedCount { pair($0, 0) }))
        #expect((700...780).contains(checkedCount { pair($0, 0, claimed: $0) }))
    }

    @Test func `a guesser does not block the user at another client`() {
        var throttle = PasswordThrottle()
        for _ in 0..<30 { throttle.recordFailure(of: pair(0, 0, claimed: 1), at: 0) }
        #expect(throttle.admit(pair(0, 0, claimed: 1), at: 0) == .reject(retryAfter: 300 * second))
        #expect(throttle.admit(pair(1, 0, claimed: 2), at: 0) == .check)
        for agent in 2..<100 {
            #expect(throttle.admit(pair(0, agent), at: 5 * second) == .turn(after: 0))
            throttle.recordSuccess(of: pair(0, agent), hadTurn: true, at: 5 * second)
        }
        #expect(throttle.admit(pair(0, 0, claimed: 1), at: PasswordThrottle.memory) == .check)
    }

    @Test func `persistent guessers leave a turn for the user`() {
        var throttle = PasswordThrottle()
        for tick in 0..<6000 {
            let now = Int64(tick) * second / 10
            let guesser = pair(0, 0, claimed: tick % 4)
            switch throttle.admit(guesser, at: now) {
            case .check, .turn: throttle.recordFailure(of: guesser, at: now)
            case .reject: break
            }
            var copy = throttle
            if tick > 300, case .reject = copy.admit(pair(0, 0, claimed: 9), at: now) {
                Issue.record("the user is rejected at tick \(tick)")
            }
        }
    }

    @Test(.slow) func `a flood of clients is bounded, and lifts no block`() {
        var throttle = PasswordThrottle()
        for _ in 0..<30 { throttle.recordFailure(of: pair(0, 0), at: 0) }
        for number in 1...12_000 {
            throttle.recordFailure(of: pair(number, number), at: second)
            #expect(throttle.keyCount <= PasswordThrottle.keysMax)
        }
        #expect(throttle.block(of: pair(0, 0), at: second) != nil)
    }

    @Test func `the addresses of one IPv6 network are one client`() {
        let client = PasswordClient(address: "2001:db8:0:1::5")
        #expect(client == PasswordClient(address: "2001:db8:0:1:a:b:c:d"))
        #expect(client != PasswordClient(address: "2001:db8:0:2::5"))
    }
}

@Suite struct PasswordChecksTests {
    private let checks = PasswordChecks(clock: WallClock(now: { 0 }, monotonic: { 0 }))
    private let user: Credential

    init() throws {
        let hash = try #require(SecretHash.bcrypt("good", cost: 4))
        let identity = Identity(
            name: "ann", permissions: .read, tenants: .every, method: "password")
        user = Credential(secret: .bcrypt(hash), identity: identity)
    }

    /// Returns nil if the password is not checked.
    private func check(
        _ password: String, _ origin: PasswordAttempt.Origin, on connection: UInt64? = nil,
        from address: String = "192.0.2.1"
    ) async -> Bool? {
        let attempt = PasswordAttempt(
            origin, name: "ann", password: password, client: PasswordClient(address: address),
            connection: connection)
        return try? await checks.check(attempt, against: user)
    }

    @Test(arguments: [PasswordAttempt.Origin.form, .header])
    func `simultaneous guesses get no more checks than successive ones`(
        origin: PasswordAttempt.Origin
    ) async {
        let results = await withTaskGroup(of: Bool?.self) { group in
            for guess in 0..<400 { group.addTask { await check("guess \(guess)", origin) } }
            return await group.reduce(into: [Bool?]()) { $0.append($1) }
        }
        #expect(results.compactMap(\.self) == Array(repeating: false, count: 5))
        #expect(await check("good", origin) == nil)
        #expect(checks.failureSummary?.contains(#"for "ann", from 192.0.2.1"#) == true)
    }

    @Test func `only a connection that repeats its accepted password passes a block`() async {
        #expect(await check("good", .header, on: 1) == true)
        for guess in 0..<5 { #expect(await check("guess \(guess)", .header, on: 2) == false) }
        #expect(await check("good", .header, on: 2) == nil)
        #expect(await check("good", .form) == nil)
        #expect(await check("good", .header, on: 1) == true)
        #expect(await check("good", .recheck) == true)
        #expect(await check("another guess", .recheck) == false)
        #expect(await check("a last guess", .header, on: 1) == nil)
        #expect(await check("good", .header, on: 1) == nil)
    }

    @Test func `guesses from other addresses do not slow a known agent`() async {
        #expect(await check("good", .header) == true)
        for guess in 0..<10 {
            #expect(await check("guess \(guess)", .header, from: "198.51.100.\(guess)") == false)
        }
        for _ in 0..<20 { #expect(await check("good", .header) == true) }
    }

    @Test func `an agent with an old password blocks nobody, but is reported`() async {
        for _ in 0..<50 { #expect(await check("old", .header) == false) }
        #expect(await check("good", .form) == true)
        #expect(checks.failureSummary?.hasPrefix("At least 50 passwords") == true)
    }
}

@Suite struct PasswordPolicyTests {
    @Test(arguments: [
        "", "password", "12345678", "k8#Vq2!xLm9@Zr", "passwordpassword", "Password123456789!",
        "P@ssw0rd!P@ssw0rd!", "aaaaaaaaaaaaaaaaaaaa", "123456789012345", "qwertyuiopasdfgh",
        "1qaz2wsx3edc4rfv", "correct horse battery staple", "Sigyn-Admin-2027!",
        "xk3xk3xk3xk3xk3xk3",
        "ann.miller@example.org", "AnnMiller1234567", "                ", "this is my password",
        String(repeating: "é", count: 14), String(repeating: "k8#Vq2!xL", count: 9),
    ])
    func `short, common and predictable passwords are rejected`(password: String) {
        #expect(PasswordPolicy.problem(with: password, of: "ann.miller@example.org") != nil)
    }

    @Test(arguments: [
        "walnut harbor violin fog", "k8#Vq2!xLm9@Zr4", "my neighbour keeps eleven goats",
        "зелёный чайник поёт", "830571946202857419", String(repeating: "k8#Vq2!xL", count: 8),
    ])
    func `no kinds of characters are demanded`(password: String) {
        #expect(PasswordPolicy.problem(with: password, of: "ann") == nil)
    }

    @Test(arguments: SeededRandom.seeds(20))
    func `generated passwords are accepted`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let letters = Array("abcdefghijkmnpqrstuvwxyz23456789")
        let password = String((0..<20).compactMap { _ in letters.randomElement(using: &random) })
        #expect(PasswordPolicy.problem(with: password, of: "admin") == nil)
    }
}
