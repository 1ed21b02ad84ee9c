import LogModel
import ServerSupport
import Synchronization

/// Checks passwords against bcrypt hashes on a thread of its own, as the ``PasswordThrottle``
/// allows. A password that an agent repeats is hashed once.
///
/// Results are remembered under a hash that is keyed by random bytes of this process, so memory
/// holds nothing that helps to guess a password.
final class PasswordChecks: Sendable {
    private typealias Mark = [UInt8]
    private typealias Check = Task<Result<Bool, AccessRefusal>, Never>

    private struct Job: Sendable {
        let attempt: PasswordAttempt
        let user: String?
        let hash: String
        let pair: PasswordThrottle.Pair
        /// Stands for the account and the password.
        let mark: Mark

        var channel: Channel? { attempt.connection.map { Channel(connection: $0, pair: pair) } }
    }

    /// A user on one connection. The client is part of it, because a proxy shares its connections.
    private struct Channel: Hashable {
        let connection: UInt64
        let pair: PasswordThrottle.Pair
    }

    private enum Step {
        case done(Result<Bool, AccessRefusal>)
        case running(Check)
    }

    private struct State {
        var throttle = PasswordThrottle()
        var run = FailureRun()
        /// These two are apart, so that guesses cannot displace what is right.
        var right = RecentlyUsed<Mark, Bool>(bytesMax: resultsMax)
        var wrong = RecentlyUsed<Mark, Bool>(bytesMax: resultsMax)
        /// The right password of each client that has sent it with Basic authentication.
        var clients = RecentlyUsed<PasswordThrottle.Pair, Mark>(bytesMax: resultsMax)
        /// The same for each connection that has sent no other password since.
        var channels = RecentlyUsed<Channel, Mark>(bytesMax: resultsMax)
        var running: [Mark: [PasswordClient: Check]] = [:]

        mutating func fail(_ job: Job, isGuess: Bool, at now: Int64) {
            run.add(user: job.user, client: job.attempt.client, at: now)
            guard isGuess else { return }
            wrong.keep(true, for: job.mark, bytes: 1)
            throttle.recordFailure(of: job.pair, at: now)
        }

        /// Whether the connection repeats its accepted password. That is no guess, and any other
        /// password ends it, so a block need not stop a working agent.
        mutating func continuesChannel(_ job: Job) -> Bool {
            guard let channel = job.channel, let known = channels.value(channel) else {
                return false
            }
            if SecretHash.isEqual(known, job.mark) { return true }
            channels.remove(channel)
            return false
        }

        mutating func accept(_ job: Job) {
            guard job.attempt.origin == .header else { return }
            clients.keep(job.mark, for: job.pair, bytes: 1)
            if let channel = job.channel { channels.keep(job.mark, for: channel, bytes: 1) }
        }

        /// An agent that repeats an old password does not guess.
        mutating func isRepetition(_ job: Job) -> Bool {
            job.attempt.origin == .header && wrong.value(job.mark) != nil
        }
    }

    /// Each costs tens of milliseconds of a thread, so more would wait longer than clients do.
    private static let passwordsMax = 64
    /// The size of each cache, in which a result counts as one byte.
    private static let resultsMax = 4096
    private static let clientsPerPasswordMax = 256
    /// An unknown user's password is checked against it, so that timing does not reveal users.
    private static let nobody = "$2y$10$" + String(repeating: ".", count: 53)

    private let state = Mutex(State())
    private let key = (0..<32).map { _ in UInt8.random(in: .min ... .max) }
    private let pool = WorkerPool(threads: 1)
    private let clock: WallClock
    private let started: Int64

    init(clock: WallClock) {
        self.clock = clock
        started = clock.monotonic()
    }

    /// Whether a run of failures from before a restart may not have ended yet.
    var mayHaveForgottenRun: Bool { clock.monotonic() - started < PasswordThrottle.memory }

    /// The text of the self-alert about a run of failures.
    var failureSummary: String? { state.withLock { $0.run.summary(at: clock.monotonic()) } }

