import LogScan

/// A prefix and a number, such as `u1178815` or `order-20431` (docs/format/segment.md, "Tokens").
struct ShortID: Equatable, Sendable {
    static let digitsMin = 4
    static let digitsMax = 18

    /// Up to five bytes, from the last letter that is no hexadecimal digit.
    var prefix: UInt64
    var number: UInt64
    var digits: Int

    var key: UInt64 { key(digits, number &+ 1) }

    /// The key that all IDs with this prefix and more digits share. A line filter for `u1234` also matches `u12345`.
    func key(ofLongerThan digits: Int) -> UInt64 { key(digits, 0) }

    func appending(_ digit: UInt64) -> ShortID { ShortID(prefix: prefix, number: number &* 10 &+ digit, digits: digits + 1) }

    private func key(_ digits: Int, _ value: UInt64) -> UInt64 {
        ByteHash.mix(ByteHash.mix(ByteHash.mix(prefix << 8 | UInt64(digits)) ^ value))
    }
}

/// Finds words and short IDs. Each is determined by a few adjacent bytes, so a text has the tokens of every needle that it holds.
enum Tokens {
    static let wordCodes = 1 << 19

    /// The scan keeps a history of 16 bits for each of three classes, with the latest byte in the lowest bit.
    private static let classes: [UInt64] = ByteClasses.table.map { kind in
        let kind = ByteClasses(rawValue: kind)
        if kind == .digit { return digit }
        if kind == .lower || kind == .upper { return letter | nonHexLetter }
        return kind == .lowerHex || kind == .upperHex ? letter : 0
    }
    private static var digit: UInt64 { 1 }
    private static var letter: UInt64 { 1 << 16 }
    private static var nonHexLetter: UInt64 { 1 << 32 }

    /// - Parameters:
    ///   - word: gets a code for every six letters in a row, unless all are hexadecimal digits.
    ///   - id: gets each ID, and the position after its last digit.
    @inline(__always)
    static func scan(_ text: UnsafeBufferPointer<UInt8>, word: (Int) -> Void, id: (ShortID, _ end: Int) -> Void) {
        classes.withUnsafeBufferPointer { classes in
            var history: UInt64 = 0
            var letters: UInt32 = 0
            for at in 0..<text.count {
                history = (history << 1 | classes[Int(text[at])]) & 0x01FF_003F_001F
                letters = letters << 5 | UInt32(text[at] & 31)
                if history & (0x3F &* letter) == 0x3F &* letter {
                    if history & (0x3F &* nonHexLetter) != 0 { word(code(letters)) }
                } else if history & (0x1F &* digit) == 0x0F, history & (0x1F0 &* nonHexLetter) != 0 {
                    if let (found, end) = shortID(digitsFrom: at &- 3, in: text) { id(found, end) }
                }
            }
        }
    }

    /// The key of a word's code in a Bloom filter.
    static func key(ofWord code: Int) -> UInt64 { ByteHash.mix(ByteHash.mix(UInt64(code) ^ 0x6A09_E667_F3BC_C908)) }

    /// Six letters have two runs of five. Taking the one with the smaller hash (a minimizer) leaves about 60 % of all runs.
    @inline(__always)
    private static func code(_ letters: UInt32) -> Int {
        let first = (letters >> 5 & 0x1FF_FFFF) &* 0x9E37_79B1
        let second = (letters & 0x1FF_FFFF) &* 0x9E37_79B1
        return Int(min(first, second) >> 6) & (wordCodes - 1)
    }

    @inline(never)
    private static func shortID(digitsFrom start: Int, in text: UnsafeBufferPointer<UInt8>) -> (ShortID, end: Int)? {
        var id = ShortID(prefix: 0, number: 0, digits: 0)
        // The caller has seen a letter that is no hexadecimal digit, so this loop ends within the text.
        var at = start
        var byte: UInt8
        repeat {
            at &-= 1
            byte = GramFilter.lowercased(text[at])
            guard byte &- UInt8(ascii: "a") < 26 || byte == UInt8(ascii: "-") || byte == UInt8(ascii: "_") else { return nil }
            id.prefix = id.prefix << 8 | UInt64(byte)
        } while byte <= UInt8(ascii: "f")
        let end = min(text.count, start &+ ShortID.digitsMax)
        at = start
        while at < end && AddressKeys.isDigit(text[at]) {
            id = id.appending(UInt64(text[at] & 15))
            at &+= 1
        }
        return (id, at)
    }
}
