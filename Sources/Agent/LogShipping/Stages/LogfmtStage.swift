import LineReading
import LineStages
import LogModel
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
        text.withUnsafeBytes { extract(from: $0, into: &record.extracted) }
        return .keep
    }

    private func extract(from line: UnsafeRawBufferPointer, into extracted: inout Fields) {
        var scanner = LogfmtScanner(line)
        while let pair = scanner.nextPair() {
            for (name, key) in mapping where key.utf8.elementsEqual(line[pair.key]) {
                var value: [UInt8] = []
                if pair.isEscaped { LogfmtScanner.decode(line, pair.value, into: &value) } else { value += line[pair.value] }
                extracted.set(name, value)
            }
        }
    }
}
