import LogModel
import LogQL
import LogScan
import Synchronization

/// What counts as deleted: the entries of a log query in a range of time.
public struct Tombstone: Sendable {
    private static let ids = Atomic(0)

    /// Unique within the process.
    let id = Self.ids.wrappingAdd(1, ordering: .relaxed).newValue
    public let query: LogQuery
    let plan: PipelinePlan
    public let time: TimeRange
    /// A line on which a stage fails is not what somebody meant to delete, unless the query speaks of errors.
    let takesFailedRows: Bool
    /// Remembers which blocks have covered entries, so a tombstone is for one store.
    let edit: PendingEdit

    /// - Parameter isMask: its entries are masked, also those on which a stage fails.
    /// - Throws: ``QueryError`` when a stage does not compile.
    public init(_ query: LogQuery, time: TimeRange, isMask: Bool = false) throws(QueryError) {
        try query.rejectWholeRangeStages(in: "a delete request")
        plan = try PipelinePlan(
            query, for: PipelinePlan.Demand(labels: .error, readsLine: false),
            passes: PlanPass.passes(plain: false))
        (self.query, self.time) = (query, time)
        let namesErrors = query.stages.contains { stage in
            if case .labelFilter(let filter) = stage {
                NameSet(filter.names).withError.overlaps(.error)
            } else {
                false
            }
        }
        takesFailedRows = namesErrors || isMask
        let hasStages = plan.blockFilters.count + plan.steps.count > 0
        let need: PendingEdit.Need = isMask ? .unfilteredRows : hasStages ? .wholeRows : .times
        edit = PendingEdit(plan.request(time), plan.scanHints, need: need) {
            [plan, takesFailedRows] batch, streams throws(StorageError) in
            if batch.runs.isEmpty { return false }
            var pipeline = RowPipeline(plan)
            var sink = CoveredRows(takesFailedRows: takesFailedRows)
            do throws(QueryError) { try pipeline.run(batch, streams: streams, into: &sink) } catch {
                throw StorageError(.unavailable, "cannot apply a delete request: \(error.message)")
            }
            return !sink.rows.isEmpty
        }
    }

    var matching: LabelMatching { plan.matching }

    /// False if labels and metadata decide.
    public var needsLines: Bool {
        query.stages.contains { if case .labelFilter = $0 { false } else { true } }
    }

    /// Whether deciding needs more of a row than its stream and its time.
    var needsRows: Bool { edit.need > .times }
}
