import Glibc
import LogModel
import Logging
import ServerSupport
import Synchronization

/// The certificate that the listener shows, read again when its files change. Connections keep what they began with.
public final class ServerTLS: Sendable {
    private let config: TLSSettings
    private let log: Logger
    private let files: ReloadedFile<TLSIdentity>
    private let failedHandshakes = Atomic(0)

    /// - Throws: ``ConfigError`` when a file cannot be read, or key and certificate do not belong together.
    public init(_ config: TLSSettings, log: Logger) throws(ConfigError) {
        self.config = config
        self.log = log
        files = try ReloadedFile("the certificate", log: log) { () throws(ConfigError) in try Self.load(config) }
    }

    /// For the next connection.
    var identity: TLSIdentity { files.value }

    var isOptionalLocally: Bool { config.localClients == "optional" }

    /// False while the files cannot be reloaded.
    public var isCurrent: Bool { files.health.isCurrent }

    func handshakeFailed() { failedHandshakes.add(1, ordering: .relaxed) }

    /// Keeps the former certificate when the new files are wrong, as they are for a moment while one of two is replaced. Blocks on the disk.
    public func reload(isForced: Bool) {
        let outcome = files.reload(isForced: isForced) { try Self.load(config) }
        if outcome == .loaded { log.info("certificate loaded", metadata: ["file": "\(config.certificateFile)"]) }
    }

    /// When the certificate ends, in seconds since 1970.
    ///
    /// - Throws: as ``init(_:log:)``.
    public static func notAfter(_ config: TLSSettings) throws(ConfigError) -> Int { try load(config).notAfter }

    private static func load(_ config: TLSSettings) throws(ConfigError) -> TLSIdentity {
        let chain = try WatchedFiles.read(config.certificateFile)
        let key = try WatchedFiles.read(config.keyFile)
        let authorities = config.clientCAFile.isEmpty ? nil : try WatchedFiles.read(config.clientCAFile)
        do throws(TLSIdentity.Problem) {
            return try TLSIdentity(
                chain: chain, key: key, authorities: authorities, requiresClient: config.clientCertificate != "optional",
                onlyVersion13: config.versionMin == "1.3")
        } catch {
            switch error {
            case .noCertificate: throw ConfigError(config.certificateFile, "contains no PEM certificates")
            case .noKey: throw ConfigError(config.keyFile, "is not an unencrypted PEM private key")
            case .noAuthority: throw ConfigError(config.clientCAFile, "contains no PEM certificates")
            case .unusable: throw ConfigError(config.certificateFile, "does not match the key in \(config.keyFile), or is unusable")
            }
        }
    }

    /// The expiry of the certificate in use, in Unix seconds.
    public var expirySeconds: Int { identity.notAfter }

    public func write(to page: inout MetricsPage) {
        page.gauge(
            "sigyn_tls_certificate_expiry_timestamp_seconds", "Expiry of the server certificate, in Unix seconds.",
            Double(expirySeconds))
        page.gauge("sigyn_tls_files_current", "1 if the last load of the certificate files succeeded.", isCurrent ? 1 : 0)
        page.counter("sigyn_tls_reloads_total", "Certificate reloads.", files.health.loads)
        page.counter("sigyn_tls_file_failures_total", "Failed certificate reloads.", files.health.failures)
        page.counter("sigyn_tls_handshake_failures_total", "Failed TLS handshakes.", failedHandshakes.load(ordering: .relaxed))
    }
}
