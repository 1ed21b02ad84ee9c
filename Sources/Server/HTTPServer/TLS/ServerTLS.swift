import Glibc
import LogModel
import Logging
import ServerSupport
import Synchronization

/// The certificate that the listener shows, read again when its files change. Connections keep what they began with.
public final class ServerTLS: Sendable {
    private struct State {
        var identity: TLSIdentity
        var watched: WatchedFiles
        var reloads = 0
        var failedReads = 0
        var isCurrent = true
        var failedHandshakes = 0
    }

    private let config: TLSSettings
    private let log: Logger
    private let state: Mutex<State>

    /// - Throws: ``ConfigError`` when a file cannot be read, or key and certificate do not belong together.
    public init(_ config: TLSSettings, log: Logger) throws(ConfigError) {
        self.config = config
        self.log = log
        var watched = WatchedFiles([config.certificateFile, config.keyFile, config.clientCAFile].filter { !$0.isEmpty })
        // Looked at before they are read: what changes in between is read again.
        _ = watched.haveChanged()
        state = Mutex(State(identity: try Self.load(config), watched: watched))
    }

    /// For the next connection.
    var identity: TLSIdentity { state.withLock { $0.identity } }

    /// False while the files cannot be reloaded.
    public var isCurrent: Bool { state.withLock { $0.isCurrent } }

    func handshakeFailed() { state.withLock { $0.failedHandshakes += 1 } }

    /// Keeps the former certificate when the new files are wrong, as they are for a moment while one of two is replaced. Blocks on the disk.
    public func reloadIfChanged() {
        guard state.withLock({ $0.watched.haveChanged() }) else { return }
        do throws(ConfigError) {
            let identity = try Self.load(config)
            state.withLock { state in
                state.identity = identity
                state.reloads += 1
                state.isCurrent = true
            }
            log.info("certificate loaded", metadata: ["file": "\(config.certificateFile)"])
        } catch {
            state.withLock { state in
                state.failedReads += 1
                state.isCurrent = false
            }
            log.error("cannot reload the certificate, keeping the previous one", metadata: ["error": "\(error)"])
        }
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
    public var expirySeconds: Int { state.withLock { $0.identity.notAfter } }

    public func write(to page: inout MetricsPage) {
        let state = state.withLock { $0 }
        page.gauge(
            "sigyn_tls_certificate_expiry_timestamp_seconds", "Expiry of the server certificate, in Unix seconds.",
            Double(state.identity.notAfter))
        page.gauge("sigyn_tls_files_current", "1 if the last load of the certificate files succeeded.", state.isCurrent ? 1 : 0)
        page.counter("sigyn_tls_reloads_total", "Certificate reloads.", state.reloads)
        page.counter("sigyn_tls_file_failures_total", "Failed certificate reloads.", state.failedReads)
        page.counter("sigyn_tls_handshake_failures_total", "Failed TLS handshakes.", state.failedHandshakes)
    }
}
