import LogModel

/// Names of structured metadata, made into label names as Loki does: each run of bytes outside `[A-Za-z0-9]` becomes one `_`,
/// a digit in front gets `key_` before it, and the shape `__name__` stays.
///
///     a.b → a_b     bad-name → bad_name     1x → key_1x     __name__ → __name__     ü → key_c3bc
enum MetadataName {
    /// Whether the name may be taken as it is.
    @inline(__always)
    static func isNormal(_ name: UnsafeRawBufferPointer) -> Bool {
        guard let first = name.first, first > UInt8(ascii: "9") else { return false }
        var hasLetter = false
        var last: UInt8 = 0
        for byte in name {
            if !isLetterOrDigit(byte) {
                if byte != UInt8(ascii: "_") || last == UInt8(ascii: "_") { return false }
            } else {
                hasLetter = true
            }
            last = byte
        }
        return hasLetter
    }

    /// Whether anything of the name is left after normalization.
    static func isReadable(_ name: some Sequence<UInt8>) -> Bool { name.contains(where: isLetterOrDigit) }

    /// A name that is not readable becomes `key_` and its bytes in hexadecimal. Loki fails the whole push for it.
    static func append(_ name: UnsafeRawBufferPointer, to out: inout [UInt8]) {
        if isNormal(name) { return out.append(contentsOf: name) }
        guard isReadable(name) else { return out.append(contentsOf: "key_\(Hex.text(Array(name)))".utf8) }
        let underscore = UInt8(ascii: "_")
        let isReserved =
            name.count > 4 && name[0] == underscore && name[1] == underscore && name[name.count - 1] == underscore
            && name[name.count - 2] == underscore
        let start = out.count
        out.append(contentsOf: isReserved ? UnsafeRawBufferPointer(rebasing: name[2..<(name.count - 2)]) : name)
        let end = out.withUnsafeMutableBufferPointer { out in
            var end = start
            for at in start..<out.count where isLetterOrDigit(out[at]) || end == start || out[end - 1] != underscore {
                out[end] = isLetterOrDigit(out[at]) ? out[at] : underscore
                end += 1
            }
            return end
        }
        out.removeLast(out.count - end)
        if isReserved { out[start...] = [underscore, underscore] + out[start...] + [underscore, underscore] }
        if out[start] &- UInt8(ascii: "0") < 10 { out.insert(contentsOf: "key_".utf8, at: start) }
    }

    @inline(__always)
    private static func isLetterOrDigit(_ byte: UInt8) -> Bool {
        (byte | 0x20) &- 0x61 < 26 || byte &- 0x30 < 10
    }
}
