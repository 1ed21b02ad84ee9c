import LogModel
import SigynAPI

/// The tokens of a user who has signed in.
public struct Login: Equatable, Sendable {
    private static let marginMax: Int64 = 30 * .nanosecondsPerSecond
    private static let lifetimeSecondsMax: Int64 = 366 * 86_400

    public var token: Secret
    /// Empty if the provider has issued none.
    public var refreshToken: Secret
    /// When the token should be refreshed, shortly before it expires.
    public var refreshAt: Timestamp
    public var expires: Timestamp
}

extension Login {
    /// Reads a response of the server's token route. Returns nil if it has no token.
    public init?(response: SignOnToken, now: Timestamp) {
        guard let token = response.token, let seconds = response.expiresSeconds else { return nil }
        let lifetime = min(max(seconds, 0), Self.lifetimeSecondsMax) * .nanosecondsPerSecond
        self.token = Secret(token)
        refreshToken = Secret(response.refreshToken ?? "")
        expires = now + lifetime
        refreshAt = expires - min(lifetime / 2, Self.marginMax)
    }
}
