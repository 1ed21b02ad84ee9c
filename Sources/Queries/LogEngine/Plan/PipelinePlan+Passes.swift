import LogQL
import LogScan

extension PipelinePlan {
    mutating func apply(_ pass: PlanPass) {
        if pass == .pushFieldFilters { pushSearches() }
        switch pass {
        case .removeNoOps: removeNoOps()
        case .removeUnread: removeUnread()
        case .reorderFilters: reorderFilters()
        case .pushLineFilters: pushLineFilters()
        case .pushMetadataFilters: if !passes.contains(.pushFieldFilters) { pushLabelFilters(tracesFields: false) }
        case .pushFieldFilters: pushLabelFilters(tracesFields: true)
        case .pushProjection: pushProjection()
        case .evaluatePerValue: evaluatePerValue()
        case .pushLimit: scanHints.rowsMax = keepsAllRows ? demand.limit : nil
        // See RangePlan.
        case .pushAggregation, .countFromIndex, .cacheResults, .pushGrouping: break
        }
    }

    /// What is still read at some point of the pipeline.
    private struct Live {
        var labels: NameSet
        var line: Bool

        func before(_ step: Step) -> Live {
            Live(labels: step.stage.needs(for: labels).withSources, line: line || step.effects.readsLine)
        }

        func observes(_ effects: StageEffects) -> Bool {
            effects.filters || effects.writesLine && line || labels.overlaps(effects.changes)
                || labels.subtracting(.error).overlaps(effects.adds)
        }
    }

    private var liveAtEnd: Live {
        Live(labels: demand.labels.union(NameSet(demand.measured.map(\.label))).withSources, line: demand.readsLine)
    }

    /// Before each step, and at the end.
    private var liveness: [Live] { steps.reversed().reduce(into: [liveAtEnd]) { $0.append($0[$0.count - 1].before($1)) }.reversed() }

    /// The labels that have to come from metadata or parsers; nil: all.
    var usedLabels: Set<String>? { parsedLabels.union(liveness[0].labels).subtracting(.error).withSources.members }

    /// Those that have to come from parsers.
    private var parsedLabels: NameSet {
        var live = liveAtEnd
        var parsed: NameSet = []
        for (index, step) in steps.enumerated().reversed() {
            if step.effects.adds != [] { parsed = parsed.union(live.labels).union(step.effects.reads) }
            // A format that replaces metadata with a parsed label changes what a search finds.
            if step.stage is TextSearchStage && steps[..<index].allSatisfy({ $0.effects.changes.subtracting(.error) == [] }) {
                live.labels = live.labels.union(step.parsedReads).withSources
            } else {
                live = live.before(step)
            }
        }
        return parsed.subtracting(.error).withSources
    }

    private mutating func removeNoOps() {
        let nothing = Live(labels: .all, line: true)
        removed += steps.filter { !nothing.observes($0.effects) }.map { ($0.syntax, .removeNoOps) }
        steps.removeAll { !nothing.observes($0.effects) }
    }

    private mutating func removeUnread() {
        var (live, kept) = (liveAtEnd, [Step]())
        for step in steps.reversed() {
            if live.observes(step.effects) {
                kept.append(step)
                live = live.before(step)
            } else {
                removed.append((step.syntax, .removeUnread))
            }
        }
        steps = kept.reversed()
    }

    private mutating func reorderFilters() {
        for index in steps.indices where !steps[index].conjuncts.isEmpty && steps[index].effects.changes == [] {
            let reads = steps[index].effects.reads.withSources
            var place = index
            while place > 0, case let before = steps[place - 1].effects, !before.filters, !reads.overlaps(before.adds.union(before.changes))
            {
                steps.swapAt(place - 1, place)
                place -= 1
            }
        }
    }

