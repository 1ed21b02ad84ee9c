import LogModel

/// The values of a row's sort fields as bytes whose order is that of the rows.
///
/// Each field is a ``Kind`` and then its value, inverted for `desc`. No value is a prefix of another.
enum SortRank {
    /// In this order, whatever the direction.
    enum Kind: UInt8 {
        case quantity, text, missing
    }

    /// From here on, a Double does not hold every integer.
    private static let exactMax = Double(1 << 53)
    private static let quantityBytesMax = 40
    private static let signBit: UInt64 = 1 << 63
    /// The letters of units and exponents, both signs for micro, and separators of digits.
    private static let unitBytes = Array("numshdwykgtpebiµμ _,".utf8)

    static func append(_ value: UnsafeRawBufferPointer, isDescending: Bool, to rank: inout [UInt8]) {
        let start = rank.count + 1
        if value.isEmpty {
            rank.append(Kind.missing.rawValue)
        } else if let number = quantity(value) {
            rank.append(Kind.quantity.rawValue)
            // Adding zero turns -0 into 0.
            let bits = (number + 0).bitPattern
            withUnsafeBytes(of: (bits & signBit == 0 ? bits | signBit : ~bits).bigEndian) { rank.append(contentsOf: $0) }
            withUnsafeBytes(of: roundingError(of: number, value).bigEndian) { rank.append(contentsOf: $0) }
        } else {
            rank.append(Kind.text.rawValue)
            for byte in value {
                rank.append(byte)
                if byte == 0 { rank.append(.max) }
            }
            rank.append(contentsOf: repeatElement(0, count: 2))
        }
        if isDescending { for place in start..<rank.count { rank[place] = ~rank[place] } }
    }

    /// Below 0 if `a` comes first, and above 0 if `b` does.
    static func compare(_ a: [UInt8], _ b: [UInt8]) -> Int { a.withUnsafeBytes { a in b.withUnsafeBytes { ByteOrder.compare(a, $0) } } }

    /// The first field of a rank, if it is a quantity.
    static func firstQuantity(of rank: [UInt8], isDescending: Bool) -> Double? {
        guard rank.first == Kind.quantity.rawValue else { return nil }
        let stored = rank.withUnsafeBytes { UInt64(bigEndian: $0.loadUnaligned(fromByteOffset: 1, as: UInt64.self)) }
        let bits = isDescending ? ~stored : stored
        return Double(bitPattern: bits & signBit == 0 ? ~bits : bits & ~signBit)
    }

    /// A finite number, the seconds of a duration, or the bytes of a size; nil for any other text.
    static func quantity(_ value: UnsafeRawBufferPointer) -> Double? {
        guard mayBeQuantity(value) else { return nil }
        if let last = value.last, Bytes.isDigit(last) || last == UInt8(ascii: "."), case .success(let number) = ValueText.number(value) {
            return number.isFinite ? number : nil
        }
        if let nanoseconds = ValueText.spacedDuration(value) { return Double(nanoseconds) / 1e9 }
        if case .success(let nanoseconds) = ValueText.duration(value) { return Double(nanoseconds) / 1e9 }
        if case .success(let bytes) = ValueText.byteSize(value) { return Double(bytes) }
        return DurationText.parse(String(decoding: value, as: UTF8.self)).map { Double($0) / 1e9 }
    }

    /// Rules out times, addresses and most IDs, for each of which the parsers would build an error message.
    private static func mayBeQuantity(_ value: UnsafeRawBufferPointer) -> Bool {
        guard let first = value.first, value.count <= quantityBytesMax else { return false }
        let isSigned = first == UInt8(ascii: "-") || first == UInt8(ascii: "+")
        var hasPoint = false
        var previous: UInt8?
        for byte in value.dropFirst(isSigned ? 1 : 0) {
            defer { previous = byte }
            if Bytes.isDigit(byte) { continue }
            switch byte {
            case UInt8(ascii: "."):
                if hasPoint { return false }
                hasPoint = true
            case UInt8(ascii: "-"), UInt8(ascii: "+"):
                if previous != UInt8(ascii: "e") && previous != UInt8(ascii: "E") { return false }
            default:
                let lowercased = byte &- UInt8(ascii: "A") < 26 ? byte | 0x20 : byte
                guard previous != nil, unitBytes.contains(lowercased) else { return false }
                hasPoint = false
            }
        }
        return true
    }

    /// What tells apart long integers, such as nanosecond timestamps, that round to one Double. It has a bias, so that it is not negative.
    private static func roundingError(of number: Double, _ value: UnsafeRawBufferPointer) -> UInt16 {
        let bias: Int128 = 1 << 15
        guard number.magnitude >= exactMax, let rounded = Int128(exactly: number),
            let exact = Int128(String(decoding: value, as: UTF8.self))
        else { return UInt16(bias) }
        return UInt16(clamping: exact - rounded + bias)
    }
}
