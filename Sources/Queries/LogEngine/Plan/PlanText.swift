import LogModel
import LogQL
import LogScan

/// Prints a plan with what each step has pruned, from the result down to the scan.
struct PlanText {
    private(set) var lines: [String] = []
    private var traces: ArraySlice<PipelineTrace>

    /// - Parameter traces: one for each pipeline, in the order of execution.
    init(_ plan: QueryPlan, traces: [PipelineTrace], total: QueryStatistics) {
        self.traces = traces[...]
        switch plan.root {
        case .log(let request, let pipeline):
            let note = traces.first?.usedCache == true ? ", partly from the result cache" : ""
            let end = request.query.sortKeys != nil ? "first" : request.direction == .forward ? "oldest" : "newest"
            add("\(end) \(request.limit) entries" + note, 0)
            add(pipeline, 1)
        case .range(let metric, _), .instant(let metric, _): add(metric, 0)
        }
        let passes = PlanPass.allCases.filter(plan.passes.contains).map(\.rawValue)
        add("passes: " + (passes.isEmpty ? "none" : passes.joined(separator: ", ")), 0)
        add(
            "total: \(plural(total.blocksRead, "block")) read, \(total.blocksSkipped) skipped, \(total.compressedBytesRead) stored bytes read, "
                + "\(total.bytesRendered) bytes rendered", 0)
    }

    private mutating func add(_ text: String, _ depth: Int) { lines.append(String(repeating: "  ", count: depth) + text) }

    private mutating func add(_ plan: MetricPlan, _ depth: Int) {
        switch plan {
        case .literal(let number): add("\(number)", depth)
        case .constantVector(let number): add("vector(\(number))", depth)
        case .vector(let vector, let inner):
            let parameter = vector.parameter.map { " \($0)" } ?? ""
            add(vector.operation.rawValue + parameter + SeriesGrouping(vector.grouping).text, depth)
            add(inner, depth + 1)
        case .function(let function, let inner):
            add(function.name, depth)
            add(inner, depth + 1)
        case .binary(let binary, let left, let right):
            add("operator \(binary.op.rawValue)", depth)
            add(left, depth + 1)
            add(right, depth + 1)
        case .newErrors(let counts):
            add("new_errors", depth)
            add(.range(counts), depth + 1)
        case .range(let range):
            let aggregation = range.aggregation
            let notes = [
                aggregation.countedLabel.map { "of \($0)" },
                aggregation.unwrap.map { "unwrap \($0.label)" }, range.countsFromIndex ? "from stored counts where possible" : nil,
                range.indexedErrors == nil ? nil : "from the error index where possible",
                range.summarizedOutcomes == nil ? nil : "from the outcome summary where possible",
                traces.first?.usedCache == true ? "partly from the result cache" : nil, range.isCacheable ? nil : "not cacheable",
                traces.first.flatMap { $0.extraPasses > 0 ? "groups in \($0.extraPasses + 1) passes" : nil },
            ]
            let name = "\(aggregation.operation.rawValue) [\(DurationText.prometheus(aggregation.range))]\(range.grouping.text)"
            add(([name] + notes.compactMap(\.self)).joined(separator: ", "), depth)
            add(range.pipeline, depth + 1)
        }
    }

    private mutating func add(_ plan: PipelinePlan, _ depth: Int) {
        let trace = traces.popFirst() ?? PipelineTrace()
        add(trace.plan ?? plan, trace, depth)
    }

    private mutating func add(_ plan: PipelinePlan, _ trace: PipelineTrace, _ depth: Int) {
        let (statistics, pruned) = (trace.statistics, trace.statistics.pruned)
        add("scan \(Query.log(LogQuery(matchers: plan.matching.matchers))) in \(plural(trace.slices, "time slice"))", depth)
        let skipped = BlockSkips.Reason.allCases.filter { statistics.skips[$0] > 0 }.map { "\(statistics.skips[$0]) by \($0.rawValue)" }
        add(
            "blocks: \(statistics.blocksRead) read, \(skipped.isEmpty ? "none skipped" : "skipped " + skipped.joined(separator: ", "))",
            depth + 1)
        add("rows: \(statistics.linesProcessed), \(statistics.headLines) of them unflushed", depth + 1)
        let origins = plan.filters.flatMap(\.labels).map(\.origin).filter { $0.place == nil || $0.place == .metadata }
        let filters = [
            ("metadata filters", origins.map(\.name), pruned.byMetadata),
            ("line filters", plan.blockFilters.map(\.syntax.description), pruned.byLines),
            ("field filters", plan.filters.compactMap(\.text), pruned.byFields),
        ]
        for (kind, texts, rows) in filters where !texts.isEmpty {
            add("\(kind) \(texts.joined(separator: ", ")): \(rows) rows pruned", depth + 1)
        }
        let lines =
            plan.scanHints.projection != nil ? "only the fields in use" : plan.scanHints.columns.contains(.lines) ? "lines" : "no lines"
        let labels = plan.scanHints.metadataNames.map { "labels (\($0.sorted().joined(separator: ", ")))" } ?? "all labels"
        add("reads \(lines), \(labels): \(statistics.bytesRendered) bytes rendered", depth + 1)
        if !plan.steps.isEmpty {
            let isPerValue = plan.isPerValue || plan.scanHints.projection != nil
            add("stages, once per \(isPerValue ? "distinct value" : "row"): \(plural(trace.stages.evaluations, "evaluation"))", depth)
        }
        for (index, step) in plan.steps.enumerated() {
            let rejected = trace.stages.rejected.indices.contains(index) ? trace.stages.rejected[index] : 0
            add("\(step.syntax)" + (step.effects.filters ? ": \(rejected) rejected" : ""), depth + 1)
        }
        for (stage, pass) in plan.removed { add("\(pass.rawValue): \(stage)", depth) }
        add("output: \(statistics.linesAfterFilters) rows", depth)
        for (title, trace) in trace.helpers {
            add(title, depth)
            if let plan = trace.plan { add(plan, trace, depth + 1) }
        }
    }
}
