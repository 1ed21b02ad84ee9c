import LogModel
import LogQL
import LogStorage

/// `sum by (status) (count_over_time({…} | json [1m]))` reads one label: of `{"time":"…","status":200,…}` storage writes `{"status":200}`.
struct ParsedProjection: LineProjection {
    private let reader: TemplateReader
    private let names: LabelNameTable
    private let use: ParsedUse
    private let known = TemplateMemo<TemplateText, ProjectedTemplate?>()

    init(_ reader: TemplateReader, _ use: ParsedUse) {
        var names = LabelNameTable()
        (names.needed, names.wanted) = (use.needed, use.needed)
        (self.reader, self.names, self.use) = (reader, names, use)
    }

    func projected(_ template: TemplateText, slots: () -> [SlotBytes]) -> ProjectedTemplate? {
        known.value(template) { make(template.bytes) }
    }

    private func make(_ template: [UInt8]) -> ProjectedTemplate? {
        var names = names
        guard let fields = reader.fields(of: template, names: &names),
            let rules = reader.rules(template, for: fields, areLabels: true)
        else { return nil }
        let texts: [[UInt8]]
        switch reader.parser {
        case .json, .unpack, .logfmt: texts = pairs(fields, names)
        case .pattern(_, let parts):
            guard let made = captures(fields, names, parts) else { return nil }
            texts = made
        }
        let slots = fields.map { use.slot($0.slot, of: names.name($0.name), before: $0.before, behind: $0.behind) }
        return ProjectedTemplate(texts: texts, slots: slots, rules: rules)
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
        if case .unpack = reader.parser, !fields.isEmpty { text += #","_entry":"""#.utf8 }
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
