import LogModel

/// What one pipeline has done during a query.
struct PipelineTrace: Sendable {
    var statistics = QueryStatistics()
    var stages = StageCounts()
    var slices = 0
    /// How often the rows were read again, because their groups did not fit the memory at once.
    var extraPasses = 0
    var usedCache = false
    /// The plan that has run, if it is not the query's own: that is so with `sort`, `distinct` and `in`.
    var plan: PipelinePlan?
    /// Further scans for this pipeline, each with what it was for.
    var helpers: [(title: String, trace: PipelineTrace)] = []
}
