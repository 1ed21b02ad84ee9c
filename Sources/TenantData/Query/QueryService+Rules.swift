import LogModel
import LogScan
import LokiAPI
import WorkScheduling

extension QueryService {
    /// What has arrived for a demand, without reading any of it; nil if that is unknown.
    public func history(for demand: RowDemand, over source: Source) async throws(APIError) -> SnapshotHistory? {
        try await source(demand).snapshot.history
    }

    /// - Parameter matchers: none select all streams.
    public func streams(_ matchers: [Matcher], in time: TimeRange, over source: Source) async throws -> [Labels] {
        let matching = matchers.isEmpty ? nil : try LabelMatching(matchers)
        let snapshot = try await source(RowDemand(matchers, in: time, .streams)).snapshot
        do throws(StorageError) { return try snapshot.streams(matching: matching, in: time) } catch { throw APIError(error) }
    }
}
