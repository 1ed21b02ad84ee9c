import TestSupport

/// A JSON value that is written in one of the many ways that mean the same.
enum LooseJSON {
    case text(String)
    /// A text of which nothing may be lost.
    case whole(String)
    /// Written as it is: numbers, and strings that may have no escapes.
    case exact(String)
    case list([LooseJSON])
    /// Members in any order, with keys between them that nobody knows.
    case object([Member])
    /// The same where every key is data.
    case pairs([Member])

    struct Member {
        let key: String
        let value: LooseJSON

        init(_ key: String, _ value: LooseJSON) { (self.key, self.value) = (key, value) }
    }
}

/// Writes JSON as no two clients do.
struct LooseWriter {
    var random: SeededRandom
    /// With halves of surrogate pairs in texts, and bytes that are no UTF-8.
    var isDamaged = false
    private(set) var out: [UInt8] = []

    init(_ random: SeededRandom, isDamaged: Bool = false) { (self.random, self.isDamaged) = (random, isDamaged) }

    mutating func write(_ value: LooseJSON) {
        space()
        switch value {
        case .text(let text): string(text, isDamaged: isDamaged)
        case .whole(let text): string(text)
        case .exact(let text): out += text.utf8
        case .list(let elements):
            list("[", "]", elements) { writer, element in writer.write(element) }
        case .object(let members):
            let unknown = (0..<Int.random(in: 0...2, using: &random)).map { LooseJSON.Member("x\"\($0)", Self.anything(&random)) }
            write(.pairs(members + unknown))
        case .pairs(let members):
            list("{", "}", members.shuffled(using: &random)) { writer, member in
                writer.space()
                writer.string(member.key)
                writer.space()
                writer.out.append(UInt8(ascii: ":"))
                writer.write(member.value)
            }
        }
        space()
    }

    private mutating func list<T>(_ open: String, _ close: String, _ parts: [T], _ write: (inout LooseWriter, T) -> Void) {
        out += open.utf8
        if parts.isEmpty { space() }
        for (place, part) in parts.enumerated() {
            if place > 0 { out.append(UInt8(ascii: ",")) }
            write(&self, part)
        }
        out += close.utf8
    }

    private mutating func space() {
        while random.oneIn(8) { out.append([0x20, 0x0A, 0x0D, 0x09].randomElement(using: &random)!) }
    }

    private mutating func string(_ text: String, isDamaged: Bool = false) {
        let short: [Unicode.Scalar: String] = [
            "\"": "\\\"", "\\": "\\\\", "/": "\\/", "\u{8}": "\\b", "\u{C}": "\\f", "\n": "\\n", "\r": "\\r", "\t": "\\t",
        ]
        // Most strings of real clients have no escape at all.
        let escapesMore = random.oneIn(3)
        out.append(UInt8(ascii: "\""))
        for scalar in text.unicodeScalars {
            if isDamaged && random.oneIn(20) { out += random.oneIn(2) ? Array("\\ud83d".utf8) : [0xC3] }
            let mustEscape = scalar.value < 0x20 || scalar == "\"" || scalar == "\\"
            if let escape = short[scalar], mustEscape ? random.oneIn(2) : escapesMore && random.oneIn(4) {
                out += escape.utf8
            } else if mustEscape || escapesMore && random.oneIn(4) {
                for unit in String(scalar).utf16 {
                    let digits = String(unit, radix: 16, uppercase: random.oneIn(2))
                    out += ("\\u" + String(repeating: "0", count: 4 - digits.count) + digits).utf8
                }
            } else {
                out += String(scalar).utf8
            }
        }
        out.append(UInt8(ascii: "\""))
    }

    /// A value below a key that nobody knows.
    private static func anything(_ random: inout SeededRandom) -> LooseJSON {
        switch Int.random(in: 0..<5, using: &random) {
        case 0: .text(RandomText.some(&random))
        case 1: .exact(["5", "-0.5e3", "true", "null"].randomElement(using: &random)!)
        case 2: .list([anything(&random), .text("]}\"")])
        case 3: .pairs([.init("streams", anything(&random)), .init("{", .exact("1"))])
        default: .list([])
        }
    }
}

enum RandomText {
    private static let characters: [Character] = [
        "a", "Z", "7", " ", "\"", "\\", "/", "\n", "\t", "\u{1}", "é", "日", "😀", "<", "&", "=", "{", "}", ",",
    ]

    static func some(_ random: inout SeededRandom, max: Int = 12) -> String {
        String((0..<Int.random(in: 0...max, using: &random)).map { _ in characters.randomElement(using: &random)! })
    }
}
