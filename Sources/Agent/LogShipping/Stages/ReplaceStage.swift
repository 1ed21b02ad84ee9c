import GoTemplate
import LineRules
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
    var isLineOnly = false
    /// False for an expression that describes a position in the line, or any text.
    private var appliesToValues = true
    /// Matches an expression that begins with `^` or `\A`, after flags and opening parentheses.
    private static let anchoredPattern = try? Regex2(#"^(?:\(\?\w+\)|\((?:\?P?<\w+>|\?:)?)*(?:\^|\\A)"#)
    /// False for an extracted value, and for an expression that is written for several lines.
    private var searchesEachLine = true
    private static let fallbackMask = Array("***".utf8)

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
            Setting("source", .text, \.source, "Extracted value or metadata to modify instead of the line."),
            Setting("line_only", .flag, \.isLineOnly, "Leaves the labels, metadata and extracted values derived from the line unmasked."),
        ]
    ) { (stage, section) throws(ConfigError) in
        guard let regex = stage.regex else { throw section.error("expression", "is missing") }
        stage.appliesToValues = anchoredPattern?.matches(regex.pattern) != true && !regex.matches("a") && !regex.matches(" ")
        stage.searchesEachLine = stage.source == nil && !regex.pattern.hasPrefix("(?s)")
    }

    private static func replacement(_ text: String) throws(TemplateSyntaxError) -> Replacement {
        if text.contains("{{") { return .template(try StageTemplate(parsing: text)) }
        // Only numbers are references: a mask such as `$password` must not expand to the group of that name.
        let parsed = RegexReplacement(Array(text.utf8), groupNumbers: [:], unknownNames: .literal)
        return parsed.hasReferences ? .groups(parsed) : .text(Array(text.utf8))
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let text = StageText.source(source, record) else { return .keep }
        let before = record
        var stepsLeft = StageTemplate.lineStepsMax
        var named = Fields()
        let result = MaskedText(text: text, edits: edits(in: text, before, &stepsLeft) { named.set($0, $1) })
        if let source {
            let masked = result.masked
            record.extracted.merge(named)
            record.extracted.set(source, masked)
            if !isLineOnly, masked != text, record.metadata.valueBytes(of: source)?.elementsEqual(text) == true {
                record.metadata.set(source, masked)
            }
            return .keep
        }
        if !isLineOnly {
            var mask = DerivedValueMask(line: result, partialMask: partialMask, appliesToValues: appliesToValues)
            mask.apply(to: &record) { edits(in: $0, before, &stepsLeft) { _, _ in } }
        }
        record.extracted.merge(named)
        if !result.edits.isEmpty { record.line = result.masked }
        return .keep
    }

    /// The replacement for a part of a match. A computed one describes the whole match.
    private var partialMask: [UInt8] {
        if case .text(let text) = replacement { text } else { Self.fallbackMask }
    }

    /// A text of several lines is searched as a whole and line by line, so that joining lines hides no match.
    ///
    /// - Parameter onNamedGroup: gets the group's name and replacement.
    private func edits(
        in text: [UInt8], _ record: Record, _ stepsLeft: inout Int, onNamedGroup: (String, [UInt8]) -> Void
    ) -> [MaskedText.Edit] {
        guard let regex else { return [] }
        var replaced: Set<Range<Int>> = []
        func search(_ range: Range<Int>) -> [MaskedText.Edit] {
            var edits: [MaskedText.Edit] = []
            text[range].withUnsafeBytes { bytes in
                var (from, editedEnd) = (0, 0)
                while from <= bytes.count, let groups = regex.captures(bytes, from: from), let whole = groups[0] {
                    for group in regex.groupCount == 0 ? 0..<1 : 1..<groups.count {
                        guard let part = groups[group], part.lowerBound >= editedEnd else { continue }
                        editedEnd = part.upperBound
                        let place = range.lowerBound + part.lowerBound..<range.lowerBound + part.upperBound
                        if replaced.contains(place) { continue }
                        var out: [UInt8] = []
                        append(bytes, part, groups, record, &stepsLeft, &out)
                        if let name = regex.groupName(group) { onNamedGroup(name, out) }
                        edits.append(MaskedText.Edit(range: place, replacement: out))
                    }
                    from = whole.isEmpty ? whole.upperBound + 1 : whole.upperBound
                }
            }
            return edits
        }
        var result = MaskedText(text: [], edits: search(text.indices))
        guard searchesEachLine, text.dropLast().contains(0x0A) else { return result.edits }
        replaced = Set(result.edits.map(\.range))
        var ofLines: [MaskedText.Edit] = []
        for line in text.split(separator: 0x0A) { ofLines += search(line.indices) }
        result.merge(ofLines)
        return result.edits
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
                out.append(contentsOf: Self.fallbackMask)
            }
        }
    }
}
