import LogModel
import LogQL
import LogStorage
import Synchronization

/// `sum by (status) (count_over_time({…} | json [1m]))` reads one label: of `{"time":"…","status":200,…}` storage writes `{"status":200}`.
struct ParsedProjection: LineProjection {
    private let reader: TemplateReader
    private let names: LabelNameTable
    /// Names whose values tell rows apart; others are only filtered by so many filters, or measured.
    private let telling: Set<String>
    private let filters: [String: Int]
    private let unwrap: Unwrap?
    private let known = Known()

    /// What is known of templates: every block asks for the same ones.
    private final class Known: Sendable {
        let templates = Mutex<[TemplateText: ProjectedTemplate?]>([:])
    }

    /// - Parameters:
    ///   - needed: the only names that the query reads.
    ///   - shown: those that it shows, or reads behind the stages.
    /// - Returns: nil where something else than the first parser looks at the lines.
    init?(_ stages: [Stage], needed: Set<String>, shown: Set<String>, unwrap: Unwrap?) {
        let filters = StageOrder.leadingLineFilters(stages)
        // Storage decides them all, or whoever does wants the line.
        let conditions = LineConditions.make(stages)
        guard conditions.count == filters.count, conditions.allSatisfy(\.isExact) else { return nil }
        let rest = StageOrder.lineFiltersFirst(stages).dropFirst(filters.count)
        guard let reader = TemplateReader(rest) else { return nil }
        for stage in rest.dropFirst() {
            switch stage {
            case .labelFilter, .drop, .keep: continue
            default: return nil
            }
        }
        var names = LabelNameTable()
        (names.needed, names.wanted) = (needed, needed)
        var telling = shown
        self.filters = ParsedValueFilter.make(stages, &telling).reduce(into: [:]) { $0[$1.label, default: 0] += 1 }
        // `app_extracted` is made of the name found in the line.
        for name in telling where name.hasSuffix("_extracted") { telling.insert(String(name.dropLast("_extracted".count))) }
        (self.reader, self.names, self.telling, self.unwrap) = (reader, names, telling, unwrap)
    }

    func projected(_ template: TemplateText) -> ProjectedTemplate? {
        if let known = known.templates.withLock({ $0[template] }) { return known }
        let made = make(template.bytes)
        known.templates.withLock { $0[template] = .some(made) }
        return made
    }

    private func make(_ template: [UInt8]) -> ProjectedTemplate? {
        var names = names
        guard let fields = reader.fields(of: template, names: &names),
            let rules = reader.rules(template, for: fields, areLabels: true)
        else { return nil }
        let texts: [[UInt8]]
        switch reader.parser {
        case .json, .jsonKeys, .logfmt: texts = pairs(fields, names)
        case .pattern(_, let parts):
            guard let made = captures(fields, names, parts) else { return nil }
            texts = made
        }
        return ProjectedTemplate(texts: texts, slots: fields.map { slot($0, names.name($0.name)) }, rules: rules)
    }

    private func slot(_ field: TemplateReader.Field, _ name: String) -> ProjectedTemplate.Slot {
        var slot = ProjectedTemplate.Slot(field.slot, isTelling: telling.contains(name), filters: filters[name] ?? 0)
        if let unwrap, unwrap.label == name {
            slot.worth = field.before.isEmpty ? UnwrapStage.worth(unwrap.conversion, before: field.behind) : nil
            if slot.worth == nil { slot.isTelling = true }
        }
        return slot
    }

    private func pairs(_ fields: [TemplateReader.Field], _ names: LabelNameTable) -> [[UInt8]] {
        var texts: [[UInt8]] = []
        let isJSON = reader.isJSON
        var text = Array((isJSON ? "{" : "").utf8)
        for (at, field) in fields.enumerated() {
            if at > 0 { text.append(UInt8(ascii: isJSON ? "," : " ")) }
            let name = reader.key(of: names.name(field.name))
            text += Array((isJSON ? "\"\(name)\":" : "\(name)=").utf8) + (field.isQuoted ? [UInt8(ascii: "\"")] : []) + field.before
            texts.append(text)
            text = field.behind + (field.isQuoted ? [UInt8(ascii: "\"")] : [])
        }
        if isJSON { text.append(UInt8(ascii: "}")) }
        return texts + [text]
    }

    /// A line up to the last capture that is read, a digit in place of the others. Nil: not all are there.
    private func captures(_ fields: [TemplateReader.Field], _ names: LabelNameTable, _ parts: [PatternText.Part]) -> [[UInt8]]? {
        let read = parts.count { part in
            guard case .capture(let name?) = part else { return false }
            return names.wanted?.contains(name) ?? true
        }
        if read != fields.count { return nil }
        var texts: [[UInt8]] = []
        var text: [UInt8] = []
        for part in parts {
            switch part {
            case .literal(let bytes):
                text += bytes
                // The text behind a capture ends it.
                if texts.count == fields.count { return texts + [text] }
            case .capture(let name):
                if texts.count < fields.count, names.name(fields[texts.count].name) == name {
                    let field = fields[texts.count]
                    texts.append(text + field.before)
                    text = field.behind
                } else {
                    text.append(UInt8(ascii: "0"))
                }
            }
        }
        return texts.count == fields.count ? texts + [text] : nil
    }
}
