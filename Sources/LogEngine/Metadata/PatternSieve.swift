/// The runs of eight bytes in one line, which rule out most patterns without a search.
struct PatternSieve: Sendable {
    private static let bitCount = 1 << 13
    private static let probesMax = 48

    private var words = [UInt64](repeating: 0, count: bitCount / 64)

    /// The bits that every line with these literals has.
    static func probes(of literals: [[UInt8]]) -> [UInt16] {
        var bits = Set<UInt16>()
        for literal in literals { literal.withUnsafeBytes { forEachBit($0) { bits.insert($0) } } }
        // In the order of their hashes, so that the first few are spread over the pattern.
        return Array(bits.sorted().prefix(probesMax))
    }

    mutating func load(_ line: UnsafeRawBufferPointer) {
        words.withUnsafeMutableBufferPointer { words in
            words.update(repeating: 0)
            Self.forEachBit(line) { words[Int($0 >> 6)] |= 1 << UInt64($0 & 63) }
        }
    }

    @inline(__always)
    func has(_ probes: Slice<UnsafeBufferPointer<UInt16>>) -> Bool { probes.allSatisfy { words[Int($0 >> 6)] >> UInt64($0 & 63) & 1 == 1 } }

    @inline(__always)
    private static func forEachBit(_ text: UnsafeRawBufferPointer, _ body: (UInt16) -> Void) {
        for at in 0..<max(0, text.count - 7) {
            body(UInt16(truncatingIfNeeded: (text.loadUnaligned(fromByteOffset: at, as: UInt64.self) &* 0x9E37_79B9_7F4A_7C15) >> 51))
        }
    }
}
