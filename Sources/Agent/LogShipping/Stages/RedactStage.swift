import LineRules
import LogModel
import LogParsing

/// `redact`: does what the server's ingest rule of that name does, before the text leaves the host.
///
///     - redact: {presets: [card_number, email]}
struct RedactStage: Stage {
    var options = RedactOptions()
    /// Whether it has seen the entry's lines before. Later stages may have added labels since.
    var isRepeated = false
    private var redactor: Redactor?

    static let type = StageType(
        "redact", "Replaces card numbers, credentials and other sensitive text in the line, metadata and labels. JSON stays valid.",
        RedactStage(), RedactOptions.settings.map { $0.at(\RedactStage.options) }
    ) { (stage, section) throws(ConfigError) in
        stage.redactor = try stage.options.redactor(section)
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let redactor else { return .keep }
        var found: [Redactor.Found] = []
        let line = MaskedText(text: record.line, edits: record.line.withUnsafeBytes { redactor.edits(in: $0, found: &found) })
        if isRepeated && line.edits.isEmpty { return .keep }
        if !redactor.isLineOnly {
            Self.redact(&record.metadata, with: redactor, copies: found)
            Self.redact(&record.extracted, with: redactor, copies: found)
            Self.redact(&record.labels, with: redactor, copies: [])
        }
        if line.edits.isEmpty { return .keep }
        if !redactor.isLineOnly {
            // Earlier stages may have extracted a part of a match.
            var mask = DerivedValueMask(line: line, partialMask: redactor.mask.text, appliesToValues: false)
            mask.apply(to: &record) { _ in [] }
        }
        record.line = line.masked
        return .keep
    }

    private static func redact(_ fields: inout Fields, with redactor: Redactor, copies: [Redactor.Found]) {
        let before = fields
        before.withBytes { bytes in
            for index in 0..<before.count {
                let name = UnsafeRawBufferPointer(rebasing: bytes[before.nameRange(index)])
                let value = UnsafeRawBufferPointer(rebasing: bytes[before.valueRange(index)])
                if let redacted = redactor.redacted(value, name: name, copies: copies) { fields.set(before.name(index), redacted) }
                guard let newName = redactor.redacted(name: name, position: index, isTaken: { fields.index(of: $0) != nil }) else {
                    continue
                }
                let kept = Array(fields.valueBytes(of: before.name(index)) ?? [])
                fields.remove(before.name(index))
                fields.append(newName, kept)
            }
        }
    }
}
