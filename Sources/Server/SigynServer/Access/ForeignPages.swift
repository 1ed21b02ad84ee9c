import HTTPServer
import HTTPTypes
import LokiAPI
import ServerConfig
import ServerSupport

/// Keeps pages of other sites out.
///
/// A browser lets any page send a form to this port or open a websocket on it, from inside the user's network and with passwords that it
/// has kept: the page could delete lines and read the tail. Agents, scripts and Grafana's proxy send none of the headers that tell.
struct ForeignPages: Sendable {
    private let allowed: Set<WebOrigin>

    init(_ config: Config.Server) { allowed = Set(config.originsAllowed.compactMap { WebOrigin($0) }) }

    /// Nil: the request may go on. The rules are those of Go's CrossOriginProtection (golang/go#73626), for websockets too: what a page
    /// gets with any other GET, its browser keeps from it.
    func refusal(_ request: RouteRequest) -> APIError? {
        let isHarmless = [.get, .head, .options].contains(request.method) && !WebSocketHandshake.asksForUpgrade(request)
        if isHarmless || isOwn(request) { return nil }
        let origin = request.headers[.origin] ?? "null"
        if let page = WebOrigin(origin), allowed.contains(page) { return nil }
        return APIError(
            403,
            "cross-origin request rejected (Origin: \(origin)): to allow it, add the origin to server.origins_allowed\n"
        )
    }

    private func isOwn(_ request: RouteRequest) -> Bool {
        // The browser knows under which address it reached a page; a proxy may have changed `Host` since.
        let sites = request.headers[values: Self.fetchSite].filter { !$0.isEmpty }
        if !sites.isEmpty { return sites.allSatisfy { ["same-origin", "none"].contains($0.lowercased()) } }
        // Another site cannot set this header without a CORS preflight, which is never granted. WebSockets have no preflight.
        if request.header("X-Sigyn-Page") == "1" && !WebSocketHandshake.asksForUpgrade(request) { return true }
        guard let origin = request.headers[.origin], !origin.isEmpty else { return true }
        guard let page = WebOrigin(origin), let host = request.host else { return false }
        // Whether the browser spoke TLS is not known here, as a proxy may do that: `Host` is read as the page's scheme has it.
        return WebOrigin(scheme: page.scheme, authority: host) == page
    }

    private static let fetchSite = HTTPField.Name("Sec-Fetch-Site")!
}
