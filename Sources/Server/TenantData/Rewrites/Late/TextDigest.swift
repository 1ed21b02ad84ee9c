import LogModel

/// Recognizes a text that is no longer stored.
struct TextDigest: Sendable {
    private static let factor: UInt16 = 0x9E37

    private let length: Int
    /// A rolling hash, which saves nearly all keyed ones.
    private let sum: UInt16
    private let hash: String
    private let key: [UInt8]

    init(of text: [UInt8], key: [UInt8]) {
        length = text.count
        sum = text.reduce(0) { $0 &* Self.factor &+ UInt16($1) }
        hash = Hex.text(CryptoHash.hmacSHA256(text, key: key))
        self.key = key
    }

    init?(stored: String, key: [UInt8]) {
        let parts = stored.split(separator: "-")
        guard parts.count == 3, let length = UInt16(parts[0]), let sum = UInt16(parts[1]) else {
            return nil
        }
        self.length = Int(length)
        self.sum = sum
        hash = String(parts[2])
        self.key = key
    }

    var stored: String { "\(length)-\(sum)-\(hash)" }

    /// Returns the text if the bytes contain it.
    func find(in bytes: [UInt8]) throws(BudgetError) -> String? {
        let leavingFactor = (0..<length).reduce(UInt16(1)) { power, _ in power &* Self.factor }
        var rolling: UInt16 = 0
        for end in bytes.indices {
            rolling = rolling &* Self.factor &+ UInt16(bytes[end])
            if end >= length { rolling &-= leavingFactor &* UInt16(bytes[end - length]) }
            guard rolling == sum, end + 1 >= length else { continue }
            try Budget.check()
            let text = Array(bytes[end + 1 - length..<end + 1])
            if TextDigest(of: text, key: key).hash == hash {
                return String(decoding: text, as: UTF8.self)
            }
        }
        return nil
    }
}
