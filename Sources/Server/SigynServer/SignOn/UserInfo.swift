import LogModel
import Logging
import LokiAPI
import ServerConfig
import Synchronization

/// Fetches claims from the provider's UserInfo endpoint (OpenID Connect Core, section 5.3), once for each access token.
final class UserInfo: Sendable {
    /// Nil if the provider has no such endpoint, or rejects the token.
    typealias Outcome = Result<Claims?, ProviderError>

    private enum Entry {
        case fetching(Task<Outcome, Never>)
        case fetched(Claims?)
        case failed(ProviderError, retryAt: Int64)
    }

    private struct State {
        var entries = RecentlyUsed<[UInt8], Entry>(bytesMax: UserInfo.cacheBytesMax)
        var isFailing = false
        var failures = 0
    }

    private static let cacheBytesMax = 8 << 20
    private static let entryBytes = 1024
    private static let retryInterval: Int64 = 10 * .nanosecondsPerSecond

    private let requests: ProviderRequests
    private let clock: WallClock
    private let log: Logger
    private let state = Mutex(State())

    init(_ config: Config.OIDC, issuer: Issuer, clock: WallClock, log: Logger) {
        requests = ProviderRequests(config, issuer: issuer)
        self.clock = clock
        self.log = log
    }

    var failures: Int { state.withLock { $0.failures } }

    /// Concurrent callers share one fetch.
    ///
    /// - Parameter expires: the expiry of the credential. It is part of the key, so claims never outlive it.
    func claims(of accessToken: Secret, expires: Timestamp) async -> Outcome {
        let key = CryptoHash.sha256.digest(Array("\(expires) \(accessToken.revealed)".utf8))
        let entry = state.withLock { state -> Entry in
            guard let known = state.entries.value(key) else {
                let entry = Entry.fetching(Task.detached { await self.fetch(accessToken, key: key) })
                state.entries.keep(entry, for: key, bytes: Self.entryBytes)
                return entry
            }
            // In the background, so that a provider that hangs delays a user only once.
            if case .failed(let error, let retryAt) = known, clock.monotonic() >= retryAt {
                state.entries.keep(.failed(error, retryAt: .max), for: key, bytes: Self.entryBytes)
                Task.detached { _ = await self.fetch(accessToken, key: key) }
            }
            return known
        }
        switch entry {
        case .fetching(let task): return await task.value
        case .fetched(let claims): return .success(claims)
        case .failed(let error, _): return .failure(error)
        }
    }

    private func fetch(_ accessToken: Secret, key: [UInt8]) async -> Outcome {
        do {
            let object = try await requests.run { [requests] metadata -> JSONValue? in
                guard let url = metadata.endpoints[.userInfo] else { return nil }
                return try requests.connection.getJSON(url, bearer: accessToken)
            }
            let claims = object.map(Claims.init)
            let bytes = Self.entryBytes + (object?.text.utf8.count ?? 0)
            state.withLock { state in
                state.entries.keep(.fetched(claims), for: key, bytes: bytes)
                state.isFailing = false
            }
            return .success(claims)
        } catch {
            let failure = error as? ProviderError ?? ProviderError(description: "too many requests are in progress")
            let hadFailed = state.withLock { state in
                state.entries.keep(.failed(failure, retryAt: clock.monotonic() + Self.retryInterval), for: key, bytes: Self.entryBytes)
                state.failures += 1
                return exchange(&state.isFailing, with: true)
            }
            if !hadFailed { log.warning("cannot fetch UserInfo; only the claims of tokens count", metadata: ["error": "\(failure)"]) }
            return .failure(failure)
        }
    }
}
