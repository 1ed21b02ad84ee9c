import LogModel
import LogQL
import LogStorage

/// `| json | status >= 500` for storage: what the parser makes of a template is told from one line of it, and the filter is asked by value.
///
/// It may only say "fails" where the pipeline would say so too, whatever else the line holds: ``SlotRule`` names what would change
/// how the parser reads it.
struct ParsedValueFilter: ValueFilter {
    let label: String
    private let reader: TemplateReader
    private let filter: LabelFilterStage
    private let names: RowNames
    private let uses = TemplateMemo<TemplateText, TemplateUse?>()

    /// The filters behind a first parser that can be decided by one value each.
    static func make(_ stages: [Stage]) -> [any ValueFilter] {
        var others = Set<String>()
        return make(stages, &others)
    }

    /// - Parameter others: gets the names of labels that something else behind the parser reads.
    static func make(_ stages: [Stage], _ others: inout Set<String>) -> [any ValueFilter] {
        let rest = StageOrder.lineFiltersFirst(stages).dropFirst(StageOrder.leadingLineFilters(stages).count)
        let reader = TemplateReader(rest)
        var filters: [any ValueFilter] = []
        func add(_ filter: LabelFilter) {
            if case .and(let left, let right) = filter {
                add(left)
                add(right)
                return
            }
            var names = Set<String>()
            filter.collectNames(&names)
            if let reader, filter.isOfOneValue, let name = names.first, let made = ParsedValueFilter(reader, name, filter) {
                filters.append(made)
            } else {
                others.formUnion(names)
            }
        }
        var isFirst = true
        for stage in rest.dropFirst() {
            if isFirst, case .labelFilter(let filter) = stage {
                add(filter)
            } else {
                others.formUnion(stage.names ?? [])
                isFirst = false
            }
        }
        return filters
    }

    private init?(_ reader: TemplateReader, _ label: String, _ filter: LabelFilter) {
        // Names that others give: `__error__`, and what is renamed because a stream has the label already.
        if label.hasPrefix("__") || label.hasSuffix("_extracted") { return nil }
        var names = RowNames()
        _ = names.number(label)
        guard let made = try? LabelFilterStage(filter, names: &names) else { return nil }
        (self.reader, self.label, self.filter, self.names) = (reader, label, made, names)
    }

    func use(of template: TemplateText) -> TemplateUse? { uses.value(template) { readUse(of: template.bytes) } }

    private func readUse(of template: [UInt8]) -> TemplateUse? {
        var names = names.table
        names.wanted = [label]
        guard let field = reader.fields(of: template, names: &names)?.first(where: { names.name($0.name) == label }),
            let rules = reader.rules(template, for: [field], areLabels: false)
        else { return nil }
        var use = TemplateUse(slot: field.slot, before: field.before, behind: field.behind, rules: rules)
        if field.before.isEmpty { use.numberTest = filter.numberTest(before: field.behind) }
        return use
    }

    func verdict(_ value: UnsafeRawBufferPointer) -> ValueVerdict {
        // What the parser changes, or leaves out.
        if value.isEmpty || value.contains(UInt8(ascii: "\\")) || reader.isJSON && value.elementsEqual("null".utf8) { return .open }
        return filter.verdict(value)
    }
}

extension LabelFilter {
    /// Whether the value of one label decides.
    fileprivate var isOfOneValue: Bool {
        switch self {
        case .string, .number, .duration, .bytes: true
        case .ip, .and, .or: false
        }
    }
}
