import LogQL
import LogScan

/// What a metric query does with the labels of its parsers, where nothing else looks at the lines.
struct ParsedUse {
    /// The only names that the query reads.
    let needed: Set<String>
    /// Names whose values need lines of their own. The others are only tested by `filters`, or are among `keys` and `operands`.
    let distinguishing: NameSet
    /// The conjuncts of the predicate.
    let filters: [PushedFilter]
    /// See ``LabelColumns``.
    let keys: [String]
    let operands: [String]
    /// The labels that are read of a row that has passed.
    let demanded: NameSet

    /// - Returns: no projection if what the steps make of lines cannot be told from their templates.
    func projection(of steps: [PipelinePlan.Step]) -> (projection: (any LineProjection)?, lineSources: [String]) {
        guard let last = steps.lastIndex(where: \.effects.readsLine) else { return (nil, []) }
        func standIns(through end: Int) -> StandInProjection? {
            let readLater = steps[(end + 1)...].reduce(demanded) { $0.union($1.effects.reads) }
            return StandInProjection(steps[...end], self, readLater: readLater)
        }
        // Stages on a line that is made of labels need only those labels. Where a label has many slots, looking into it is better.
        let isFollowed = LineRewrites(steps[...last]) != nil
        let format = (0..<last).first { format in
            steps[format].formatsLabels && (!isFollowed || steps[format...].allSatisfy { !$0.effects.readsLine || $0.isLineFilter })
        }
        let lastParser = format.map { steps[..<$0].lastIndex(where: \.effects.readsLine) } ?? last
        let standIns = [standIns(through: last), lastParser.flatMap { $0 < last ? standIns(through: $0) : nil }]
        let fields = lastParser.flatMap { ParsedProjection(steps[...$0], self) }
        return (FirstProjection([fields] + standIns), standIns.compactMap { $0?.lineSource })
    }

    /// The consecutive slots that make the value of one label.
    ///
    /// - Parameter value: with a zero byte for each of them.
    func slots(from first: Int, of name: String, value: some Collection<UInt8>) -> [ProjectedTemplate.Slot] {
        let texts = value.split(separator: 0, omittingEmptySubsequences: false).map { Array($0) }
        let count = texts.count - 1
        let conjuncts = filters.indices.filter { filters[$0].decides?.filter.names.contains(name) == true }
        let operand = operands.firstIndex(of: name)
        let isDistinguishing = distinguishing.contains(name) || count > 1 && (operand != nil || !conjuncts.isEmpty)
        return (0..<count).map { index in
            var slot = ProjectedTemplate.Slot(first + index, isDistinguishing: isDistinguishing, conjuncts: conjuncts)
            slot.before = index == 0 ? texts[0] : []
            slot.behind = texts[index + 1]
            slot.key = keys.firstIndex(of: name).map { ($0, count) }
            slot.operand = count == 1 ? operand : nil
            if !isDistinguishing && !conjuncts.isEmpty && slot.key == nil && operand == nil { slot.standIn = standIn(for: slot, of: name) }
            return slot
        }
    }

    func slot(of field: TemplateReader.Field) -> ProjectedTemplate.Slot {
        slots(from: field.slot, of: field.label, value: field.before + [0] + field.behind)[0]
    }

    private func standIn(for slot: ProjectedTemplate.Slot, of name: String) -> [UInt8]? {
        let tests = slot.conjuncts.flatMap { filters[$0].labels }.filter { $0.origin.name == name }
        // Most comparisons are open to one side.
        return ["0", "999999"].map { Array($0.utf8) }.first { value in
            (slot.before + value + slot.behind).withUnsafeBytes { text in tests.allSatisfy { $0.verdict(ofField: text) == .passes } }
        }
    }
}
