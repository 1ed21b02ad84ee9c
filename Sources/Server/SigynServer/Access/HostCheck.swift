import Glibc
import HTTPServer
import LogModel
import Logging
import LokiAPI
import NIOCore
import ObjectStores
import ServerConfig
import ServerSupport
import Synchronization

/// Protects a loopback server without credentials from DNS rebinding: a page whose own host name resolves to 127.0.0.1 is same-origin for the
/// browser, and could read and delete everything. Browser requests are therefore accepted only for known host names.
final class HostCheck: Sendable {
    /// In the data directory: the installation was created with this check, so no proxy can have been set up without it.
    static let markerName = "host-check"

    private let allowed: Set<String>
    let isOn: Bool
    /// An older release has created the data directory, and no host is configured yet: unknown hosts get a warning only.
    let isLenient: Bool
    private let marker: String
    private let log: Logger
    private let warned = Mutex(Set<String>())

    init(_ config: Config, log: Logger) {
        let server = config.server
        let external = config.ruler.externalURL.split(separator: "/", omittingEmptySubsequences: false).prefix(3).joined(separator: "/")
        let origins = (server.originsAllowed + [external]).compactMap { WebOrigin($0)?.host }
        allowed = Set((server.hostsAllowed + origins + ["localhost", "*.localhost", LocalAddress.machineName]).map(Self.normalized))
        // With TLS the certificate does not match a rebound name.
        isOn =
            ListenAddress(server.listen)?.isLoopback == true && !config.hasAuthentication && !config.tls.isOn
            && !allowed.contains("*")
        marker = config.storage.directory + "/" + Self.markerName
        isLenient = server.hostsAllowed.isEmpty && access(config.storage.directory + "/wal", F_OK) == 0 && access(marker, F_OK) != 0
        self.log = log
    }

    /// Called once the data directory exists. Without the marker the next start is lenient, which is reported but does not prevent this one.
    func markDirectory() {
        guard !isLenient, access(marker, F_OK) != 0 else { return }
        do throws(DiskError) { try SystemDisk().create(marker).sync() } catch {
            log.warning("cannot create the marker of the host check: set server.hosts_allowed", metadata: ["error": "\(error)"])
        }
    }

    /// Nil: the request may proceed.
    func rejection(_ request: RouteRequest) -> APIError? {
        guard isOn, let authority = request.host, !authority.isEmpty else { return nil }
        let host = Self.normalized(authority)
        guard !isKnown(host), Self.isFromBrowser(request) else { return nil }
        guard isLenient || Self.isFromProxy(request) else {
            return APIError(
                403, "unknown host \"\(host)\" in a browser request (DNS rebinding protection): add it to server.hosts_allowed\n")
        }
        if warned.withLock({ $0.count < 100 && $0.insert(host).inserted }) {
            log.warning(
                "a browser has used an unknown host name; list your host names in server.hosts_allowed to reject all others (DNS rebinding)",
                metadata: ["host": "\(host)"])
        }
        return nil
    }

    private func isKnown(_ host: String) -> Bool {
        // An IP address cannot be rebound.
        if allowed.contains(host) || host.hasPrefix("[") || (try? SocketAddress(ipAddress: host, port: 0)) != nil { return true }
        return allowed.contains { $0.hasPrefix("*.") && host.hasSuffix($0.dropFirst()) }
    }

    /// Returns the name in lowercase, without port and trailing dot.
    private static func normalized(_ authority: String) -> String {
        let host = authority.hasPrefix("[") ? authority[...] : authority.prefix { $0 != ":" }
        return (host.hasSuffix(".") ? host.dropLast() : host).lowercased()
    }

    /// A same-origin GET over plain HTTP has neither `Origin` nor `Sec-Fetch-*`, and a script may replace `User-Agent`. It can neither set
    /// `Connection` nor remove `Accept-Language`, and Node.js, which sends both, also sends `Sec-Fetch-Mode`.
    private static func isFromBrowser(_ request: RouteRequest) -> Bool {
        let agent = request.header("User-Agent") ?? ""
        let isMozilla = agent.hasPrefix("Mozilla/5.0 (") && !agent.contains("PowerShell") && !agent.contains("(compatible;")
        // Pages cannot set headers on a WebSocket, and many client libraries send an `Origin` there.
        if WebSocketHandshake.asksForUpgrade(request) { return isMozilla }
        // Browsers write it in lowercase; Qt and Java libraries do not.
        let keepsAlive = request.header("Connection") == "keep-alive"
        // Grafana's data source proxy forwards its user's headers, except `Connection`.
        if agent.hasPrefix("Grafana/") && !keepsAlive { return false }
        return isMozilla || request.header("Origin") != nil || request.header("Sec-Fetch-Site") != nil
            || keepsAlive && request.header("Accept-Language") != nil && request.header("Sec-Fetch-Mode") == nil
    }

    /// A page can forge `X-Forwarded-*`, but neither `Via` nor the signs of HTTPS, which a rebound name does not have.
    private static func isFromProxy(_ request: RouteRequest) -> Bool {
        let isForwarded = ["Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP"].contains {
            request.header($0) != nil
        }
        let isSecure = request.header("Sec-Fetch-Site") != nil || request.header("Origin")?.hasPrefix("https://") == true
        return request.header("Via") != nil || isForwarded && isSecure
    }
}
