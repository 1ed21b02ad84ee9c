import LogModel

/// The hash by which distinct values are counted. It is the same on every node, and never 0.
public enum ValueHash {
    public static func of(_ value: UnsafeRawBufferPointer) -> UInt32 { max(1, UInt32(truncatingIfNeeded: KeyedHash.stable(value) >> 32)) }

    /// The same of a value as a line spells it; NaN if a parser may decode or skip it.
    public static func ofSpelling(_ value: UnsafeRawBufferPointer) -> Double {
        var isSpecial = value.isEmpty
        for byte in value where byte < UInt8(ascii: " ") || byte >= 0x80 || byte == UInt8(ascii: "\\") || byte == UInt8(ascii: "=") {
            isSpecial = true
        }
        return isSpecial ? .nan : ofPlainSpelling(value)
    }

    /// The same of a value that is known to be printable ASCII without `\` and `=`, and not empty.
    @inline(__always)
    public static func ofPlainSpelling(_ value: UnsafeRawBufferPointer) -> Double {
        if value.first == UInt8(ascii: "n") && value.elementsEqual("null".utf8) { return .nan }
        return Double(of(value))
    }
}
