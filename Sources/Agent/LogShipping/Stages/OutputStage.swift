import LogParsing

/// `output`: makes an extracted value the line.
///
///     - output: {source: message}
struct OutputStage: Stage {
    var source = ""

    static let type = StageType(
        "output", "Replaces the line with an extracted value.", OutputStage(),
        [Setting("source", .text, \.source, isRequired: true, "Extracted value that becomes the line.")])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        if let value = StageText.source(source, record) { record.line = value }
        return .keep
    }
}
