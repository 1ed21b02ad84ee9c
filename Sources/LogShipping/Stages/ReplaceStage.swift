import GoTemplate
import LogModel
import LogParsing

/// `replace`: puts other text where groups of a pattern match, or the whole match where it has none: for masking.
///
///     - replace: {expression: 'password=(\\S+)', replace: '****'}
///     - replace: {expression: 'user=(\\S+)', replace: '{{ .Value | Sha2Hash "salt" }}'}
struct ReplaceStage: Stage {
    private enum Replacement: Sendable {
        case text([UInt8])
        /// Text and numbers of groups: `${1}`.
        case groups(RegexReplacement)
        case template(StageTemplate)
    }

    var regex: Regex2?
    private var replacement = Replacement.text([])
    var source: String?

    static let type = StageType(
        "replace", "Replaces the groups of a regular expression, or the whole match if it has none.", ReplaceStage(),
        [
            Setting("expression", .pattern, \.regex, "Matches the text to replace. Required."),
            Setting(
                "replace", as: "string or template",
                "Replacement. In a template, `.Value` is the match: `{{ .Value | Sha2Hash \"salt\" }}`. In a string, `${1}` is the first group."
            ) { (section, stage) throws(ConfigError) in
                let text = try section.string("replace") ?? ""
                do throws(TemplateSyntaxError) { stage.replacement = try replacement(text) } catch {
                    throw section.error("replace", "is invalid: \(error)")
                }
            },
            Setting("source", .text, \.source, "Extracted value to modify instead of the line."),
        ]
    ) { (stage, section) throws(ConfigError) in
        if stage.regex == nil { throw section.error("expression", "is missing") }
    }

    private static func replacement(_ text: String) throws(TemplateSyntaxError) -> Replacement {
        if text.contains("{{") { return .template(try StageTemplate(parsing: text)) }
        // Only numbers are references: a mask such as `$password` must not expand to the group of that name.
        let parsed = RegexReplacement(Array(text.utf8), groupNumbers: [:], unknownNames: .literal)
        return parsed.hasReferences ? .groups(parsed) : .text(Array(text.utf8))
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let regex, let text = StageText.source(source, record) else { return .keep }
        let before = record
        var out: [UInt8] = []
        var done = 0
        var stepsLeft = StageTemplate.lineStepsMax
        text.withUnsafeBytes { bytes in
            var from = 0
            while from <= bytes.count, let groups = regex.captures(bytes, from: from), let whole = groups[0] {
                let parts = regex.groupCount == 0 ? [0] : Array(1..<groups.count)
                for group in parts {
                    guard let part = groups[group], part.lowerBound >= done else { continue }
                    out.append(contentsOf: bytes[done..<part.lowerBound])
                    let start = out.count
                    append(bytes, part, groups, before, &stepsLeft, &out)
                    if let name = regex.groupName(group) { record.extracted.set(name, Array(out[start...])) }
                    done = part.upperBound
                }
                from = whole.isEmpty ? whole.upperBound + 1 : whole.upperBound
            }
        }
        out.append(contentsOf: text[done...])
        if let source { record.extracted.set(source, out) } else { record.line = out }
        return .keep
    }

    private func append(
        _ bytes: UnsafeRawBufferPointer, _ part: Range<Int>, _ groups: [Range<Int>?], _ record: Record, _ stepsLeft: inout Int,
        _ out: inout [UInt8]
    ) {
        switch replacement {
        case .text(let text): out.append(contentsOf: text)
        case .groups(let text): text.append(to: &out, subject: bytes, groups: groups)
        case .template(let template):
            let value = Array(bytes[part])
            // What fails must not let through what should be masked.
            if !template.execute(record, value: { $0 == "Value" ? value : StageText.value($0, record) }, stepsLeft: &stepsLeft, into: &out)
            {
                out.append(contentsOf: "***".utf8)
            }
        }
    }
}
