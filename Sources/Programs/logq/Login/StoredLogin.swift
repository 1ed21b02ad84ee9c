import APIClient
import LogModel
import LokiAPI

/// Supplies a client with the token of a stored login, and refreshes it when it is about to expire.
final class StoredLogin {
    /// After a failed refresh, a token that is still valid is used for this long before the next attempt.
    private static let retryInterval: Int64 = 5 * .nanosecondsPerSecond

    private let file: LoginFile
    private let api: SignOnAPI
    private var login: Login?

    init(file: LoginFile, api: SignOnAPI) {
        self.file = file
        self.api = api
    }

    func authorization() throws(LokiClientError) -> String {
        if let login, WallClock.system.now() < login.refreshAt { return Authorization.bearer(login.token.revealed) }
        let login = try file.withLock(current)
        self.login = login
        return Authorization.bearer(login.token.revealed)
    }

    /// Reads the file again, because another process may have refreshed the token.
    private func current() throws(LokiClientError) -> Login {
        guard var stored = try file.read() else { throw ended("no login is stored") }
        if WallClock.system.now() < stored.refreshAt { return stored }
        var failure = ended("it has no refresh token")
        if !stored.refreshToken.isEmpty {
            switch Result(catching: { () throws(LokiClientError) in try api.redeem(["refresh_token": stored.refreshToken.revealed]) }) {
            case .success(let fresh):
                try file.write(fresh)
                return fresh
            case .failure(let error): failure = error.kind == .refused(status: 400) ? ended(error.message) : error
            }
        }
        let now = WallClock.system.now()
        guard now < stored.expires else { throw failure }
        stored.refreshAt = min(now + Self.retryInterval, stored.expires)
        return stored
    }

    private func ended(_ cause: String) -> LokiClientError {
        LokiClientError(.refused(status: 401), "the login has expired (\(cause)): sign in again with `logq login`")
    }
}
