import LogModel
import LogQL
import LogScan

/// Where the parsers before some step take one label from: one line of a template tells the slot.
final class ParsedField: Sendable {
    private let chain: ParserChain
    /// Nil unless every step that can set the label copies it from the stored line.
    private let spelling: Spelling?
    /// Whether its value has text that the line lacks, as the `:id` of a route.
    private let isComputed: Bool
    private let templateUses = TemplateMemo<TemplateText, (use: TemplateUse, isQuoted: Bool)?>()

    /// How a parser's values stand in the line, ordered by how little is known.
    enum Spelling: Comparable {
        /// The value ends at a quote or a space, unless it is a JSON number in a malformed line.
        case delimited
        /// The same, but a color or an escape may be next to it.
        case amongEscapes
        case anywhere

        /// Nil unless the line spells out every value of the parser, but for escapes.
        init?(_ parser: Stage) {
            switch parser.parserName {
            case "json", "logfmt", "unpack": self = .delimited
            case "autoparse": self = .amongEscapes
            case "pattern", "regexp": self = .anywhere
            default: return nil
            }
        }
    }

    /// Nil if no parser can set the label, or one cannot be analyzed.
    init?(_ label: String, after steps: ArraySlice<PipelinePlan.Step>) {
        guard let chain = ParserChain(steps, finding: label) else { return nil }
        self.chain = chain
        isComputed = chain.readsRequests && label == RequestField.route.rawValue
        var spellings = steps.filter { $0.effects.adds.contains(label) }.map { Spelling($0.syntax) }
        // In a nested line, the end of a value may be an escape.
        if chain.rewrites.nests { spellings.append(.anywhere) }
        spelling = chain.rewrites.keepsWords && !spellings.contains(nil) ? spellings.compactMap(\.self).max() : nil
    }

    var shapes: (any ShapeReader)? { chain.shapes }

    var lineSources: [String] { chain.rewrites.source.map { [$0] } ?? [] }

    /// What a line holds whose label has this value; nil if it may be spelled in another way.
    func literal(_ value: [UInt8]) -> ValueLiteral? {
        guard let spelling else { return nil }
        let isNoNumber = value.contains { "abcdf".utf8.contains($0 | 0x20) }
        var literal = ValueLiteral(value, isDelimited: spelling == .delimited && isNoNumber)
        literal?.hasWholeRuns = spelling != .anywhere && (isNoNumber || value.allSatisfy(Bytes.isDigit))
        return literal
    }

    /// What a line has whose label holds these factors.
    func cues(ofValue factors: LineFactors) -> FieldCues? {
        guard spelling != nil else { return nil }
        let parts = [chain.cues, isComputed ? nil : FieldCues.ofValue(factors)].compactMap(\.self)
        return parts.isEmpty ? nil : .all(parts)
    }

    func uses(of paths: KeyPaths) -> [KeyUse] { chain.uses(of: paths) }

    /// Returns the slot of the label, or no slot if the lines lack the label; nil if nothing can be said of all lines.
    func read(_ template: TemplateText) -> (use: TemplateUse, isQuoted: Bool)? { templateUses.value(template) { find(in: template) } }

    private func find(in template: TemplateText) -> (use: TemplateUse, isQuoted: Bool)? {
        guard let reading = chain.read(template, isWritten: false), reading.view.earlierLabels.isEmpty else { return nil }
        if reading.values.count == 1, let constant = reading.values[0].constant, !constant.isEmpty, template.isShape {
            return (TemplateUse(slot: nil, before: constant, behind: [], rules: reading.view.rules, unless: reading.view.unless), false)
        }
        let elements = reading.values.compactMap(\.element).map {
            TemplateUse(slot: $0.slot, before: $0.before, behind: $0.behind, rules: [])
        }
        guard let fields = elements.count == reading.values.count ? [] : reading.fields else { return nil }
        let field = fields.first
        // A parser with expressions gives a label that it does not find an empty value.
        if field == nil && chain.setsMissingLabels { return nil }
        let use = TemplateUse(
            slot: field?.slot, before: field?.before ?? [], behind: field?.behind ?? [], rules: reading.view.rules,
            unless: reading.view.unless, elements: elements)
        return (use, field?.isQuoted == true)
    }

    /// False for a value that a parser may decode or skip.
    @inline(__always)
    func isLabelValue(_ value: UnsafeRawBufferPointer) -> Bool {
        let special = UInt8(ascii: chain.hasLogfmt ? "=" : "\\")
        if value.isEmpty || value.contains(where: { $0 == UInt8(ascii: "\\") || $0 == special }) { return false }
        return !(value.count == 4 && value[0] == UInt8(ascii: "n") && value.elementsEqual("null".utf8))
    }
}

extension String {
    /// False for the names that the pipeline gives: to errors, or to a value whose own name is taken.
    var isStoredName: Bool { !hasPrefix("__") && !hasSuffix("_extracted") }
}
