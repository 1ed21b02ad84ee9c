import LogModel

/// What redacted text is replaced with: a fixed text, or a keyed hash that is equal for equal values.
public struct Mask: Sendable {
    public static let defaultText = "[REDACTED]"
    private static let hashPrefix = Array("[hash:".utf8)
    private static let hashBytes = 8

    /// Needs no escapes in JSON.
    public let text: [UInt8]
    /// The replacements of other rules.
    public var others = [Array(defaultText.utf8)]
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
        return Self.hashPrefix + Hex.text(Array(digest.prefix(Self.hashBytes))).utf8 + [
            UInt8(ascii: "]")
        ]
    }

    /// Whether a text ends with what a rule has put there.
    public func isAtEnd(of text: UnsafeRawBufferPointer) -> Bool {
        !text.isEmpty && replacement(around: text.count - 1, in: text) != nil
    }

    /// Returns a match without its parts in what an agent or an earlier rule has put there; nil if nothing is left.
    func unmaskedPart(_ match: Range<Int>, of text: UnsafeRawBufferPointer) -> Range<Int>? {
        if match.isEmpty { return match }
        var start = match.lowerBound
        var end = match.upperBound
        if let first = replacement(around: start, in: text),
            first.lowerBound < start || end <= first.upperBound
        {
            start = first.upperBound
        }
        if let last = replacement(around: end - 1, in: text), end < last.upperBound {
            end = last.lowerBound
        }
        return start < end ? start..<end : nil
    }

    private func replacement(around position: Int, in line: UnsafeRawBufferPointer) -> Range<Int>? {
        func find(_ prefix: [UInt8], length: Int) -> Range<Int>? {
            let window = line.part(0..<min(line.count, position + prefix.count))
            guard length > 0,
                let start = Bytes.find(prefix, in: window, from: max(0, position + 1 - length))
            else { return nil }
            return start + length <= line.count ? start..<start + length : nil
        }
        if let own = find(text, length: text.count) { return own }
        for other in others { if let fixed = find(other, length: other.count) { return fixed } }
        let hashLength = Self.hashPrefix.count + 2 * Self.hashBytes + 1
        guard let hash = find(Self.hashPrefix, length: hashLength) else { return nil }
        return line.has("]", at: hash.upperBound - 1)
            && Self.isHash(line.part(hash.dropFirst().dropLast())) ? hash : nil
    }

    /// Whether this is a keyed hash without its brackets.
    static func isHash(_ text: UnsafeRawBufferPointer) -> Bool {
        let prefix = hashPrefix.dropFirst()
        guard text.count == prefix.count + 2 * hashBytes, text.starts(with: prefix) else {
            return false
        }
        return text.dropFirst(prefix.count).allSatisfy { Hex.value($0) != nil }
    }
}
