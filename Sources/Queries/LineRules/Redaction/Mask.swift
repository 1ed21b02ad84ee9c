import LogModel

/// What redacted text is replaced with: a fixed text, or a keyed hash that is equal for equal values.
public struct Mask: Sendable {
    public static let defaultText = "[REDACTED]"
    private static let hashPrefix = Array("[hash:".utf8)
    private static let hashBytes = 8

    /// Needs no escapes in JSON.
    public let text: [UInt8]
    private let key: [UInt8]?

    public init(text: String = defaultText, key: [UInt8]? = nil) {
        self.text = Array(text.utf8)
        self.key = key
    }

    func replacement(of secret: UnsafeRawBufferPointer, _ preset: Preset?) -> [UInt8] {
        guard let key else { return text }
        let value: [UInt8] =
            switch preset {
            case .cardNumber: secret.filter(\.isDigit)
            case .email: secret.map(\.lowercased)
            default: Array(secret)
            }
        let digest = CryptoHash.hmacSHA256(value, key: key)
        return Self.hashPrefix + Hex.text(Array(digest.prefix(Self.hashBytes))).utf8 + [UInt8(ascii: "]")]
    }

    /// Whether an agent or an earlier rule has redacted this already.
    func isReplacement(_ secret: UnsafeRawBufferPointer) -> Bool {
        if Bytes.equal(secret, text) { return true }
        guard secret.count > 2, secret.has("[", at: 0), secret.has("]", at: secret.count - 1) else { return false }
        return Self.isHash(secret.part(1..<secret.count - 1))
    }

    /// Whether this is a keyed hash without its brackets.
    static func isHash(_ text: UnsafeRawBufferPointer) -> Bool {
        let prefix = hashPrefix.dropFirst()
        guard text.count == prefix.count + 2 * hashBytes, text.starts(with: prefix) else { return false }
        return text.dropFirst(prefix.count).allSatisfy { Hex.value($0) != nil }
    }
}
