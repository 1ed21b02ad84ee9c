/// The first four hexadecimal digits of some values. Storage compares them with packed IDs, and renders only the IDs that match.
public struct HexPrefixes: Sendable {
    public static let digits = 4

    private var words = [UInt64](repeating: 0, count: (Int(UInt16.max) + 1) / UInt64.bitWidth)

    public init() {}

    /// Ignores the case of the digits, and a value that does not begin with four of them.
    public mutating func insert(_ value: UnsafeRawBufferPointer) {
        guard value.count >= Self.digits else { return }
        var prefix = 0
        for byte in value.prefix(Self.digits) {
            guard let digit = Character(Unicode.Scalar(byte)).hexDigitValue else { return }
            prefix = prefix << 4 | digit
        }
        words[prefix / UInt64.bitWidth] |= 1 << UInt64(prefix % UInt64.bitWidth)
    }

    /// Each byte has two digits, the high one first.
    @inline(__always)
    public func contains(_ first: UInt8, _ second: UInt8) -> Bool {
        let prefix = Int(first) << 8 | Int(second)
        return words[prefix / UInt64.bitWidth] >> UInt64(prefix % UInt64.bitWidth) & 1 == 1
    }
}
