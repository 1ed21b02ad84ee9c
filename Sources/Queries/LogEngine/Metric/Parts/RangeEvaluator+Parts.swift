import LogModel
import LogQL
import LogScan

extension RangeEvaluator {
    /// The last section is stored anew when it has so many runs, and any when it has so many panes
    /// to spare.
    private static let joinedRunsMin = 12
    private static let closedSectionRunsMax = 2
    /// Single samples are large, so one query gets only this fraction of the cache for them.
    private static let samplesShare = 4
    /// Groups shrink at most about so much when they are encoded.
    private static let encodingRatio = 4
    /// To encode more groups would slow down a LogQL query that may never be repeated.
    private static let firstGroupsMax = 10_000

    /// Returns the groups through the result cache. Its panes can cost far more than the query's
    /// own, so this is only an attempt.
    ///
    /// - Parameter time: cuts the first and the last of consecutive windows short.
    /// - Returns: nil if the aggregation has to run without the cache.
    func cachedPanes(within time: TimeRange? = nil) async throws(QueryError) -> GroupTable? {
        let keepsSamples = compaction == .beyondExactSamples
        guard plan.isCacheable, context.mayAttempt, let cache = context.cache else { return nil }
        // `stats` says when its percentiles are approximate, and those of outcomes always may be.
        let mayApproximate =
            plan.stats != nil && plan.quantity == nil || plan.summarizedOutcomes != nil
        guard !keepsSamples || mayApproximate else { return nil }
        guard let cuts = PartGrid(plan, on: grid, within: time, isRecurring: cache.isRecurring)
        else { return nil }
        let parts = cache.parts
        let question = cache.question(for: plan, cuts)
        let groups: GroupTable?
        switch parts.note(question) {
        case .tooCostly: return nil
        case .new:
            guard let edges = cuts.firstEdges, plan.quantity == nil, compaction != .inTimeOrder
            else { return nil }
            groups = try await firstGroups(in: cuts.time, edges: edges)
            if let groups { keepIfSmall(groups, edges: edges, in: cache, for: question) }
        case .repeated:
            let bytesMax = keepsSamples ? parts.bytesMax / Self.samplesShare : parts.bytesMax
            groups = try await context.attempt(bytesMax: parts.workingBytesMax) {
                () async throws(QueryError) -> GroupTable? in
                var kept = cache.panes(question, in: cuts.time)
                let outcome = await mergedGroups(&kept, cuts, bytesMax: bytesMax) {
                    parts.keep(.panes($0), for: question)
                }
                return try outcome.get()
            }
        }
        if groups == nil { parts.giveUp(question) }
        return groups
    }

    /// Runs the query's own scan, with a pane between each two edges. Nil if memory is short.
    @inline(never)
    private func firstGroups(
        in time: TimeRange, edges: [Timestamp]
    ) async throws(QueryError) -> GroupTable? {
        let reader = grid.isInstant ? window(dividedAt: edges) : self
        return try await context.attempt(bytesMax: context.groupBytesMax, isTimed: false) {
            () async throws(QueryError) -> GroupTable? in try await reader.partial(of: time).groups
        }
    }

    private func keepIfSmall(
        _ groups: GroupTable, edges: [Timestamp], in cache: CacheView,
        for question: KeptParts.Question
    ) {
        let bytesMax = cache.parts.smallBytesMax
        guard context.statistics.linesProcessed >= cache.parts.rowsMin else { return }
        guard context.statistics.warnings.isEmpty else { return }
        guard groups.count <= Self.firstGroupsMax || plan.stats != nil else { return }
        guard groups.byteCount / Self.encodingRatio <= bytesMax else { return }
        guard let run = KeptPanes.Run(groups, edges: edges, bytesMax: bytesMax) else { return }
        var kept = KeptPanes(runs: [run], version: cache.history.version)
        kept.update(to: cache.history, for: TimeRange(start: edges[0], end: edges[edges.count - 1]))
        cache.parts.keep(.panes(kept), for: question)
    }

