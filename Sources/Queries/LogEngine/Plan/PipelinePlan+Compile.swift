import LogModel
import LogQL
import LogScan

extension PipelinePlan {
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
        let stages = query.stages
        for (index, syntax) in stages.enumerated() {
            try Budget.current?.checkQuery()
            let following = stages[(index + 1)...]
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
        if passes.contains(.pushLineFilters) { scanHints.errors = WantedErrors(self) }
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
}

extension PipelinePlan.Step {
    func recompiled(_ names: inout RowNames) throws(QueryError) -> Self {
        stage is ValueSetStage ? self : try PipelinePlan.compile(syntax, before: following, &names)
    }
}
