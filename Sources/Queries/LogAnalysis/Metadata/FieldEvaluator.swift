import LogEngine
import LogModel
import LogQL

/// Samples the newest lines of a log query and tells their fields: structured metadata, what the query's own parsers find, and what
/// json or else logfmt finds in each line.
struct FieldEvaluator {
    let request: FieldRequest
    let context: QueryContext

    func run() async throws(QueryError) -> [DetectedField] {
        let query = request.query.stages.contains(where: \.isDistinct) ? request.query : request.query.withoutSort
        let sample = LogQueryRequest(
            query: query, time: request.time, limit: request.lineLimit, categorizeLabels: true, plain: request.plain)
        guard case .streams(let streams) = try await LogEvaluator(sample, context: context).run() else { return [] }
        var collector = FieldCollector(stages: request.query.stages)
        for stream in streams {
            for entry in stream.entries {
                try context.check()
                // In the worst case every few bytes of the line are a new field.
                let before = collector.byteCount
                try context.withScratch(32 * entry.line.count) { collector.take(entry, of: stream.labels) }
                try context.reserve(collector.byteCount - before)
            }
        }
        return collector.fields
    }
}
