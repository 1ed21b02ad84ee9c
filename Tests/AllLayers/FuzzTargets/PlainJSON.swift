/// What a plain reader does not judge: text that is not to the letter what it reads, or where two readings are right.
struct Unsure: Error {}

/// JSON as a tree of copies, read value by value with nothing shared and nothing reused: what the quick readers are held against.
indirect enum PlainJSON {
    case string([UInt8])
    /// A number, `true`, `false` or `null`, as it is written.
    case word(String)
    case array([PlainJSON])
    case object([(key: [UInt8], value: PlainJSON)])

    static func read(_ bytes: [UInt8]) throws(Unsure) -> PlainJSON {
        var reader = Reader(bytes: bytes)
        let value = try reader.value(depth: 0)
        reader.skipSpace()
        if reader.at < bytes.count { throw Unsure() }
        return value
    }

    var string: [UInt8] { get throws(Unsure) { if case .string(let text) = self { text } else { throw Unsure() } } }

    /// Elements of an array; none of `null`.
    var elements: [PlainJSON] {
        get throws(Unsure) {
            switch self {
            case .array(let elements): return elements
            case .word("null"): return []
            case .word, .string, .object: throw Unsure()
            }
        }
    }

    var members: [(key: [UInt8], value: PlainJSON)] {
        get throws(Unsure) { if case .object(let members) = self { members } else { throw Unsure() } }
    }

    /// The value of a key; nil when it is not there.
    func member(_ names: String...) throws(Unsure) -> PlainJSON? {
        let found = try members.filter { member in names.contains { Array($0.utf8) == member.key } }
        if found.count > 1 { throw Unsure() }
        return found.first?.value
    }

    /// With U+FFFD for each byte that is no part of a character.
    static func repaired(_ bytes: [UInt8]) -> [UInt8] {
        if String(validating: bytes, as: UTF8.self) != nil { return bytes }
        var out: [UInt8] = []
        var at = 0
        while at < bytes.count {
            let length = (1...4).first { at + $0 <= bytes.count && String(validating: bytes[at..<at + $0], as: UTF8.self) != nil }
            out += length.map { bytes[at..<at + $0] } ?? [0xEF, 0xBF, 0xBD]
            at += length ?? 1
        }
        return out
    }

    private struct Reader {
        let bytes: [UInt8]
        var at = 0

        mutating func skipSpace() {
            while at < bytes.count, [0x20, 0x09, 0x0A, 0x0D].contains(bytes[at]) { at += 1 }
        }

        /// Passes over the character if it is next.
        mutating func take(_ character: Character) -> Bool {
            skipSpace()
            guard at < bytes.count, bytes[at] == character.asciiValue else { return false }
            at += 1
            return true
        }

        mutating func value(depth: Int) throws(Unsure) -> PlainJSON {
            if depth > 30 { throw Unsure() }
            if take("\"") { return .string(try text()) }
            if take("[") {
                var elements: [PlainJSON] = []
                if take("]") { return .array([]) }
                repeat { elements.append(try value(depth: depth + 1)) } while take(",")
                guard take("]") else { throw Unsure() }
                return .array(elements)
            }
            if take("{") {
                var members: [(key: [UInt8], value: PlainJSON)] = []
                if take("}") { return .object([]) }
                repeat {
                    guard take("\"") else { throw Unsure() }
                    let key = try text()
                    guard take(":") else { throw Unsure() }
                    members.append((key, try value(depth: depth + 1)))
                } while take(",")
                guard take("}") else { throw Unsure() }
                return .object(members)
            }
            let word = String(decoding: bytes[at...].prefix { "+-.0123456789eEaflnrstu".utf8.contains($0) }, as: UTF8.self)
            guard ["true", "false", "null"].contains(word) || Double(word)?.isFinite == true else { throw Unsure() }
            at += word.utf8.count
            return .word(word)
        }

        /// What stands up to the closing quote. Escapes that follow each other are UTF-16, in which half a pair is U+FFFD.
        mutating func text() throws(Unsure) -> [UInt8] {
            var out: [UInt8] = []
            while at < bytes.count {
                let plain = Array(bytes[at...].prefix { $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "\\") })
                if plain.contains(where: { $0 < 0x20 }) { throw Unsure() }
                out += PlainJSON.repaired(plain)
                at += plain.count
                if take("\"") { return out }
                var units: [UInt16] = []
                while at + 1 < bytes.count, bytes[at] == UInt8(ascii: "\\") {
                    let names = ["\"": 0x22, "\\": 0x5C, "/": 0x2F, "b": 8, "f": 12, "n": 10, "r": 13, "t": 9] as [Character: UInt16]
                    if let unit = names[Character(UnicodeScalar(bytes[at + 1]))] {
                        units.append(unit)
                        at += 2
                    } else {
                        let digits = String(decoding: bytes[at...].dropFirst(2).prefix(4), as: UTF8.self)
                        guard bytes[at + 1] == UInt8(ascii: "u"), digits.utf8.count == 4, digits.allSatisfy(\.isHexDigit),
                            let unit = UInt16(digits, radix: 16)
                        else { throw Unsure() }
                        units.append(unit)
                        at += 6
                    }
                }
                if units.isEmpty { throw Unsure() }
                out += String(decoding: units, as: UTF16.self).utf8
            }
            throw Unsure()
        }
    }
}
