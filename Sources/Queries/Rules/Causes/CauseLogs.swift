import LineReading
import LogEngine
import LogModel
import LogQL

/// Runs the queries of a ``CauseFinder``, with the access of a rule or of a reader.
public protocol CauseLogs: Sendable {
    func lines(_ request: LogQueryRequest) async throws -> [ResultStream]
    func evaluate(_ request: MetricQueryRequest) async throws -> QueryResult
    func errors<Value: Sendable>(
        among query: LogQuery, in time: TimeRange,
        _ read: @escaping @Sendable (ErrorTriage) async throws(QueryError) -> Value
    ) async throws -> Value
}

extension CauseLogs {
    /// Returns the newest first.
    func newest(_ limit: Int, of query: LogQuery, in time: TimeRange) async throws -> [TailLine] {
        let request = LogQueryRequest(
            query: query, time: time, limit: limit, categorizeLabels: true)
        return TailLine.ascending(try await lines(request)).reversed()
    }

    func oldest(_ limit: Int, of query: LogQuery, in time: TimeRange) async throws -> [TailLine] {
        let request = LogQueryRequest(
            query: query, time: time, limit: limit, direction: .forward, categorizeLabels: true)
        return TailLine.ascending(try await lines(request))
    }

    /// Returns the number of lines in each of some steps, the last of which ends at `end`.
    func counts(
        of query: LogQuery, steps: Int, step: Int64, end: Timestamp
    ) async throws -> [Double] {
        // A range query is aligned to its step, so the query is moved instead.
        let shift = (step - end % step) % step
        var lines = query
        lines.stages.append(.drop([LabelSelection(name: "__error__")]))
        let range = RangeAggregation(
            operation: .countOverTime, log: lines, range: step, offset: shift)
        let sum = MetricQuery.vector(VectorAggregation(operation: .sum, inner: .range(range)))
        let start = end + shift - step * Int64(steps - 1)
        let request = MetricQueryRequest(query: sum, start: start, end: end + shift, step: step)
        let result = try await evaluate(request)
        let distributed = Backtest.RangeResult(result, start: start, step: step, count: steps)
        guard case .samples(let samples) = distributed else { return [] }
        return samples.map { $0.first?.value ?? 0 }
    }
}

extension TailLine {
    var text: String { String(decoding: entry.line, as: UTF8.self) }
    var service: String { labels[ErrorLabel.service] ?? "" }
    var allLabels: Labels {
        Labels(labels.pairs + entry.structuredMetadata.pairs + entry.parsed.pairs)
    }
    var quote: Quote { Quote(text, labels: allLabels) }

    /// Nil unless it ends a request or a job.
    ///
    /// `isBare`: it has neither an exception nor a reason.
    var outcome: (result: Outcome.Result, status: Int?, isBare: Bool)? {
        var reader = OutcomeReader()
        for (attribute, name) in OutcomeReader.attributeNames.enumerated() {
            var value = entry.structuredMetadata[name]
            value?.withUTF8 { reader.add(attribute, UnsafeRawBufferPointer($0)) }
        }
        let outcome = entry.line.withUnsafeBytes { reader.read($0) }
        return outcome.map { ($0.result, reader.status, reader.isBare) }
    }

    /// Whether a visitor may have caused it.
    var isHarmless: Bool { entry.line.withUnsafeBytes(HarmlessErrors.contains) }
}