    @inline(never)
    private func partial(of time: TimeRange) async throws(QueryError) -> RangePartial {
        var all = RangePartial(table)
        try await gather(time, into: &all)
        return all
    }

    /// Completes the panes, and merges them. The groups are nil if they are too large for the cache.
    ///
    /// Swift 6.3 crashes when it optimizes these steps inside the caller's throwing closure.
    @inline(never)
    private func mergedGroups(
        _ kept: inout KeptPanes, _ cuts: PartGrid, bytesMax: Int, keep: (KeptPanes) -> Void
    ) async -> Result<GroupTable?, QueryError> {
        var pieces = kept.pieces(in: cuts.time)
        if !pieces.isEmpty { context.trace { $0.usedCache = true } }
        do throws(QueryError) {
            guard try await fill(&kept, &pieces, cuts, bytesMax: bytesMax) else {
                return .success(nil)
            }
        } catch {
            if context.budget.failure == .timedOut { keep(kept) }
            return .failure(error)
        }
        keep(kept)
        return merged(pieces, of: kept)
    }

    @inline(never)
    private func merged(
        _ pieces: [KeptPanes.Piece], of kept: KeptPanes
    ) -> Result<GroupTable?, QueryError> {
        Result { () throws(QueryError) -> GroupTable? in
            var all = RangePartial(table)
            try kept.merge(pieces[...], into: &all, context) {
                panes.pane(at: $0 + aggregation.offset).number
            }
            return all.groups
        }
    }

    /// Reads the time between the pieces. If the query's time runs out, the panes that are complete
    /// stay, and the next query reads fewer at once.
    ///
    /// - Returns: false if they are too large for the cache.
    private func fill(
        _ kept: inout KeptPanes, _ pieces: inout [KeptPanes.Piece], _ cuts: PartGrid, bytesMax: Int
    ) async throws(QueryError) -> Bool {
        if kept.panesPerRead != nil { context.leaveThreadsToOthers() }
        let wanted = cuts.edges
        var reads = cuts.time.gaps(between: pieces.map(\.time))
        if cuts.isLong, case let sections = cuts.sections {
            reads = reads.flatMap { sections.cutting($0).spans }
        }
        let panesMax = kept.panesPerRead ?? StepGrid.pointsMax
        reads = reads.flatMap { gap in
            let edges = wanted.cutting(gap)
            return stride(from: 0, to: edges.count, by: panesMax).map { edges[$0] }.cutting(gap)
                .spans
        }
        for (number, time) in reads.enumerated() {
            let edges = wanted.cutting(time)
            do throws(QueryError) {
                let all = try await reader(of: edges).partial(of: time)
                guard try add(all, edges: edges, to: &kept, bytesMax: bytesMax - kept.byteCount)
                else { return false }
                pieces += kept.pieces(ofRun: kept.runs.count - 1)
            } catch {
                let count = edges.count - 1
                // The seconds at the window's start are read each time, and are no progress.
                let isStuck = reads[..<number].allSatisfy { $0.nanoseconds < time.nanoseconds / 4 }
                kept.panesPerRead = isStuck ? max(1, count / 4) : kept.panesPerRead ?? count
                let left = reads[number...].reduce(0) { $0 + Double($1.end - $1.start) }
                if number > 0 || count > 1 { context.noteProgress(1 - left / Double(cuts.length)) }
                throw error
            }
        }
        kept.panesPerRead = nil
        pieces.sort { $0.time.start < $1.time.start }
        pieces = try joinRuns(of: pieces, in: &kept, cuts, wanted, bytesMax: bytesMax)
        return true
    }

