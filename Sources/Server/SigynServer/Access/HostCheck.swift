import HTTPServer
import LogModel
import Logging
import LokiAPI
import NIOCore
import ServerConfig
import ServerSupport
import Synchronization

/// Protects an open server from DNS rebinding: a page whose own host name resolves to 127.0.0.1 is same-origin for the
/// browser, and could read and delete everything. Browser requests are therefore accepted only for known host names.
final class HostCheck: Sendable {
    private let allowed: Set<String>
    private let isOn: Bool
    private let log: Logger
    private let warned = Mutex(Set<String>())

    init(_ config: Config, log: Logger) {
        let server = config.server
        let external = config.ruler.externalURL.split(separator: "/", omittingEmptySubsequences: false).prefix(3).joined(separator: "/")
        let origins = (server.originsAllowed + [external]).compactMap { WebOrigin($0)?.host }
        allowed = Set((server.hostsAllowed + origins + ["localhost", "*.localhost", LocalAddress.machineName]).map(Self.normalized))
        // Beyond loopback, the operator has opened the server to a network whose names only they know.
        let knowsNames = ListenAddress(server.listen)?.isLoopback == true || !server.hostsAllowed.isEmpty
        // With TLS the certificate does not match a rebound name.
        isOn = knowsNames && !config.hasAuthentication && !config.tls.isOn && !allowed.contains("*")
        self.log = log
    }

    /// Nil: the request may proceed.
    func rejection(_ request: RouteRequest) -> APIError? {
        guard isOn, let authority = request.host, !authority.isEmpty else { return nil }
        let host = Self.normalized(authority)
        guard !isKnown(host), Self.isFromBrowser(request) else { return nil }
        guard Self.isFromProxy(request) else {
            return APIError(
                403, "unknown host \"\(host)\" in a browser request (DNS rebinding protection): add it to server.hosts_allowed\n")
        }
        if warned.withLock({ $0.count < 100 && $0.insert(host).inserted }) {
            log.warning(
                "a proxy has forwarded an unknown host name: add it to server.hosts_allowed",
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
