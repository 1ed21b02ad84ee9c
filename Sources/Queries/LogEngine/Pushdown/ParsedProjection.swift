import LogQL
import LogScan

/// `sum by (status) (count_over_time({…} | json [1m]))` reads one label: of `{"time":"…","status":200,…}` storage writes `{"status":200}`.
struct ParsedProjection: LineProjection {
    let cues: FieldCues?
    private let chain: ParserChain
    private let use: ParsedUse
    private let known = TemplateMemo<TemplateText, ProjectedTemplate?>()

    /// Nil unless `json`, `logfmt` or `unpack` read the stored line, and nothing else does.
    init?(_ steps: ArraySlice<PipelinePlan.Step>, _ use: ParsedUse) {
        guard let rewrites = LineRewrites(steps), !rewrites.nests,
            !rewrites.readers.contains(where: { $0.syntax.parserName == "pattern" }),
            let chain = ParserChain(rewrites.readers, of: steps, after: rewrites, labels: use.needed)
        else { return nil }
        (self.chain, self.use) = (chain, use)
        cues = chain.mayFail ? nil : chain.cues
    }

    func projected(_ template: TemplateText, slots: () -> [SlotBytes]) -> ProjectedTemplate? {
        known.value(template) { make(template) }
    }

    var shapes: (any ShapeReader)? { chain.shapes }

    func uses(of paths: KeyPaths) -> [KeyUse] { chain.uses(of: paths) }

    private func make(_ template: TemplateText) -> ProjectedTemplate? {
        guard let reading = chain.read(template, isWritten: true), let fields = reading.fields else { return nil }
        // Neither JSON nor a pair.
        var texts = [Array("-".utf8)]
        if let reader = reading.reader {
            guard let written = reader.texts(around: fields) else { return nil }
            if written != [[]] { texts = written }
        }
        let slots = fields.map(use.slot(of:))
        return ProjectedTemplate(texts: texts, slots: slots, rules: reading.view.rules, unless: reading.view.unless)
    }
}

/// Projects each template in the first way that works for it.
struct FirstProjection: LineProjection {
    /// Never empty.
    private let candidates: [any LineProjection]

    init?(_ candidates: [(any LineProjection)?]) {
        self.candidates = candidates.compactMap(\.self)
        if self.candidates.isEmpty { return nil }
    }

    func projected(_ template: TemplateText, slots: () -> [SlotBytes]) -> ProjectedTemplate? {
        for candidate in candidates {
            if let projected = candidate.projected(template, slots: slots) { return projected }
        }
        return nil
    }

    var cues: FieldCues? { candidates[0].cues }

    var shapes: (any ShapeReader)? { candidates[0].shapes }

    func uses(of paths: KeyPaths) -> [KeyUse] { candidates[0].uses(of: paths) }
}
