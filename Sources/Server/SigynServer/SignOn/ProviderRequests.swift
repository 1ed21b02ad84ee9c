import LokiAPI
import ServerConfig
import ServerSupport
import Synchronization

/// Runs blocking requests to the provider on threads of their own. Clients cause them, so their number is limited.
final class ProviderRequests: Sendable {
    private static let requestsMax = 16

    let connection: ProviderConnection
    private let issuer: Issuer
    private let running = Mutex(0)

    init(_ config: Config.OIDC, issuer: Issuer) {
        self.issuer = issuer
        connection = ProviderConnection(caFile: config.caFile, connectionsMax: Self.requestsMax)
    }

    func run<Value: Sendable>(_ body: @escaping @Sendable (ProviderMetadata) throws -> Value) async throws -> Value {
        let isAdmitted = running.withLock { count in
            count += 1
            return count <= Self.requestsMax
        }
        defer { running.withLock { $0 -= 1 } }
        guard isAdmitted else { throw APIError(429, "too many sign-ins are in progress, try again later\n") }
        return try await Blocking.runDedicated { [self] in try body(try issuer.metadata(over: connection)) }.get()
    }
}
