import LogModel
import LogQL

/// Finds a client's address behind the proxies of `audit.trusted_proxies`.
struct TrustedProxies: Sendable {
    private static let hopsMax = 32
    private static let mappedPrefix = "::ffff:"

    private let networks: [IPPattern]

    /// - Parameter networks: validated by the setting.
    init(_ networks: [String]) { self.networks = networks.compactMap(IPPattern.init(parsing:)) }

    /// Each proxy appends its peer to `X-Forwarded-For`, so the last address that is not a trusted proxy's is the client's. Those before it
    /// are the client's own claims.
    func client(peer: String, forwardedFor: @autoclosure () -> String?) -> String {
        var client = Self.unmapped(peer[...])
        guard isTrusted(client), let header = forwardedFor() else { return String(client) }
        for hop in header.split(separator: ",", omittingEmptySubsequences: false).suffix(Self.hopsMax).reversed() {
            let address = Self.unmapped(Self.withoutPort(hop.trimmingSpaces()))
            guard isTrusted(client), IPAddress(parsing: address.utf8) != nil else { break }
            client = address
        }
        return String(client)
    }

    /// Returns the address that a peer has appended to `X-Forwarded-For`, although it is not a trusted proxy.
    func claimedClient(peer: String, forwardedFor header: String?) -> String? {
        guard !isTrusted(Self.unmapped(peer[...])), let hop = header?.split(separator: ",").last else { return nil }
        let address = Self.unmapped(Self.withoutPort(hop.trimmingSpaces()))
        return IPAddress(parsing: address.utf8) == nil ? nil : String(address)
    }

    private func isTrusted(_ text: Substring) -> Bool {
        guard !networks.isEmpty, let address = IPAddress(parsing: text.utf8) else { return false }
        return networks.contains { $0.contains(address) }
    }

    /// Some load balancers write `192.0.2.1:4711` and `[2001:db8::1]:4711`.
    private static func withoutPort(_ hop: String) -> Substring {
        if hop.hasPrefix("[") { return hop.dropFirst().prefix { $0 != "]" } }
        return hop.count(where: { $0 == ":" }) == 1 ? hop.prefix { $0 != ":" } : hop[...]
    }

    /// A listener on `[::]` reports IPv4 clients as `::ffff:192.0.2.1`.
    private static func unmapped(_ address: Substring) -> Substring {
        address.hasPrefix(mappedPrefix) && address.contains(".") ? address.dropFirst(mappedPrefix.count) : address
    }
}
