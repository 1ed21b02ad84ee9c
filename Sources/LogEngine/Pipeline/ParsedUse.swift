import LogQL
import LogStorage

/// What a metric query does with the labels of its parser, where nothing else looks at the lines.
struct ParsedUse {
    private let parser: Stage
    /// The only names that the query reads.
    let needed: Set<String>
    /// Names whose values tell rows apart; others are only filtered by these filters, or measured.
    private let telling: Set<String>
    private let filters: [String: [any ValueFilter]]
    private let unwrap: Unwrap?

    /// - Parameter shown: names that the query shows, or reads behind the stages.
    /// - Returns: nil where something else than the first stage looks at the lines.
    init?(_ stages: [Stage], needed: Set<String>, shown: Set<String>, unwrap: Unwrap?) {
        let leading = StageOrder.leadingLineFilters(stages)
        // Storage decides them all, or whoever does wants the line.
        let conditions = LineConditions.make(stages)
        guard conditions.count == leading.count, conditions.allSatisfy(\.isExact) else { return nil }
        let rest = StageOrder.lineFiltersFirst(stages).dropFirst(leading.count)
        guard let parser = rest.first, !rest.dropFirst().contains(where: \.readsEntry) else { return nil }
        var telling = shown
        filters = ParsedValueFilter.make(stages, &telling).reduce(into: [:]) { $0[$1.label, default: []].append($1) }
        // `app_extracted` is made of the name found in the line.
        for name in telling where name.hasSuffix("_extracted") { telling.insert(String(name.dropLast("_extracted".count))) }
        (self.parser, self.needed, self.telling, self.unwrap) = (parser, needed, telling, unwrap)
    }

    /// Nil: what the parser makes of lines cannot be told from their templates.
    var projection: (any LineProjection)? {
        if case .regexp(let pattern) = parser { return RegexpProjection(pattern, self) }
        return TemplateReader([parser]).map { ParsedProjection($0, self) }
    }

    /// A slot whose value, between these texts, is that of one label.
    func slot(_ number: Int, of name: String, before: [UInt8], behind: [UInt8]) -> ProjectedTemplate.Slot {
        var slot = ProjectedTemplate.Slot(number, isTelling: telling.contains(name), filters: filters[name]?.count ?? 0)
        if let unwrap, unwrap.label == name {
            slot.worth = before.isEmpty ? UnwrapStage.worth(unwrap.conversion, before: behind) : nil
            if slot.worth == nil { slot.isTelling = true }
        } else if unwrap?.label == name + "_extracted" {
            slot.isTelling = true
        } else if !slot.isTelling, let filters = filters[name] {
            // Comparisons mostly are open to one side.
            slot.standIn = ["0", "999999"].map { Array($0.utf8) }.first { value in
                (before + value + behind).withUnsafeBytes { text in filters.allSatisfy { $0.verdict(text) == .passes } }
            }
        }
        return slot
    }
}
