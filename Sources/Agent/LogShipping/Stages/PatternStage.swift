import LineStages
import LogModel
import LogParsing
import LogQL

/// `pattern`: takes out what stands between literals.
///
///     - pattern: {pattern: '<ip> - - [<_>] "<method> <path> <_>" <status> <size>', source: message}
struct PatternStage: Stage {
    var pattern = CapturePattern(PatternText(parsing: []))
    var source: String?

    static let type = StageType(
        "pattern", "Extracts values with a pattern: `<ip> - <_> [<time>]`.", PatternStage(),
        [
            Setting(
                "pattern", as: "string", "Captures such as `<name>`, separated by literal text; `<_>` is discarded.", standard: "required"
            ) {
                (section, stage) throws(ConfigError) in
                let text = PatternText(parsing: Array(try section.required("pattern").utf8))
                if text.names.isEmpty || text.consecutiveFault != nil {
                    throw section.error("pattern", "needs a capture such as <name>, and text between two captures")
                }
                stage.pattern = CapturePattern(text)
            },
            Setting("source", .text, \.source, "Extracted value to match the pattern against instead of the line."),
        ])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let text = StageText.source(source, record) else { return .keep }
        var ranges: [Range<Int>] = []
        let isMatch = text.withUnsafeBytes { line in pattern.match(line) { _, range in ranges.append(range) } }
        // LogQL keeps the captures of a partial match. Here they could become stream labels that hold whole lines.
        guard isMatch else { return .keep }
        for case (let name?, let range) in zip(pattern.names, ranges) { record.extracted.set(name, text[range]) }
        return .keep
    }
}