    private mutating func pushProjection() {
        let live = liveness
        if !live[0].line { scanHints.columns.remove(.lines) }
        guard let used = usedLabels else { return }
        scanHints.metadataNames = used
        if demand.isAggregation { scanHints.filteredMetadataNames = filteredMetadataNames(besides: liveAtEnd.labels) }
        let reportsErrors = steps.indices.contains { steps[$0].effects.adds != [] && live[$0 + 1].labels.overlaps(.error) }
        // Where a parser stops decides whether it sees an error.
        names.table.wanted = reportsErrors ? used.union(names.table.needed ?? []) : used
        if !reportsErrors { names.table.sufficient = used }
    }

    /// Leaves out the line filters after a `line_format` that cannot fail and reads only labels: they never see the stored line.
    private var stepsWithoutFormattedFilters: [Step] {
        let format = steps.firstIndex(where: \.formatsLabels)
        guard let format else { return steps }
        return Array(steps[...format]) + steps[(format + 1)...].filter { !$0.isLineFilter }
    }

    private mutating func evaluatePerValue() {
        let effects = steps.map(\.effects)
        guard effects.allSatisfy({ $0.isDeterministic && !$0.readsTime }), !(demand.readsLine && effects.contains(where: \.writesLine))
        else {
            return
        }
        isPerValue = !stepsWithoutFormattedFilters.contains(where: \.effects.readsLine)
        let readsOnlyLengths = demand.readsLine && demand.isAggregation && blockFilters.isEmpty
        scanHints.readsLineLengths = readsOnlyLengths && !effects.contains(where: \.readsLine)
        let used = steps.contains { $0.stage is TextSearchStage && $0.effects.readsLine } ? parsedLabels.members : usedLabels
        // `errors` reads a line's outcome, for which no shortened line can stand.
        if steps.contains(where: \.syntax.testsErrors) { return }
        guard !isPerValue, !demand.readsLine || demand.isAggregation, tracedSteps.count == steps.count, let used else { return }
        project(used)
    }

    /// Lets storage shorten lines to the labels in use, and return keys and samples beside them.
    private mutating func project(_ used: Set<String>) {
        func isChanged(_ name: String) -> Bool { steps.contains { $0.effects.changes.contains(name) } }
        let measured = demand.measured.map(\.label)
        let demanded = demand.labels.union(NameSet(measured))
        var columns = LabelColumns()
        var operands: [String] = []
        var formatStep: Int?
        for (label, measure) in demand.measured where !isChanged(label) && label.isStoredName {
            columns.measures.append(measure)
            operands.append(label)
        }
        if operands.isEmpty, let unwrap = demand.unwrap,
            let formatted = FormattedMeasure(steps, unwrap, demanded: demand.labels, names: names)
        {
            columns.measures = [formatted]
            operands = formatted.sources
            formatStep = formatted.step
        }
        // A label distinguishes rows unless storage has checked all that is asked of it.
        let passed = demand.keys.filter { name in name.isStoredName && !isChanged(name) && steps.contains { $0.effects.adds.contains(name) }
        }
        var distinguishing = demand.labels.subtracting(NameSet(passed)).union(NameSet(measured.filter { !operands.contains($0) }))
        for (index, step) in steps.enumerated() where index != formatStep {
            let unchecked = undecidedConjuncts(of: index)
            distinguishing = distinguishing.union(step.conjuncts.isEmpty ? step.parsedReads : NameSet(unchecked.flatMap(\.names)))
        }
        distinguishing = distinguishing.withSources
        let keys = passed.filter { !distinguishing.contains($0) }
        let use = ParsedUse(
            needed: used, distinguishing: distinguishing, filters: filters, keys: keys, operands: operands, demanded: demanded)
        let (projection, sources) = use.projection(of: steps)
        guard let projection else { return }
        columns.keys = keys.map { LabelOrigin($0, .traced(lineSources: sources)) }
        columns.operands = operands.map { LabelOrigin($0, .traced(lineSources: sources)) }
        columns.reservesEquals = steps.contains { ["logfmt", "autoparse"].contains($0.syntax.parserName) }
        scanHints.projection = projection
        scanHints.sharesPassingLines = sharesPassingLines
        scanHints.readsLineLengths = demand.readsLine
        scanHints.labelColumns = columns
    }
}
