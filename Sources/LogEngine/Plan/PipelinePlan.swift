import LogModel
import LogQL
import LogScan

/// How the rows of one selector are read and what runs over them.
package struct PipelinePlan: Sendable {
    struct Step: Sendable {
        let syntax: Stage
        /// The stages after it as the query has them, which a parser's behavior depends on.
        let following: ArraySlice<Stage>
        let stage: any PipelineStage
        let effects: StageEffects
    }

    /// What the consumer reads of a row that has passed.
    package struct Demand: Sendable {
        var labels = NameSet.all
        var readsLine = true
        /// Whether the consumer is a range aggregation, which reads no other metadata than `labels`, and of a line only its length.
        var isAggregation = false
        /// The label whose numeric value is aggregated. It is in `labels` only if it is also read in another way.
        var unwrap: Unwrap?
        /// It is that label's ``ValueHash`` that is aggregated.
        var hashesUnwrapped = false
        /// See ``StageEffects/parserHints``.
        var parserHints = NameSet.all
        /// The consumer stops after so many rows.
        var limit: Int?
        /// Whether the error of a `line_format` counts although its line is not read, as in a log query.
        var keepsUnreadFormats = false
        /// Whether the consumer reads the rank of a row. Otherwise `sort` does nothing.
        var readsRank = false
        /// Whether storage may run the stages first, to write only the lines that pass.
        var testsInStorage = false
        /// Whether the consumer makes an ``EntryID``, which needs all metadata.
        var identifiesEntries = false
    }

    let query: LogQuery
    /// Nil until the earlier scans that `distinct` and `in` need have run.
    let inputs: StageInputs?
    /// The first stage that lacks its input. Such a plan can be estimated, but not run.
    private(set) var pending: Stage?
    package let matching: LabelMatching
    let demand: Demand
    let passes: Set<PlanPass>
    /// Line filters that run on whole blocks, before the steps.
    var blockFilters: [Step] = []
    var steps: [Step] = []
    /// The conjuncts of the predicate for storage; each is also checked by a block filter or a step. Projections know them by position.
    var filters: [PushedFilter] = []
    package var scanHints = ScanHints.none
    /// Numbers the labels that the steps name, and tells parsers which ones to extract.
    package var names = RowNames()
    /// Whether rows with the same labels and metadata need only one evaluation.
    var isPerValue = false
    private(set) var isDeterministic = true
    /// What the passes have removed, for `explain`.
    var removed: [(stage: Stage, pass: PlanPass)] = []

    /// - Throws: `.badRequest` for a selector or stage that does not compile.
    package init(_ query: LogQuery, for demand: Demand = .rows(), passes: Set<PlanPass>) throws(QueryError) {
        try self.init(query, for: demand, passes: passes, inputs: nil)
    }

    init(_ query: LogQuery, for demand: Demand = .rows(), passes: Set<PlanPass>, inputs: StageInputs?) throws(QueryError) {
        do throws(RegexError) { matching = try LabelMatching(query.matchers) } catch {
            throw QueryError(.badRequest, "parse error : \(error)")
        }
        (self.query, self.demand, self.passes, self.inputs) = (query, demand, passes, inputs)
        var sets = (inputs?.sets ?? [])[...]
        for (index, syntax) in query.stages.enumerated() {
            try Budget.current?.checkQuery()
            let following = query.stages[(index + 1)...]
            if let subquery = syntax.subquery, let set = sets.popFirst() {
                let stage = ValueSetStage(subquery.name, in: set, names: &names)
                steps.append(Step(syntax: syntax, following: following, stage: stage, effects: stage.effects))
            } else if syntax.subquery != nil || syntax.isDistinct && inputs == nil {
                pending = pending ?? syntax
            } else if !syntax.isDistinct && (demand.readsRank || !syntax.isSort) {
                steps.append(try Self.compile(syntax, before: following, &names))
            }
        }
        // Loki's order, its removal of an unread `line_format` and its hints show in results, so they do not depend on the passes.
        let movable = steps.prefix { !$0.effects.holdsLineFilters }
        steps = movable.filter(\.isLineFilter) + movable.filter { !$0.isLineFilter } + steps[movable.endIndex...]
        if !demand.readsLine && !demand.keepsUnreadFormats {
            while let last = steps.lastIndex(where: { $0.effects.readsLine || $0.effects.writesLine }),
                case .lineFormat = steps[last].syntax
            {
                removed.append((steps.remove(at: last).syntax, .removeUnread))
            }
        }
        let hints = steps.reduce(demand.parserHints) { $0.union($1.effects.parserHints) }
        names.table.needed = hints.contains(RowNames.errorDetails) ? nil : hints.withSources.members
        for pass in PlanPass.allCases where passes.contains(pass) { apply(pass) }
        isDeterministic = steps.allSatisfy(\.effects.isDeterministic)
        if demand.identifiesEntries { scanHints.metadataNames = nil }
        if let chosen = inputs?.chosen {
            scanHints = .wholeRows(at: passes.contains(.pushProjection) ? chosen.times : nil)
        } else if demand.testsInStorage, let filter = try StageTester.filter(besides: self) {
            filters.append(filter)
        }
    }

    /// The same plan once the inputs of its stages are known.
    func given(_ inputs: StageInputs) throws(QueryError) -> PipelinePlan {
        try PipelinePlan(query, for: demand, passes: passes, inputs: inputs)
    }

    fileprivate static func compile(_ syntax: Stage, before following: ArraySlice<Stage>, _ names: inout RowNames) throws(QueryError)
        -> Step
    {
        let stage = try syntax.compile(before: following, names: &names)
        return Step(syntax: syntax, following: following, stage: stage, effects: stage.effects)
    }

    /// The same plan with stages of its own, for another thread: threads that share a regular expression contend for its lock.
    package func recompiled() throws(QueryError) -> PipelinePlan {
        var copy = self
        for path in [\PipelinePlan.blockFilters, \.steps] {
            copy[keyPath: path] = try self[keyPath: path].map { (step) throws(QueryError) in try step.recompiled(&copy.names) }
        }
        return copy
    }

    /// Whether every stored row reaches the consumer.
    var keepsAllRows: Bool { blockFilters.isEmpty && !steps.contains(where: \.effects.filters) && !dependsOnRange }

    /// Whether `distinct` or `in` makes a row's fate depend on the time range, so that no part of an earlier result can be reused.
    var dependsOnRange: Bool { pending != nil || inputs != nil }

    /// Whether a subquery has found nothing, so that no row can pass.
    var passesNoRow: Bool { passes.contains(.pushFieldFilters) && inputs?.sets.contains { $0.values.count == 0 } == true }

    /// Whether storage writes whole lines for it.
    var readsWholeLines: Bool { scanHints.columns.contains(.lines) && scanHints.projection == nil }

    func request(_ time: TimeRange, order: ScanRequest.Order = .oldestFirst) -> ScanRequest {
        var request = ScanRequest(matching: matching, time: time, order: order)
        request.predicate = .all(filters.map(\.predicate))
        request.isPlain = passes.isEmpty
        return request
    }

    /// Identifies the rows that come out, whatever their spelling in the query.
    var cacheKey: String {
        var parts = [Query.log(LogQuery(matchers: matching.matchers)).description]
        for step in blockFilters + steps {
            parts.append(step.syntax.description)
            guard step.effects.filters && step.syntax.parserName != nil else { continue }
            parts += ["("] + step.following.map(\.description) + [")"]
        }
        return (parts + ["needs"] + (names.table.needed?.sorted() ?? ["*"])).joined(separator: " ")
    }
}

extension PipelinePlan.Demand {
    /// The demand of a consumer that, like a log query, sees the errors of every stage.
    package static func rows(labels: NameSet = .all, readsLine: Bool = true) -> Self {
        Self(labels: labels, readsLine: readsLine, keepsUnreadFormats: !readsLine)
    }
}

extension PipelinePlan.Step {
    func recompiled(_ names: inout RowNames) throws(QueryError) -> Self {
        stage is ValueSetStage ? self : try PipelinePlan.compile(syntax, before: following, &names)
    }

    var isLineFilter: Bool { if case .lineFilter = syntax { true } else { false } }

    /// Whether it is a `line_format` that cannot fail and reads only labels.
    var formatsLabels: Bool { effects.writesLine && !effects.readsLine && effects.changes == [] }

    /// The conditions of a label filter that must all hold; none for another stage.
    var conjuncts: [LabelFilter] { if case .labelFilter(let filter) = syntax { filter.conjuncts } else { [] } }
}
