/// Eight bytes, looked at in one step. A test marks the first byte that passes it, and any of those behind.
struct EightBytes {
    private let word: UInt64

    private static var ones: UInt64 { 0x0101_0101_0101_0101 }

    init(_ bytes: UnsafePointer<UInt8>) { word = UInt64(littleEndian: UnsafeRawPointer(bytes).loadUnaligned(as: UInt64.self)) }

    /// - Precondition: `limit` is at most 128.
    func below(_ limit: UInt8) -> UInt64 { Self.below(word, limit) }

    func equal(_ byte: UInt8) -> UInt64 { Self.below(word ^ (Self.ones &* UInt64(byte)), 1) }

    /// How many bytes stand before the first that is marked.
    static func before(_ marks: UInt64) -> Int { marks.trailingZeroBitCount >> 3 }

    private static func below(_ word: UInt64, _ limit: UInt8) -> UInt64 { (word &- ones &* UInt64(limit)) & ~word & (ones << 7) }
}
