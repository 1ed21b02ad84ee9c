import LogQL
import LogScan

/// What becomes of each slot of a template in a ``StandInProjection``.
struct SlotFates {
    /// By the number of the slot; the others get a stand-in.
    private(set) var kept: [Int: ProjectedTemplate.Slot] = [:]
    /// See ``ProjectedTemplate/coarseSlots``.
    var coarseSlots: [Int] = []
    /// The template is not read outside of this range.
    var span: Range<Int>?

    /// A slot that is kept for two reasons tells lines apart.
    mutating func keep(_ slot: ProjectedTemplate.Slot) {
        kept[slot.number] = kept[slot.number] == nil ? slot : ProjectedTemplate.Slot(slot.number)
    }

    mutating func keep(_ slots: [ProjectedTemplate.Slot]) { for slot in slots { keep(slot) } }

    mutating func keep(_ slots: some Sequence<Int>) { for slot in slots { keep(ProjectedTemplate.Slot(slot)) } }
}

/// Finds the slots that matter to a stage, from the bytes that each of them may hold in a block.
protocol SlotAnalysis: Sendable {
    /// Returns nil if nothing can be said. A slot that is not kept may get any value of its bytes.
    ///
    /// - Parameter use: nil if labels may also come from another parser, so that all their values tell lines apart.
    func fates(in template: [UInt8], _ slots: [SlotBytes], use: ParsedUse?) -> SlotFates?
}

/// Keeps the text of a template, and replaces each value that cannot change the result with a stand-in. The lines then repeat, and the stages
/// run unchanged once for each that differs.
///
///     | regexp "status=(?P<status>\\d+)"        id=0 took=0ms status=200
///     | json | line_format "{{.log}}" | json    {"log":"{\"id\":\"0\",\"status\":200}\n","time":"0"}
struct StandInProjection: LineProjection {
    private struct Key: Hashable {
        var template: TemplateText
        var slots: [SlotBytes]
    }

    /// Of the rewrites, `json`, `logfmt` and `unpack`.
    private let chain: ParserChain
    private let analyses: [any SlotAnalysis]
    /// Nil if several kinds of parsers may set a label.
    private let use: ParsedUse?
    /// Whether only one analysis reads the stored line.
    private let isAlone: Bool
    /// Lines with one of these are searched in another form than they are stored in.
    private var escapes: [LineFactors] = []
    private let known = TemplateMemo<Key, ProjectedTemplate?>()

    private static let digit = UInt8(ascii: "0")

    /// - Parameter readLater: the labels that are read after these steps.
    init?(_ steps: ArraySlice<PipelinePlan.Step>, _ use: ParsedUse, readLater: NameSet) {
        guard let rewrites = LineRewrites(steps) else { return nil }
        if let source = rewrites.source, rewrites.otherReads.union(readLater).withSources.contains(source) { return nil }
        var (parsers, captures, filters) = ([PipelinePlan.Step](), [(any SlotAnalysis)?](), [(any SlotAnalysis)?]())
        for step in rewrites.readers {
            switch step.syntax {
            case .regexp(let pattern): captures.append(RegexpSlots(pattern, labels: use.needed))
            case .pattern(let pattern): captures.append(PatternSlots(pattern, labels: use.needed))
            case .lineFilter(let filter): filters.append(FilterSlots(filter))
            case .search(let search) where rewrites.isEmpty:
                let texts = search.alternatives.compactMap(\.lineFilter)
                if !texts.isEmpty { filters.append(FilterSlots(texts, conjunct: use.filters.firstIndex { $0.decidedSearch == search })) }
                escapes += texts.flatMap { EscapedText($0).markers }
            default: parsers.append(step)
            }
        }
        analyses = (captures + filters).compactMap(\.self)
        guard analyses.count == captures.count + filters.count,
            let chain = ParserChain(parsers, of: steps, after: rewrites, labels: use.needed)
        else { return nil }
        self.chain = chain
        self.use = captures.count + min(1, parsers.count) > 1 ? nil : use
        isAlone = analyses.count == 1 && parsers.isEmpty && !rewrites.nests
    }

    /// For a filter on the stored line.
    init?(_ filter: LineFilter) {
        guard let analysis = FilterSlots(filter), let rewrites = LineRewrites([]),
            let chain = ParserChain([], of: [], after: rewrites, labels: [])
        else { return nil }
        (self.chain, analyses, use, isAlone) = (chain, [analysis], nil, true)
    }

    var cues: FieldCues? { nil }

    var shapes: (any ShapeReader)? { nil }

    var lineSource: String? { chain.rewrites.source }

    func projected(_ template: TemplateText, slots: () -> [SlotBytes]) -> ProjectedTemplate? {
        let key = Key(template: template, slots: slots())
        return known.value(key) { make(template, key.slots) }
    }

    func uses(of paths: KeyPaths) -> [KeyUse] { analyses.isEmpty ? chain.uses(of: paths) : Array(repeating: .unknown, count: paths.count) }

    private func make(_ text: TemplateText, _ slots: [SlotBytes]) -> ProjectedTemplate? {
        guard let reading = chain.read(text, isWritten: true) else { return nil }
        let template = text.bytes
        var view = reading.view
        if !escapes.isEmpty { view.exclude(.some(escapes)) }
        var fates = SlotFates()
        fates.keep(view.earlierSlots)
        var found = view.earlierLabels
        for value in reading.values {
            // The first value of a label stays.
            if found.insert(value.label).inserted, let field = value.field, let use {
                fates.keep(use.slot(of: field))
            } else {
                fates.keep(value.keptSlots)
            }
        }
        fates.keep(reading.requiredSlots)
        // Together, all stages must accept a digit as the stand-in.
        let seen = slots[view.slots].map { isAlone ? $0 : view.isNested ? $0.withDigits.unescaped : $0.withDigits }
        for analysis in analyses {
            guard let found = analysis.fates(in: view.text, seen, use: view.earlierLabels.isEmpty ? use : nil) else { return nil }
            if isAlone {
                fates = found
                continue
            }
            for var slot in found.kept.values {
                // The other stages read the whole value.
                if slot.excerpt?.mayReject == true { return nil }
                slot.excerpt = nil
                slot.number += view.slots.lowerBound
                fates.keep(slot)
            }
        }
        // Lines as they are hardly repeat.
        if template == [0] && !fates.kept.isEmpty { return nil }
        return written(template, slots, fates, view)
    }

    private func written(_ template: [UInt8], _ slots: [SlotBytes], _ fates: SlotFates, _ view: LineView) -> ProjectedTemplate {
        let span = fates.span ?? template.indices
        let texts = template[span].split(separator: 0, omittingEmptySubsequences: false)
        var (written, kept) = ([Array(texts[0])], [ProjectedTemplate.Slot]())
        for (number, text) in zip(template[..<span.lowerBound].count { $0 == 0 }..., texts.dropFirst()) {
            if let slot = fates.kept[number] {
                kept.append(slot)
                written.append([])
            } else if !slots[number].mayBeEmpty {
                written[written.count - 1].append(isAlone ? slots[number].example : Self.digit)
            }
            written[written.count - 1] += text
        }
        return ProjectedTemplate(texts: written, slots: kept, rules: view.rules, unless: view.unless, coarseSlots: fates.coarseSlots)
    }
}