    /// Each query adds a run, whose labels take more memory than its states, and a short pane.
    ///
    /// - Returns: the pieces that take the place of these consecutive ones.
    private func joinRuns(
        of pieces: [KeptPanes.Piece], in kept: inout KeptPanes, _ cuts: PartGrid,
        _ wanted: [Timestamp], bytesMax: Int
    ) throws(QueryError) -> [KeptPanes.Piece] {
        var result: [KeptPanes.Piece] = []
        var rest = pieces[...]
        for end in cuts.sections.dropFirst() {
            let section = rest.prefix { $0.time.start < end }
            rest.removeFirst(section.count)
            guard let first = section.first, let last = section.last else { continue }
            let inner = section.dropLast().map(\.time).filter {
                $0.end < cuts.joinsAfter || wanted.span(at: $0.start) != wanted.span(at: $0.end)
            }
            let edges = [first.time.start] + inner.map(\.end) + [last.time.end]
            let runsMax = rest.isEmpty ? Self.joinedRunsMin - 1 : Self.closedSectionRunsMax
            let hasSparePanes = section.count - edges.count >= Self.joinedRunsMin
            result += section
            guard hasSparePanes || Set(section.map(\.run)).count > runsMax else { continue }
            var all = RangePartial(reader(of: edges).table)
            try kept.merge(section, into: &all, context, target: edges.span(at:))
            guard try add(all, edges: edges, to: &kept, bytesMax: bytesMax) else { continue }
            for piece in section { kept.invalidate(piece) }
            result.removeLast(section.count)
            result += kept.pieces(ofRun: kept.runs.count - 1)
        }
        return result
    }

    /// Takes over the memory of the groups. Returns false if they are too large.
    private func add(
        _ all: RangePartial, edges: [Timestamp], to kept: inout KeptPanes, bytesMax: Int
    ) throws(QueryError) -> Bool {
        let run = KeptPanes.Run(all.groups, edges: edges, bytesMax: bytesMax)
        try context.reserve((run?.groups.count ?? 0) - all.reserved)
        if let run { kept.runs.append(run) }
        return run != nil
    }

    /// Returns an evaluator with a pane between each two edges.
    private func reader(of edges: [Timestamp]) -> RangeEvaluator {
        let width = edges[1] - edges[0]
        guard edges.spans.allSatisfy({ $0.end - $0.start == width }) else {
            return window(dividedAt: edges)
        }
        var panePlan = plan
        panePlan.aggregation.range = width
        let start = edges[1] - 1 + aggregation.offset
        let steps = StepGrid(start: start, step: width, count: edges.count - 1)
        return RangeEvaluator(plan: panePlan, grid: steps, context: context)
    }

    private func window(dividedAt edges: [Timestamp]) -> RangeEvaluator {
        let ends = edges.map { $0 - 1 + aggregation.offset }
        var windowPlan = plan
        windowPlan.aggregation.range = ends[ends.count - 1] - ends[0]
        let grid = StepGrid(at: ends[ends.count - 1], cuts: Array(ends.dropFirst().dropLast()))
        return RangeEvaluator(plan: windowPlan, grid: grid, context: context)
    }
}

extension CacheView {
    func panes(_ question: KeptParts.Question, in time: TimeRange) -> KeptPanes {
        var kept = KeptPanes(version: history.version)
        if case .panes(let held)? = value(question) { kept = held }
        kept.update(to: history, for: time)
        return kept
    }

    /// Identifies what is gathered, whatever its spelling in the query. Single windows share their
    /// panes if both are short, or about equally long.
    func question(for plan: RangePlan, _ cuts: PartGrid) -> KeptParts.Question {
        var same = plan.aggregation
        same.range = .nanosecondsPerSecond
        same.log = LogQuery(matchers: [])
        // Whatever is made of rows in the end, they are counted the same way.
        if same.countsRows { same.operation = same.countsBytes ? .bytesOverTime : .countOverTime }
        let flags = [plan.showsUnwrapped, plan.rejectsErrors, plan.aggregation.isAbsence]
        let texts = [
            plan.pipeline.cacheKey, "\(MetricQuery.range(same))", plan.grouping.text,
            KeptParts.Question.text(of: flags),
        ]
        var question = KeptParts.Question(kind: .panes, history, text: texts.joined(separator: " "))
        question.width = cuts.steps?.width ?? 0
        question.phase = cuts.steps?.phase ?? 0
        if cuts.isLong { question.phase = Int64(cuts.length.leadingZeroBitCount) }
        question.text += plan.stats?.encoded ?? []
        question.isRecurring = isRecurring
        return question
    }
}
