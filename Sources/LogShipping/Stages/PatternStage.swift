import LogParsing
import LogQL

/// `pattern`: takes out what stands between literals.
///
///     - pattern: {pattern: '<ip> - - [<_>] "<method> <path> <_>" <status> <size>', source: message}
struct PatternStage: Stage {
    var pattern = PatternText(parsing: [])
    var source: String?

    static let type = StageType(
        "pattern", "Extracts values with a pattern: `<ip> - <_> [<time>]`.", PatternStage(),
        [
            Setting(
                "pattern", as: "string", "Captures such as `<name>`, separated by literal text; `<_>` is discarded.", standard: "required"
            ) {
                (section, stage) throws(ConfigError) in
                stage.pattern = PatternText(parsing: Array(try section.required("pattern").utf8))
                if stage.pattern.names.isEmpty || stage.pattern.consecutiveFault != nil {
                    throw section.error("pattern", "needs a capture such as <name>, and text between two captures")
                }
            },
            Setting("source", .text, \.source, "Extracted value to match the pattern against instead of the line."),
        ])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let text = StageText.source(source, record) else { return .keep }
        var at = 0
        var open: String??
        var found: [(String, ArraySlice<UInt8>)] = []
        for piece in pattern.parts {
            switch piece {
            case .capture(let name): open = .some(name)
            case .literal(let literal):
                guard let start = Self.find(literal, in: text, from: at), open != nil || start == at else { return .keep }
                if case .some(let name?) = open { found.append((name, text[at..<start])) }
                open = nil
                at = start + literal.count
            }
        }
        if case .some(let name?) = open { found.append((name, text[at...])) }
        for (name, value) in found { record.extracted.set(name, value) }
        return .keep
    }

    private static func find(_ literal: [UInt8], in text: [UInt8], from: Int) -> Int? {
        var at = from
        while at + literal.count <= text.count {
            if text[at...].starts(with: literal) { return at }
            at += 1
        }
        return nil
    }
}
