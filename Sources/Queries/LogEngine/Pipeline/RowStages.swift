import LogModel

/// Runs stages on one row after the other.
struct RowStages {
    let all: [any PipelineStage]
    /// Nil: nothing can end the run.
    let budget: Budget?
    var row = PipelineRow()
    private(set) var counts: StageCounts

    init(_ stages: [any PipelineStage], _ budget: Budget?) {
        (all, self.budget) = (stages, budget)
        counts = StageCounts(rejected: Array(repeating: 0, count: stages.count))
    }

    /// Returns false if ``row`` is filtered out.
    mutating func run(_ names: inout RowNames) throws(QueryError) -> Bool {
        counts.evaluations += 1
        for index in all.indices {
            guard try all[index].run(&row, &names) else {
                counts.rejected[index] += 1
                return false
            }
            // Lookups are linear, so a line with thousands of labels is slow.
            if row.labels.items.count > 256 { try budget?.checkQuery() }
            if row.labels.isOverfull {
                throw QueryError(
                    .limit,
                    "the labels of one line exceed \(RowLabels.bytesMax) bytes: parse fewer of them, or drop some before label_format"
                )
            }
        }
        return true
    }
}

/// How often the stages ran, and how often each of them dropped the row.
struct StageCounts: Sendable {
    var evaluations = 0
    var rejected: [Int] = []

    mutating func add(_ other: StageCounts) {
        evaluations += other.evaluations
        rejected = rejected.isEmpty ? other.rejected : zip(rejected, other.rejected).map(+)
    }
}
