import LogModel
import LogQL
import Synchronization

/// Queries the line counts of the series that one evaluation judges. One query serves many of them,
/// and leaves out the healthy series where those are too many for a result.
final class CandidateCounts: Sendable {
    typealias Key = SeriesCounts.Key

    private struct Request: Hashable {
        var key: Key
        var time: Timestamp
    }

    private struct State {
        var counts: [Request: [Labels: Double]] = [:]
        var countsHeld = 0
        var tooWide: Set<Key>
        var batchSize: Int
    }

    /// Up to this many services are queried one by one. Such a query stays the same when other
    /// candidates come and go, so caches and backtests can reuse its results.
    private static let separateServicesMax = 16
    private static let batchSizeMax = 250
    private static let countsHeldMax = 200_000

    private let measure: UnusualMeasure
    private let candidates: [Labels]
    private let positions: [Labels: Int]
    private let state: Mutex<State>

    /// - Parameter tooWide: the counts whose query for all series has failed before.
    init(_ measure: UnusualMeasure, of series: Set<Labels>, tooWide: Set<Key>) {
        self.measure = measure
        candidates = series.sorted()
        positions = Dictionary(uniqueKeysWithValues: zip(candidates, candidates.indices))
        let isSeparate = measure.selectsServices && series.count <= Self.separateServicesMax
        state = Mutex(State(tooWide: tooWide, batchSize: isSeparate ? 1 : Self.batchSizeMax))
    }

    var tooWide: Set<Key> { state.withLock { $0.tooWide } }

    func count(
        _ key: Key, of series: Labels, at time: Timestamp, _ evaluation: RuleEvaluation
    ) async throws(RuleRun.Failure) -> Double {
        let request = Request(key: key, time: time)
        let series = key.kind == .ofEverySeries ? Labels() : series
        if let count = state.withLock({ $0.counts[request]?[series] }) { return count }
        let query = query(for: key)
        while true {
            let batch = batch(with: series, key, query)
            let narrowed = batch.map { query.narrowed(to: $0, derived: query.derivedLabels) }
            switch await evaluation.query(narrowed ?? query, time) {
            case .samples(let samples):
                let covered = key.kind == .ofEverySeries ? [] : batch ?? candidates
                return remember(samples, of: covered + [series], for: request)[series] ?? 0
            case .unavailable(let reason):
                throw RuleRun.Failure(query: reason, isUnavailable: true)
            case .failed(let reason):
                guard key.kind != .ofEverySeries, batch?.count != 1 else {
                    throw RuleRun.Failure(query: reason)
                }
                // The result may have too many series, or the query may be too long.
                state.withLock { state in
                    state.tooWide.insert(key)
                    if let batch { state.batchSize = batch.count / 2 }
                }
            }
        }
    }

    /// Returns the series to query together; nil for all that exist.
    private func batch(with series: Labels, _ key: Key, _ query: MetricQuery) -> [Labels]? {
        let (isTooWide, size) = state.withLock { ($0.tooWide.contains(key), $0.batchSize) }
        guard key.kind != .ofEverySeries, isTooWide || query.selectsServices else { return nil }
        guard let position = positions[series] else { return [series] }
        return Array(candidates[(position / size * size)...].prefix(size))
    }

    private func remember(
        _ samples: [RuleSample], of series: [Labels], for request: Request
    ) -> [Labels: Double] {
        var counts = Dictionary(series.map { ($0, 0.0) }) { first, _ in first }
        for sample in samples { counts[sample.labels]? += sample.value }
        state.withLock { state in
            if state.countsHeld > Self.countsHeldMax {
                state.counts = [:]
                state.countsHeld = 0
            }
            state.counts[request, default: [:]].merge(counts) { _, new in new }
            state.countsHeld += counts.count
        }
        return counts
    }

    private func query(for key: Key) -> MetricQuery {
        measure.query(key.kind).mapRanges { range in
            range.range = key.span.length
            range.offset = range.offset.saturatingAdd(key.span.offset)
        }
    }
}
