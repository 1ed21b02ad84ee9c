/// Keys of IPv4 addresses for the ID index (docs/format/segment.md, "ID index").
///
/// A line filter for `10.1.2.3` also matches `110.1.2.34`. So a key is made of what all of them share: the last digit of the first number, the two
/// middle numbers, and the first digit of the last.
enum AddressKeys {
    private static let wordBytes = 8
    private static let digitsMax = 3
    private static let salt: UInt64 = 0x2545_F491_4F6C_DD1D

    /// Calls `body` with the key of each address in a text, overlapping ones included.
    @inline(__always)
    static func forEach(in text: UnsafeBufferPointer<UInt8>, _ body: (UInt64) -> Void) {
        // The shortest is `1.2.3.4`.
        let end = text.count - 5
        var start = 1
        while start < end {
            let stop = min(end, start + wordBytes)
            if start + wordBytes >= text.count || mayHaveDotBetweenDigits(text, from: start) {
                for dot in start..<stop where text[dot] == UInt8(ascii: ".") && isDigit(text[dot &- 1]) {
                    if let key = key(at: dot, text) { body(key) }
                }
            }
            start = stop
        }
    }

    /// Looks at the bytes of one word, which have a byte before and after them. Any byte from 0x30 to 0x3F counts as a digit.
    @inline(__always)
    private static func mayHaveDotBetweenDigits(_ text: UnsafeBufferPointer<UInt8>, from start: Int) -> Bool {
        let ones: UInt64 = 0x0101_0101_0101_0101
        let bytes = UnsafeRawBufferPointer(text)
        let notDot = bytes.loadUnaligned(fromByteOffset: start, as: UInt64.self) ^ (ones &* UInt64(UInt8(ascii: ".")))
        let before = bytes.loadUnaligned(fromByteOffset: start &- 1, as: UInt64.self) ^ (ones &* 0x30)
        let after = bytes.loadUnaligned(fromByteOffset: start &+ 1, as: UInt64.self) ^ (ones &* 0x30)
        // A byte is zero where all three match.
        let mismatches = notDot | ((before | after) & (ones &* 0xF0))
        return (mismatches &- ones) & ~mismatches & (ones &* 0x80) != 0
    }

    @inline(__always)
    static func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }

    /// - Parameter dot: the first of the address.
    private static func key(at dot: Int, _ text: UnsafeBufferPointer<UInt8>) -> UInt64? {
        var key = UInt64(text[dot - 1] & 15)
        var at = dot + 1
        for _ in 0..<2 {
            let start = at
            var number: UInt64 = 0
            while at < text.count && at - start < digitsMax && isDigit(text[at]) {
                number = number &* 10 &+ UInt64(text[at] & 15)
                at += 1
            }
            guard at > start, at + 1 < text.count, text[at] == UInt8(ascii: ".") else { return nil }
            key = key &* 1000 &+ number
            at += 1
        }
        guard isDigit(text[at]) else { return nil }
        return ByteHash.mix(ByteHash.mix((key &* 10 &+ UInt64(text[at] & 15)) ^ salt))
    }
}
