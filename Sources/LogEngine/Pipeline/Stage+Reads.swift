import LogQL

extension Stage {
    /// Whether it may look at the line or the time of a row. Else it makes the same of all rows with the same labels.
    var readsEntry: Bool {
        switch self {
        case .labelFilter, .drop, .keep: false
        case .labelFormat(let formats):
            formats.contains { format in
                guard case .template(let text) = format.source else { return false }
                return (try? Template(parsing: text, kind: .label))?.isPlain != true
            }
        case .lineFormat, .lineFilter, .json, .logfmt, .regexp, .pattern, .unpack, .decolorize: true
        }
    }

    /// Names of the labels that it reads or sets by name; nil: it may read any.
    var names: Set<String>? {
        var names = Set<String>()
        func collect(_ text: String, _ kind: Template.Kind) -> Bool {
            guard let template = try? Template(parsing: text, kind: kind), !template.readsAllLabels else { return false }
            names.formUnion(template.fieldNames)
            return true
        }
        switch self {
        case .lineFilter, .json, .logfmt, .regexp, .pattern, .unpack, .decolorize: break
        case .labelFilter(let filter): filter.collectNames(&names)
        case .drop(let selections), .keep(let selections): names.formUnion(selections.map(\.name))
        case .labelFormat(let formats):
            for format in formats {
                names.insert(format.name)
                switch format.source {
                case .label(let name): names.insert(name)
                case .template(let text): guard collect(text, .label) else { return nil }
                }
            }
        case .lineFormat(let text): guard collect(text, .line) else { return nil }
        }
        return names
    }
}
