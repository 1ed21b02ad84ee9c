import LogQL
import LogScan

/// What a metric query does with the labels of its parsers, where nothing else looks at the lines.
struct ParsedUse {
    /// The only names that the query reads.
    let needed: Set<String>
    /// Names whose values tell rows apart; the others are only filtered by `filters`, or measured.
    let telling: NameSet
    let filters: [ParsedValueFilter]
    let unwrap: Unwrap?

    /// Nil: what the steps make of lines cannot be told from their templates.
    func projection(of steps: [PipelinePlan.Step]) -> (any LineProjection)? {
        guard let last = steps.lastIndex(where: \.effects.readsLine) else { return nil }
        if case .regexp(let pattern) = steps[last].syntax,
            !steps[..<last].contains(where: { $0.effects.readsLine || $0.effects.writesLine })
        {
            return RegexpProjection(pattern, self)
        }
        return ParserChain(steps[...last], replacing: needed).map { ParsedProjection($0, self) }
    }

    /// A slot whose value, between these texts, is that of one label.
    func slot(_ number: Int, of name: String, before: [UInt8], behind: [UInt8]) -> ProjectedTemplate.Slot {
        let filters = filters.filter { $0.label == name }
        var slot = ProjectedTemplate.Slot(number, isTelling: telling.contains(name), filters: filters.count)
        if let unwrap, unwrap.label == name {
            slot.worth = before.isEmpty ? UnwrapStage.worth(unwrap.conversion, before: behind) : nil
            if slot.worth == nil { slot.isTelling = true }
        } else if unwrap?.label.hasPrefix(name + "_extracted") == true {
            slot.isTelling = true
        } else if !slot.isTelling, !filters.isEmpty {
            // Most comparisons are open to one side.
            slot.standIn = ["0", "999999"].map { Array($0.utf8) }.first { value in
                (before + value + behind).withUnsafeBytes { text in filters.allSatisfy { $0.verdict(text) == .passes } }
            }
        }
        return slot
    }
}
