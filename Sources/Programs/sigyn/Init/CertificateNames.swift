import LogModel

/// Reads the subject alternative names of a certificate (RFC 5280, section 4.2.1.6).
enum CertificateNames {
    private static let extensionID: [UInt8] = [0x06, 0x03, 0x55, 0x1D, 0x11]
    private static let octetString: UInt8 = 0x04
    private static let dnsName: UInt8 = 0x82
    private static let ipAddress: UInt8 = 0x87

    /// Returns the host names and IPv4 addresses of the first certificate in a PEM file.
    static func read(_ pem: String) -> [String] {
        guard let body = pem.firstMatch(of: /-BEGIN CERTIFICATE-+([^-]+)/)?.1,
            let bytes = Base64.decoded(Array(body.filter { !$0.isWhitespace }.utf8)),
            let id = bytes.firstRange(of: extensionID),
            let value = elements(bytes[id.upperBound...]).first(where: { $0.tag == octetString }),
            let names = elements(value.content).first
        else { return [] }
        return elements(names.content).compactMap { tag, content in
            if tag == dnsName { return String(decoding: content, as: UTF8.self) }
            guard tag == ipAddress, content.count == 4 else { return nil }
            return content.map { "\($0)" }.joined(separator: ".")
        }
    }

    /// Splits DER into its consecutive elements.
    private static func elements(_ bytes: ArraySlice<UInt8>) -> [(
        tag: UInt8, content: ArraySlice<UInt8>
    )] {
        var rest = bytes
        var elements: [(tag: UInt8, content: ArraySlice<UInt8>)] = []
        while let tag = rest.popFirst(), let first = rest.popFirst(), first <= 0x83 {
            let digits = rest.prefix(max(0, Int(first) - 0x80))
            let length = first < 0x80 ? Int(first) : digits.reduce(0) { $0 << 8 | Int($1) }
            elements.append((tag, rest.dropFirst(digits.count).prefix(length)))
            rest = rest.dropFirst(digits.count + length)
        }
        return elements
    }
}
