import LineReading
import LogParsing

/// `decolorize`: takes out what colours a terminal (ANSI escapes): `\u{1B}[31merror\u{1B}[0m` → `error`.
struct DecolorizeStage: Stage {
    static let type = StageType("decolorize", "Removes ANSI color codes.", DecolorizeStage(), [])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        var plain: [UInt8] = []
        if record.line.withUnsafeBytes({ Decolorizer.strip($0, into: &plain) }) { record.line = plain }
        return .keep
    }
}
