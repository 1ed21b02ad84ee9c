import LogModel

/// What stands before the text of a message that is no RFC 5424: RFC 3164's time, host and tag, and what routers and firewalls make of
/// them, also twice where a relay has put its own before.
///
///     Oct 11 22:14:15 mymachine su[42]: 'su root' failed
///     Dec 17 02:43:45 198.51.100.2 1663330: Dec 17 02:43:44.173: %SEC-6-IPACCESSLOGP: list 150 denied
struct SyslogHead {
    var time: Timestamp?
    var hasZone = true
    var host: Range<Int>?
    /// The program, or the part of a device's system that speaks.
    var program: Range<Int>?
    var process: Range<Int>?
    /// A device's number of the message.
    var sequence: Range<Int>?
    /// A device's name for the kind of message: `SEC-6-IPACCESSLOGP`.
    var kind: Range<Int>?
    /// Where the text begins.
    var end: Int

    init(_ text: UnsafeRawBufferPointer, from start: Int, now: Timestamp, zoneSeconds: Int) {
        end = start
        for round in 0..<2 {
            var at = end
            let number = Self.sequence(text, at)
            if let number { at = number.upperBound + 2 }
            // `router-1: *Mar  1 …`, where a device is told to name itself.
            var named: Range<Int>?
            if number != nil, let name = Self.name(text, at),
                SyslogTime.read(text, name.upperBound + 2, now: now, zoneSeconds: zoneSeconds) != nil
            {
                named = name
                at = name.upperBound + 2
            }
            let time = SyslogTime.read(text, at, now: now, zoneSeconds: zoneSeconds)
            guard time != nil || number != nil && at < text.count && text[at] == UInt8(ascii: "%") else { break }
            sequence = number ?? sequence
            host = named ?? host
            if let time, time.time != nil { (self.time, hasZone) = (time.time, time.hasZone) }
            end = time?.end ?? at
            if round == 0 && number == nil { readHost(text) }
        }
        if !readKind(text) { readTag(text) }
    }

    /// `1663330: `
    private static func sequence(_ text: UnsafeRawBufferPointer, _ start: Int) -> Range<Int>? {
        let digits = text[start...].prefix { Bytes.isDigit($0) }
        guard (1...12).contains(digits.count), digits.endIndex + 1 < text.count, text[digits.endIndex] == UInt8(ascii: ":"),
            text[digits.endIndex + 1] == 0x20
        else { return nil }
        return digits.startIndex..<digits.endIndex
    }

    private static func name(_ text: UnsafeRawBufferPointer, _ start: Int) -> Range<Int>? {
        let word = text[start...].prefix { $0 > 0x20 && $0 != UInt8(ascii: ":") && $0 < 0x7F }
        guard !word.isEmpty, word.endIndex + 1 < text.count, text[word.endIndex] == UInt8(ascii: ":"), text[word.endIndex + 1] == 0x20,
            !Bytes.isDigit(word.first ?? 0x30), word.first != UInt8(ascii: "%"), word.first != UInt8(ascii: "*")
        else { return nil }
        return word.startIndex..<word.endIndex
    }

    /// The host is often left out: then a tag comes at once.
    private mutating func readHost(_ text: UnsafeRawBufferPointer) {
        let word = text[end...].prefix { $0 != 0x20 }
        guard !word.isEmpty, word.endIndex < text.count, !word.contains(UInt8(ascii: "[")), word.last != UInt8(ascii: ":"),
            word.first != UInt8(ascii: "%")
        else { return }
        host = word.startIndex..<word.endIndex
        end = word.endIndex + 1
        // `fw-1 : %ASA-6-…`
        if end + 1 < text.count, text[end] == UInt8(ascii: ":"), text[end + 1] == 0x20 { end += 2 }
    }

    /// `%SEC-6-IPACCESSLOGP: `, `%%01IFNET/4/LINK_STATE(l)[0]:`; it stays part of the text.
    private mutating func readKind(_ text: UnsafeRawBufferPointer) -> Bool {
        guard end < text.count, text[end] == UInt8(ascii: "%") else { return false }
        let isHuawei =
            end + 3 < text.count && text[end + 1] == UInt8(ascii: "%") && Bytes.isDigit(text[end + 2]) && Bytes.isDigit(text[end + 3])
        let start = isHuawei ? end + 4 : end + 1
        let word = text[start...].prefix {
            $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: ":") && $0 != UInt8(ascii: "(") && $0 != UInt8(ascii: "[")
        }
        let system = word.prefix { $0 != UInt8(ascii: isHuawei ? "/" : "-") }
        guard word.endIndex < text.count, system.count < word.count, !system.isEmpty, Self.isName(system) else { return false }
        kind = word.startIndex..<word.endIndex
        program = system.startIndex..<system.endIndex
        return true
    }

    /// `su: `, `sshd[2345]: `
    private mutating func readTag(_ text: UnsafeRawBufferPointer) {
        if time == nil && host == nil { return }
        let tag = text[end...].prefix { $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: ":") && $0 != UInt8(ascii: "[") }
        var at = tag.endIndex
        guard !tag.isEmpty, tag.count <= 48, at < text.count else { return }
        var process: Range<Int>?
        if text[at] == UInt8(ascii: "["), let close = text[at...].firstIndex(of: UInt8(ascii: "]")) {
            process = at + 1..<close
            at = close + 1
        }
        guard at < text.count, text[at] == UInt8(ascii: ":") else { return }
        let name = Self.program(text, tag.startIndex..<tag.endIndex)
        program = name.program
        self.process = process ?? name.process
        end = at + 1
        if end < text.count, text[end] == 0x20 { end += 1 }
    }

    /// A name without the process's number that some put behind it: `worker-12345`. What has no letter is no program.
    static func program(_ text: UnsafeRawBufferPointer, _ range: Range<Int>) -> (program: Range<Int>?, process: Range<Int>?) {
        let digits = text[range].reversed().prefix { Bytes.isDigit($0) }.count
        if digits == range.count { return (nil, range) }
        let cut = range.upperBound - digits
        if digits >= 3, cut - 1 > range.lowerBound, "-./#_:".utf8.contains(text[cut - 1]), isName(text[range.lowerBound..<cut - 1]) {
            return (range.lowerBound..<cut - 1, cut..<range.upperBound)
        }
        return isName(text[range]) ? (range, nil) : (nil, nil)
    }

    /// With a letter, and no address: `10.0.0.1`, `2001:db8::1`, `00:1b:44:11:3a:b7`.
    private static func isName(_ word: some Collection<UInt8>) -> Bool {
        let isAddress = word.contains(UInt8(ascii: ":")) && word.allSatisfy { Hex.value($0) != nil || $0 == UInt8(ascii: ":") }
        return !isAddress && word.contains { ($0 | 0x20) >= 0x61 && ($0 | 0x20) <= 0x7A }
    }
}
