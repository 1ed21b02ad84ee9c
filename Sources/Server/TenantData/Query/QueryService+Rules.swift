import LogModel
import LogScan
import LokiAPI
import WorkScheduling

extension QueryService {
    /// What has arrived for a demand, without reading any of it; nil if that is unknown.
    public func history(for demand: RowDemand, over source: Source) async throws(APIError) -> SnapshotHistory? {
        try await source(demand).snapshot.history
    }

    /// Returns nil if the caller could not hold a few copies of them within the memory of a query.
    ///
    /// - Parameter matchers: none select all streams.
    public func streams(_ matchers: [Matcher], in time: TimeRange, over source: Source) async throws -> [Labels]? {
        let matching = try LabelMatching(matchers)
        let snapshot = try await source(RowDemand(matchers, in: time, .streams)).snapshot
        let memoryLimit = Budget.current?.memoryLimit ?? 0
        do throws(StorageError) {
            if memoryLimit > 0, try snapshot.totals(matching: matching, in: time).streams > memoryLimit / 2048 { return nil }
            return try snapshot.streams(matching: matchers.isEmpty ? nil : matching, in: time)
        } catch { throw APIError(error) }
    }
}
