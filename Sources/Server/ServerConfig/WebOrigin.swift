import Glibc

/// The site of a page, as browsers write it in the header `Origin`: `https://logs.example:8443`.
public struct WebOrigin: Hashable, Sendable {
    public let scheme: String
    /// In small letters; an IPv6 address in brackets and in its shortest form.
    public let host: String
    /// Nil: none is named, and the scheme has none of its own.
    let port: Int?

    /// Nil for `null`, which every page without an origin of its own sends, and for anything with a path.
    public init?(_ text: String) {
        let parts = text.split(separator: "://", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2 else { return nil }
        self.init(scheme: parts[0], authority: parts[1])
    }

    /// - Parameter authority: as the header `Host` has it: `logs.example:3100`, `[::1]`.
    public init?(scheme: some StringProtocol, authority: some StringProtocol) {
        let scheme = scheme.lowercased()
        guard !scheme.isEmpty, scheme.utf8.allSatisfy({ Self.isWord($0) || $0 == UInt8(ascii: "+") }) else { return nil }
        var host = authority.lowercased()[...]
        var port: Int? = ["http": 80, "https": 443][scheme]
        // The colons of an IPv6 address stand before its bracket.
        if let colon = host.lastIndex(of: ":"), !host[colon...].contains("]") {
            let digits = host[host.index(after: colon)...]
            if !digits.isEmpty {
                guard digits.utf8.allSatisfy({ $0 &- 0x30 < 10 }), let number = UInt16(digits) else { return nil }
                port = Int(number)
            }
            host = host[..<colon]
        }
        if host.hasPrefix("["), host.hasSuffix("]") {
            guard let shortest = Self.canonicalIPv6(String(host.dropFirst().dropLast())) else { return nil }
            host = "[\(shortest)]"
        } else {
            guard !host.isEmpty, host.utf8.allSatisfy(Self.isWord) else { return nil }
        }
        self.scheme = scheme
        self.host = String(host)
        self.port = port
    }

    private static func canonicalIPv6(_ text: String) -> String? {
        var address = in6_addr()
        guard inet_pton(AF_INET6, text, &address) == 1 else { return nil }
        var canonical = [UInt8](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        guard inet_ntop(AF_INET6, &address, &canonical, socklen_t(INET6_ADDRSTRLEN)) != nil else { return nil }
        return String(decoding: canonical.prefix { $0 != 0 }, as: UTF8.self)
    }

    /// What names of hosts and schemes are made of. Browsers send names of other alphabets as `xn--…`.
    private static func isWord(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."),
            UInt8(ascii: "_"):
            true
        default: false
        }
    }
}
