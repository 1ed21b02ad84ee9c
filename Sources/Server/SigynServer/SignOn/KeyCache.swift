import LogModel
import LogStorage
import Logging
import ServerSupport
import Synchronization

/// The known signing keys of one source. They stay in use while the source is down, also across restarts.
final class KeyCache: Sendable {
    /// Fetches keys, and blocks meanwhile.
    typealias Fetch = @Sendable () throws(ProviderError) -> [SigningKey]

    enum Update: Sendable {
        /// The source lists all of its keys.
        case replace
        /// The source returns one key at a time.
        case add
    }

    private struct State {
        var keys: [SigningKey]
        var running: [String: Task<Void, Never>] = [:]
        /// Limits the fetches that requests cause, because anyone can send a token with an unknown key.
        var allowance: TokenBucket
        var isFailing = false
        var failures = 0
    }

    private static let keysMax = 128
    private static let fetchesPerSecond = 0.2

    private let file: KeyFile
    private let update: Update
    private let clock: WallClock
    private let log: Logger
    private let state: Mutex<State>
    /// The keys in the file; nil until the data directory may be written.
    private let saved = Mutex<[JSONValue]?>(nil)

    /// - Parameter burst: the number of fetches that requests may cause at once.
    init(file: KeyFile, update: Update, burst: Int, clock: WallClock, log: Logger) {
        self.file = file
        self.update = update
        self.clock = clock
        self.log = log
        var keys: [SigningKey] = []
        do { keys = try file.read() } catch {
            log.warning(
                "cannot read the stored signing keys; fetching them again", metadata: ["file": "\(file.path)", "error": "\(error)"])
        }
        let allowance = TokenBucket(rate: Self.fetchesPerSecond, burst: Double(burst), now: clock.monotonic())
        state = Mutex(State(keys: keys, allowance: allowance))
    }

    var keys: [SigningKey] { state.withLock { $0.keys } }
    var isFailing: Bool { state.withLock { $0.isFailing } }
    var failures: Int { state.withLock { $0.failures } }

    /// Called once the data directory exists and belongs to this server.
    func allowSaving() { saved.withLock { $0 = [] } }

    /// Returns when a fetch of this name has ended, or at once if requests have caused too many. Concurrent callers share one fetch.
    func refresh(_ name: String = "", isScheduled: Bool = false, by fetch: @escaping Fetch) async {
        let task = state.withLock { state -> Task<Void, Never>? in
            if let running = state.running[name] { return running }
            guard isScheduled || state.allowance.take(1, now: clock.monotonic()) else { return nil }
            let task = Task.detached { _ = await Blocking.runDedicated { self.run(name, fetch) } }
            state.running[name] = task
            return task
        }
        await task?.value
    }

    func checkSignature(of token: SignedToken) throws(AccessRefusal) {
        let (keys, isFailing) = state.withLock { ($0.keys, $0.isFailing) }
        if keys.contains(where: { $0.hasSigned(token) }) { return }
        if keys.contains(where: { $0.isNamed(by: token) }) { throw .invalidToken("its signature is invalid") }
        if keys.isEmpty && isFailing { throw .noSigningKeys }
        throw .invalidToken("its signing key is unknown" + (isFailing ? ", and the provider's keys cannot be fetched" : ""))
    }

    private func run(_ name: String, _ fetch: Fetch) {
        defer { state.withLock { $0.running[name] = nil } }
        do throws(ProviderError) {
            let fetched = try fetch()
            let hadFailed = state.withLock { state in
                state.keys = Array((update == .add ? fetched + state.keys : fetched).prefix(Self.keysMax))
                return exchange(&state.isFailing, with: false)
            }
            if hadFailed { log.info("signing keys fetched", metadata: ["source": "\(file.source)"]) }
            save()
        } catch {
            let hadFailed = state.withLock { state in
                state.failures += 1
                return exchange(&state.isFailing, with: true)
            }
            if !hadFailed { log.warning("cannot fetch signing keys; known keys stay in use", metadata: ["error": "\(error)"]) }
        }
    }

    /// Writes the keys if they have changed. Blocks on the disk.
    func save() {
        saved.withLock { saved in
            let keys = self.keys
            guard saved != nil, saved != keys.map(\.jwk) else { return }
            do throws(DiskError) {
                try file.write(keys)
                saved = keys.map(\.jwk)
            } catch {
                log.warning("cannot store the signing keys, so a restart needs the provider", metadata: ["error": "\(error)"])
            }
        }
    }
}
