import LogModel

/// A line's shape as a key for ``RecentLines``: its clocks, addresses and IDs are masked.
///
///     2026-03-01 10:00:03,120 10.0.0.7 GET /cart 502  →  2026-03-01 10:11:11,111 11.1.1.1 GET /cart 502
///
/// Unlike a stored shape, it keeps its lengths and its short numbers, which may be a status, a level,
/// an error code or a line of code. It also keeps dates and hours, which decide whether a time is
/// valid, and so whether the line has a header.
public struct MaskedLine: Sendable {
    /// What is masked in a clock, an address or an ID.
    public enum Extent: Sendable, CaseIterable {
        case digits
        /// Also the letters of hexadecimal IDs, which a variant may take for a name.
        case digitsAndLetters
    }

    private static let tokenBytesMin = 8
    private static let compactDateBytes = 8
    /// From this length on, a token may begin with a letter.
    private static let idBytesMin = 16
    private static let other: UInt8 = 0
    private static let digit: UInt8 = 1
    private static let separator: UInt8 = 2
    private static let kinds: [UInt8] = (0...255).map { (byte: UInt8) in
        Hex.value(byte) != nil ? digit : byte.isOne(of: "-/.:,T") ? separator : other
    }

    private(set) var bytes: [UInt8] = []
    private let extent: Extent

    init(_ extent: Extent) { self.extent = extent }

    mutating func set(_ line: UnsafeRawBufferPointer) {
        bytes.removeAll(keepingCapacity: true)
        bytes.append(contentsOf: line)
        let lastMasked = UInt8(ascii: extent == .digits ? "9" : "f")
        Self.kinds.withUnsafeBufferPointer { kinds in
            bytes.withUnsafeMutableBufferPointer { Self.mask(line, kinds, lastMasked, into: $0) }
        }
    }

    private static func mask(
        _ line: UnsafeRawBufferPointer, _ kinds: UnsafeBufferPointer<UInt8>, _ lastMasked: UInt8,
        into masked: UnsafeMutableBufferPointer<UInt8>
    ) {
        var end = 0
        while true {
            var first = line.skip(from: end, to: line.count) { $0.within("0"..."9") }
            while first < line.count && !Bytes.isDigit(line[first]) { first &+= 1 }
            if first == line.count { return }
            var start = first
            while start > 0 && kinds[Int(line[start &- 1])] == digit { start &-= 1 }
            var separators = 0
            var colons = 0
            var last = first
            end = first
            while end < line.count, case let kind = kinds[Int(line[end])], kind != other {
                if kind == separator { separators &+= 1 } else { last = end }
                if line[end] == UInt8(ascii: ":") { colons &+= 1 }
                end &+= 1
            }
            separators &-= end &- last &- 1
            let token = start..<last &+ 1
            guard token.count >= (start == first ? tokenBytesMin : idBytesMin),
                isSeparate(token, in: line)
            else { continue }
            // With one or two separators, it is a decimal number, a pair of codes or a date.
            let isID = separators == 0 ? token.count > compactDateBytes : separators > 2
            guard let hidden = colons >= 2 ? clock(in: token, of: line) : isID ? token : nil
            else { continue }
            for place in hidden where kinds[Int(line[place])] == digit && line[place] <= lastMasked
            {
                masked[place] = UInt8(ascii: "1")
            }
        }
    }

    /// Returns the minutes, seconds and fraction of the token's last valid clock.
    private static func clock(in token: Range<Int>, of line: UnsafeRawBufferPointer) -> Range<Int>?
    {
        func isBelowSixty(after colon: Int) -> Bool {
            line[colon] == UInt8(ascii: ":") && line[colon + 1] &- UInt8(ascii: "0") < 6
                && Bytes.isDigit(line[colon + 2])
        }
        for colon in stride(from: token.upperBound - 6, to: token.lowerBound, by: -1)
        where isBelowSixty(after: colon) && isBelowSixty(after: colon + 3) {
            let rest = line[colon + 6..<token.upperBound]
            guard let next = rest.first else { return colon..<token.upperBound }
            if next.isOne(of: "-T") { return colon..<rest.startIndex }
            guard next.isOne(of: ".,") else { return nil }
            return colon..<rest.dropFirst().prefix(while: Bytes.isDigit).endIndex
        }
        return nil
    }

    /// False if a word goes on in the token, or after it.
    private static func isSeparate(_ token: Range<Int>, in line: UnsafeRawBufferPointer) -> Bool {
        if token.lowerBound > 0 {
            let before = line[token.lowerBound - 1]
            if Bytes.isNameByte(before) || before.isOne(of: "./:") { return false }
        }
        guard token.upperBound < line.count else { return true }
        let after = line[token.upperBound]
        let endsInDigit = Bytes.isDigit(line[token.upperBound - 1])
        return !Bytes.isNameByte(after) || after == UInt8(ascii: "Z") && endsInDigit
    }
}
