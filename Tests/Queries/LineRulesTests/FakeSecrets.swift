import TestSupport

/// Generates secrets of the shapes that issuers and people give them.
struct FakeSecrets {
    private static let digits = "0123456789"
    private static let lower = "abcdefghijklmnopqrstuvwxyz"
    private static let upper = lower.uppercased()
    private static let base62 = digits + lower + upper

    var random: SeededRandom

    mutating func pick<T>(_ choices: [T]) -> T { choices.randomElement(using: &random)! }

    mutating func text(_ alphabet: String, _ count: Int) -> String {
        let bytes = Array(alphabet.utf8)
        return String(decoding: (0..<count).map { _ in pick(bytes) }, as: UTF8.self)
    }

    mutating func alphanumeric(_ count: Int) -> String { text(Self.base62, count) }
    mutating func hex(_ count: Int) -> String { text("0123456789abcdef", count) }
    mutating func number(_ count: Int) -> String { text(Self.digits, count) }
    mutating func base64(_ count: Int) -> String { text(Self.base62 + "+/", count) }
    mutating func base64URL(_ count: Int) -> String { text(Self.base62 + "-_", count) }
    mutating func uuid() -> String { [8, 4, 4, 4, 12].map { hex($0) }.joined(separator: "-") }

    /// - Parameter symbols: those that the syntax around it allows.
    mutating func password(symbols: String) -> String {
        switch pick([0, 1, 2, 3, 3]) {
        case 0: text(Self.lower, 7) + number(2)
        case 1: text(Self.upper, 1) + text(Self.lower, 5) + text(symbols, 1) + number(4)
        case 2: alphanumeric(pick([10, 16, 32]))
        default: text(Self.base62 + symbols, pick([12, 20]))
        }
    }

    mutating func token() -> String {
        switch pick(Array(0..<7)) {
        case 0: hex(pick([32, 40, 64]))
        case 1: uuid()
        case 2: base64(42) + "=="
        case 3: base64URL(pick([43, 400]))
        case 4: "00D" + alphanumeric(12) + "!" + text(Self.base62 + "._", 60)
        case 5: number(2) + "|" + alphanumeric(40)
        default: alphanumeric(pick([20, 32]))
        }
    }

    mutating func jwt() -> String {
        let parts = [base64URL(33), "eyJ" + base64URL(pick([40, 600])), base64URL(43)]
        switch pick(Array(0..<6)) {
        case 0: return "eyJ" + parts.prefix(2).joined(separator: ".")
        case 1: return pick(["eyA", "ewog"]) + parts.joined(separator: ".")
        case 2: return "eyJ" + [parts[0], "", base64URL(16), base64URL(90), base64URL(22)].joined(separator: ".")
        default: return "eyJ" + parts.joined(separator: ".")
        }
    }

    mutating func card() -> String {
        let (prefix, groups) = pick([
            ("4", [4, 4, 4, 4]), ("4", [4, 4, 4, 4, 3]), ("53", [4, 4, 4, 4]), ("2221", [4, 4, 4, 4]), ("37", [4, 6, 5]),
            ("36", [4, 6, 4]),
            ("6011", [4, 4, 4, 4]), ("3528", [4, 4, 4, 4]), ("62", [4, 4, 4, 4]),
        ])
        let body = prefix + number(groups.reduce(0, +) - prefix.count - 1)
        let sum = body.reversed().enumerated().map { $1.wholeNumberValue! * (2 - $0 % 2) }.reduce(0) { $0 + $1 / 10 + $1 % 10 }
        var rest = (body + String((10 - sum % 10) % 10))[...]
        let parts = groups.map { count in
            defer { rest = rest.dropFirst(count) }
            return rest.prefix(count)
        }
        return parts.joined(separator: pick(["", "", "", " ", " ", "-", ".", "_", " - ", "\u{A0}"]))
    }

    mutating func email() -> String {
        let name = text(Self.lower, 6)
        let local = pick([name, name + ".lee", name + "+shop", "o'" + name, name + "_1984", "jürgen." + name, name + "_x.de#EXT#", "田中"])
        return local + "@"
            + pick(["example.com", "mail.example.co.uk", "EXAMPLE.ORG", "müller.example", "example.xn--p1ai", "[192.0.2.1]"])
    }

    mutating func awsKeyID() -> String { pick(["AK", "AS"]) + "IA" + text(Self.upper + "234567", 16) }

    mutating func vendorToken() -> String {
        switch pick(Array(0..<16)) {
        case 0: pick(["ghp_", "gho_", "ghs_", "npm_"]) + alphanumeric(36)
        case 1: "github_pat_" + alphanumeric(22) + "_" + alphanumeric(59)
        case 2: "glpat-" + base64URL(20)
        case 3: "glpat-" + base64URL(40) + ".01." + text(Self.lower + Self.digits, 9)
        case 4: [pick(["xoxb", "xoxp"]), number(12), number(13), alphanumeric(24)].joined(separator: "-")
        case 5: pick(["sk_live_", "rk_live_", "sk_test_", "whsec_"]) + alphanumeric(pick([24, 99]))
        case 6: pick(["sk-proj-", "sk-ant-api03-"]) + base64URL(95)
        case 7: "AIza" + base64URL(35)
        case 8: pick(["ya29.", "hvs."]) + base64URL(95)
        case 9: "SG." + base64URL(22) + "." + base64URL(43)
        case 10: "pypi-" + base64URL(150)
        case 11: "glsa_" + alphanumeric(32) + "_" + hex(8)
        case 12: "glc_" + alphanumeric(12) + base64(90) + "="
        case 13: pick(["dop_v1_", "sntryu_"]) + hex(64)
        case 14: "shpat_" + hex(32)
        default: "hf_" + text(Self.lower + Self.upper, 34)
        }
    }

    mutating func privateKey(lineBreak: String) -> (begin: String, body: String, end: String) {
        let label = pick(["", "RSA ", "EC ", "OPENSSH ", "ENCRYPTED "]) + "PRIVATE KEY-----"
        let headers = random.oneIn(5) ? ["Proc-Type: 4,ENCRYPTED", "DEK-Info: AES-128-CBC," + hex(32), ""] : []
        let lines = headers + (0..<pick([1, 6])).map { _ in base64(64) } + [base64(22) + "=="]
        return ("-----BEGIN " + label + lineBreak, lines.joined(separator: lineBreak), lineBreak + "-----END " + label)
    }
}