    /// - Throws: ``AccessRefusal`` `throttled` or `busy` if the password is not checked.
    func check(_ attempt: PasswordAttempt, against user: Credential?) async throws(AccessRefusal)
        -> Bool
    {
        var hash = Self.nobody
        if case .bcrypt(let stored)? = user?.secret { hash = stored }
        let account = CryptoHash.hmacSHA256(
            Array((hash + attempt.name.lowercased()).utf8), key: key)
        let job = Job(
            attempt: attempt, user: user?.name, hash: hash,
            pair: PasswordThrottle.Pair(account: account, client: attempt.client),
            mark: CryptoHash.hmacSHA256(account + attempt.password.utf8, key: key))
        switch state.withLock({ begin(job, &$0) }) {
        case .done(let result): return try result.get()
        case .running(let check): return try await check.value.get()
        }
    }

    private func begin(_ job: Job, _ state: inout State) -> Step {
        let now = clock.monotonic()
        let origin = job.attempt.origin
        if origin == .recheck && state.right.value(job.mark) != nil { return .done(.success(true)) }
        if state.continuesChannel(job) { return .done(.success(true)) }
        if state.isRepetition(job) {
            state.fail(job, isGuess: false, at: now)
            return .done(.success(false))
        }
        if origin == .header, let known = state.clients.value(job.pair) {
            return .done(compare(job, with: known, &state))
        }
        // Many connections of one agent that come at once cost one check.
        let sharing = state.running[job.mark] ?? [:]
        if let check = sharing[job.attempt.client] { return .running(check) }
        let hasRoom =
            sharing.isEmpty
            ? state.running.count < Self.passwordsMax : sharing.count < Self.clientsPerPasswordMax
        guard hasRoom else { return .done(.failure(.busy)) }
        var turn: Int64?
        switch origin == .recheck ? .check : state.throttle.admit(job.pair, at: now) {
        case .check: break
        case .turn(let wait): turn = wait
        case .reject(let wait):
            state.fail(job, isGuess: false, at: now)
            return .done(.failure(.throttled(for: wait)))
        }
        let check = Check(executorPreference: pool) { [turn] in
            if let turn { await Self.pause(turn) }
            return self.verify(job, hasTurn: turn != nil)
        }
        state.running[job.mark, default: [:]][job.attempt.client] = check
        return .running(check)
    }

    /// A known client waits for no turn behind strangers, but its own block applies. Its successes
    /// reset nothing, because somebody at its address may be guessing between them.
    private func compare(_ job: Job, with known: Mark, _ state: inout State)
        -> Result<Bool, AccessRefusal>
    {
        let now = clock.monotonic()
        if let rest = state.throttle.block(of: job.pair, at: now) {
            state.fail(job, isGuess: false, at: now)
            return .failure(.throttled(for: rest))
        }
        let isRight = SecretHash.isEqual(known, job.mark)
        if isRight { state.accept(job) } else { state.fail(job, isGuess: true, at: now) }
        return .success(isRight)
    }

    /// Runs on the pool's only thread, so it sees the failures of all earlier checks.
    private func verify(_ job: Job, hasTurn: Bool) -> Result<Bool, AccessRefusal> {
        let isThrottled = job.attempt.origin != .recheck
        let (wait, isKnown, isRepetition) = state.withLock { state in
            let wait = state.throttle.objection(
                to: job.pair, hasTurn: hasTurn, at: clock.monotonic())
            return (
                isThrottled ? wait : nil, state.right.value(job.mark) != nil,
                state.isRepetition(job)
            )
        }
        let isChecked = wait == nil && !isRepetition
        let isRight =
            isChecked
            && (isKnown || SecretHash.isPassword(job.attempt.password, ofBcrypt: job.hash))
        state.withLock { state in
            let now = clock.monotonic()
            state.running[job.mark]?[job.attempt.client] = nil
            if state.running[job.mark]?.isEmpty == true { state.running[job.mark] = nil }
            if isRight {
                state.right.keep(true, for: job.mark, bytes: 1)
                state.throttle.recordSuccess(of: job.pair, hadTurn: hasTurn, at: now)
                state.accept(job)
            } else if isThrottled {
                state.fail(job, isGuess: isChecked, at: now)
            }
        }
        return wait.map { .failure(.throttled(for: $0)) } ?? .success(isRight)
    }

    /// A client that disconnects cannot shorten the pause.
    private static func pause(_ nanoseconds: Int64) async {
        _ = await Task { try await Task.sleep(for: .nanoseconds(nanoseconds)) }.result
    }
}
