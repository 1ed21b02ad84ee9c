import LogParsing

/// `decolorize`: takes out what colours a terminal (ANSI escapes): `\u{1B}[31merror\u{1B}[0m` → `error`.
struct DecolorizeStage: Stage {
    static let type = StageType("decolorize", "Removes ANSI color codes.", DecolorizeStage(), [])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        if record.line.contains(0x1B) { record.line = Self.plain(record.line) }
        return .keep
    }

    static func plain(_ text: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(text.count)
        var at = 0
        while at < text.count {
            guard text[at] == 0x1B, at + 1 < text.count, text[at + 1] == UInt8(ascii: "[") else {
                out.append(text[at])
                at += 1
                continue
            }
            // Parameters 0x30 to 0x3F, then 0x20 to 0x2F, then one letter (ECMA-48, 5.4).
            at += 2
            while at < text.count, text[at] >= 0x20, text[at] <= 0x3F { at += 1 }
            at += 1
        }
        return out
    }
}
