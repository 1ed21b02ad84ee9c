import LineRules

/// Hosts and ports explain outages, but some look like e-mail addresses or secret fields.
extension MaskedText.Edit {
    private static let privateDomains = [".internal", ".local", ".localdomain", ".svc", ".consul"]
    /// What errors of connections say before an address.
    private static let beforeAddress = ["tcp ", "udp ", " to ", "ECONNREFUSED ", "ETIMEDOUT "]
    private static let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
    private static let portLengths = 2...5

    /// Returns the part that is no host or port; nil if nothing remains.
    func keepingHost(in text: [UInt8]) -> MaskedText.Edit? {
        if isPort(in: text) { return nil }
        guard let at = text[range].lastIndex(of: UInt8(ascii: "@")), at > range.lowerBound,
            endsInHost(in: text)
        else { return self }
        return MaskedText.Edit(range: range.lowerBound..<at, replacement: replacement)
    }

    /// `amqp://shop@mq.example.com`, `shop@db.example.com:5432`, `rabbit@mq1.internal`
    private func endsInHost(in text: [UInt8]) -> Bool {
        let next = Array(text[range.upperBound...].prefix(2))
        if next.first == UInt8(ascii: "@") { return false }
        let hasPort =
            next.count == 2 && next[0] == UInt8(ascii: ":") && Self.digits.contains(next[1])
        return hasPort || text[..<range.lowerBound].ends(with: "://")
            || Self.privateDomains.contains(where: text[range].ends(with:))
    }

    /// `dial tcp external-secrets:8080: connection refused`
    private func isPort(in text: [UInt8]) -> Bool {
        let before = text[..<range.lowerBound]
        let port = text[range].prefix { Self.digits.contains($0) }
        guard before.ends(with: ":"), Self.portLengths.contains(port.count) else { return false }
        if text[port.endIndex..<range.upperBound].elementsEqual(":".utf8) { return true }
        guard port.endIndex == range.upperBound,
            let space = before.lastIndex(of: UInt8(ascii: " ")),
            !text[range.upperBound...].starts(with: "@".utf8)
        else { return false }
        return Self.beforeAddress.contains(where: text[...space].ends(with:))
    }
}

extension ArraySlice<UInt8> {
    fileprivate func ends(with ending: String) -> Bool {
        suffix(ending.utf8.count).elementsEqual(ending.utf8)
    }
}
