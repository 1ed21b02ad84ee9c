import LogModel
import LogQL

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
    /// Those of a quantity and its rounding error.
    private static let quantityBytes = 10
    private static let signBit: UInt64 = 1 << 63

    static func append(_ value: UnsafeRawBufferPointer, isDescending: Bool, to rank: inout [UInt8]) {
        let start = rank.count + 1
        if value.isEmpty {
            rank.append(Kind.missing.rawValue)
        } else if let number = MeasuredValue(reading: value).amount {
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

    /// Whether each field of a rank has a value.
    static func hasValues(in rank: [UInt8], of keys: [SortKey]) -> [Bool] {
        var rest = rank[...]
        return keys.map { key in
            switch rest.popFirst().flatMap(Kind.init) {
            case .quantity?: rest = rest.dropFirst(quantityBytes)
            case .text?:
                let end = [UInt8](repeating: key.isDescending ? .max : 0, count: 2)
                rest = rest[(rest.firstRange(of: end)?.upperBound ?? rest.endIndex)...]
            case .missing?, nil: return false
            }
            return true
        }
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
