import LogParsing

/// `logfmt`: takes values out of `level=info msg="all well"`.
///
///     - logfmt: {mapping: {level: , message: msg}, source: payload}
struct LogfmtStage: Stage {
    /// Name to extract under, and key of the line.
    var mapping: [(name: String, key: String)] = []
    var source: String?

    static let type = StageType(
        "logfmt", "Extracts values from logfmt, such as `level=info msg=\"order paid\"`.", LogfmtStage(),
        [
            Setting("mapping", as: "map of strings", "Names to extract, each with its logfmt key. The default key is the name.") {
                (section, stage) throws(ConfigError) in
                stage.mapping = (try section.pairs("mapping") ?? []).map {
                    (name: $0.name, key: $0.value.flatMap { $0.isEmpty ? nil : $0 } ?? $0.name)
                }
            },
            Setting("source", .text, \.source, "Extracted value to parse as logfmt instead of the line."),
        ])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let text = StageText.source(source, record) else { return .keep }
        for pair in LogfmtPairs.read(text) {
            for (name, key) in mapping where key == pair.key { record.extracted.set(name, pair.value) }
        }
        return .keep
    }
}
