import LogScan

/// `sum by (status) (count_over_time({…} | json [1m]))` reads one label: of `{"time":"…","status":200,…}` storage writes `{"status":200}`.
struct ParsedProjection: LineProjection {
    private let chain: ParserChain
    private let use: ParsedUse
    private let known = TemplateMemo<TemplateText, ProjectedTemplate?>()

    init(_ chain: ParserChain, _ use: ParsedUse) { (self.chain, self.use) = (chain, use) }

    func projected(_ template: TemplateText, slots: () -> [SlotBytes]) -> ProjectedTemplate? {
        known.value(template) { make(template.bytes) }
    }

    func uses(of paths: KeyPaths) -> [KeyUse] { chain.uses(of: paths) }

    private func make(_ template: [UInt8]) -> ProjectedTemplate? {
        guard let reading = chain.read(template, isWritten: true) else { return nil }
        // Neither JSON nor a pair.
        var texts = [Array("-".utf8)]
        if let reader = reading.reader {
            guard let written = reader.texts(around: reading.fields, use.needed) else { return nil }
            if written != [[]] || reader.format == .pattern { texts = written }
        }
        let slots = reading.fields.map { use.slot($0.slot, of: $0.label, before: $0.before, behind: $0.behind) }
        return ProjectedTemplate(texts: texts, slots: slots, rules: reading.rules, unless: reading.unless)
    }
}
