import Glibc
import LogQL

/// Finds IP addresses inside a line or a label's value.
public enum AddressScanner {
    /// Whether an address inside `line` is one of `pattern`.
    public static func contains(_ line: UnsafeRawBufferPointer, _ pattern: IPPattern) -> Bool {
        let version4 = pattern.isVersion4
        if let bits = IPAddress.version4(line) { return version4 && pattern.contains(IPAddress(isVersion4: true, bits: UInt128(bits))) }
        let separator = UInt8(ascii: version4 ? "." : ":")
        guard let base = line.baseAddress else { return false }
        var end = 0
        while end < line.count, let found = memchr(base + end, Int32(separator), line.count - end) {
            var start = UnsafeRawPointer(found) - base
            end = start
            while start > 0 && belongs(line[start - 1], version4: version4) { start -= 1 }
            var separators = 0
            while end < line.count && belongs(line[end], version4: version4) {
                if line[end] == separator { separators += 1 }
                end += 1
            }
            guard separators >= (version4 ? version4DotsMin : version6ColonsMin) else { continue }
            if matches(line[start..<end], pattern) && !(version4 && endsVersion6(line[..<start])) { return true }
        }
        return false
    }

    private static let version4DotsMin = 3
    private static let version6ColonsMin = 2

    /// Whether four numbers after this text are the end of an IPv6 address, such as `::ffff:10.0.0.1`.
    private static func endsVersion6(_ before: Slice<UnsafeRawBufferPointer>) -> Bool {
        guard before.last == UInt8(ascii: ":") else { return false }
        let length = before.suffix(bytesMax).reversed().prefix { belongs($0, version4: false) }.count
        let run = before.suffix(length)
        // After a name and its colon: `peer:::ffff:10.0.0.1`.
        return [run, run.suffix(7)].contains { IPAddress(parsing: Array($0) + "0.0.0.0".utf8) != nil }
    }

    /// Bytes an address is made of.
    public static func belongs(_ byte: UInt8, version4: Bool) -> Bool {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."): true
        case UInt8(ascii: "a")...UInt8(ascii: "f"), UInt8(ascii: "A")...UInt8(ascii: "F"), UInt8(ascii: ":"): !version4
        default: false
        }
    }

    /// `ffff:ffff:ffff:ffff:ffff:ffff:255.255.255.255`
    private static let bytesMax = 45

    /// A run of such bytes, without the full stops and colons of the sentence around it.
    private static func matches(_ run: Slice<UnsafeRawBufferPointer>, _ pattern: IPPattern) -> Bool {
        var run = run
        while true {
            if run.count <= Self.bytesMax, let address = IPAddress(parsing: run) { return pattern.contains(address) }
            if let last = run.last, last == UInt8(ascii: ".") || last == UInt8(ascii: ":") {
                run = run.dropLast()
            } else if let first = run.first, first == UInt8(ascii: ".") || first == UInt8(ascii: ":") {
                run = run.dropFirst()
            } else {
                return false
            }
        }
    }
}
