import LogModel
import LogQL
import LogScan
import Synchronization

/// Lets storage run stages on projected lines, so that it renders whole lines only for the rows that pass.
///
///     |~ "took=[0-9]{4}"                                runs once for each distinct value of the slots that can match
///     | json | line_format "{{.msg}}" |= "timeout"      runs once for each distinct {"msg":"…"}
final class StageTester: LineTester {
    private struct Compiled {
        var steps: [PipelinePlan.Step]
        var names: RowNames
    }

    let projection: (any LineProjection)?
    let shortcut: (factors: LineFactors, passes: Bool)?
    private let original: Compiled
    /// Threads that share a regular expression contend for its lock, so each borrows stages of its own.
    private let idle: Mutex<[Compiled]>

    /// The bytes of lines between two checks of the budget.
    private static let bytesPerCheck = 16 << 10

    private init(
        _ steps: [PipelinePlan.Step], _ names: RowNames, projection: (any LineProjection)?, shortcut: (LineFactors, Bool)? = nil
    ) {
        self.shortcut = shortcut
        self.projection = projection
        original = Compiled(steps: steps, names: names)
        idle = Mutex([original])
    }

    /// Nil unless the step is a line filter that its condition does not decide.
    convenience init?(lineFilter step: PipelinePlan.Step) {
        guard case .lineFilter(let syntax) = step.syntax, (step.stage as? LineFilterStage)?.isExact == false else { return nil }
        let shortcut = LineConditions.sufficientFactors(syntax).map { ($0, !syntax.operation.isNegative) }
        self.init([step], RowNames(), projection: StandInProjection(syntax), shortcut: shortcut)
    }

    /// Nil unless the plan has a filter that its predicate does not decide, and that reads only a part of the line.
    static func filter(besides plan: PipelinePlan) throws(QueryError) -> PushedFilter? {
        let hasOtherFilter = plan.steps.indices.contains { step in
            plan.steps[step].isLineFilter || plan.undecidedConjuncts(of: step).contains { $0.names != [RowNames.error] }
        }
        guard hasOtherFilter, plan.passes.isSuperset(of: [.pushLineFilters, .pushFieldFilters, .evaluatePerValue]) else { return nil }
        var demand = PipelinePlan.Demand(labels: [], readsLine: false)
        demand.keepsUnreadFormats = true
        let probe = try PipelinePlan(plan.query, for: demand, passes: plan.passes.subtracting([.pushFieldFilters]), inputs: plan.inputs)
        guard let projection = probe.scanHints.projection, let labels = probe.usedLabels else { return nil }
        let tester = StageTester(probe.steps, probe.names, projection: projection)
        return PushedFilter(.leaf(.stages(tester, parsedLabels: Array(labels))))
    }

    func passing(_ rows: [UInt32], of batch: LogBatch) -> [UInt32] {
        let compiled = idle.withLock { $0.popLast() } ?? (try? recompiled()) ?? original
        defer { idle.withLock { $0.append(compiled) } }
        var stages = RowStages(compiled.steps.map(\.stage), Budget.current)
        var names = compiled.names
        var work = 0
        return batch.lines.withUnsafeBytes { lines in
            rows.filter { row in
                let line = UnsafeRawBufferPointer(rebasing: lines[batch.lineRange(Int(row))])
                work += line.count + 16
                if work > Self.bytesPerCheck {
                    // The scan checks the budget before it returns the rows.
                    if Budget.isExhausted { return true }
                    work = 0
                }
                stages.row.labels.reset(RowLabels.Base())
                stages.row.line.reset(line)
                // The pipeline meets any error again when it runs on the row.
                return (try? stages.run(&names)) ?? true
            }
        }
    }

    private func recompiled() throws(QueryError) -> Compiled {
        var names = original.names
        let steps = try original.steps.map { (step) throws(QueryError) in try step.recompiled(&names) }
        return Compiled(steps: steps, names: names)
    }
}
