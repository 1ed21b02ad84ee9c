import LogModel
import LogScan
import LokiAPI
import ServerConfig
import TenantData

/// Finds the timestamps with which another node or an earlier process has stored the entries that
/// are dated by their arrival, so that their retry is deduplicated (decision 0112).
struct ArrivalLookup: Sendable {
    private static let second = Timestamp.nanosecondsPerSecond
    /// The clocks of nodes differ by less, and most senders push more often.
    private static let margin = 10 * second
    private static let lookBacks = [120 * second, 3600 * second]
    /// A stream with several writers has stored other rows since the first attempt.
    private static let spareRows = 1024
    private static let streamsMax = 1024

    let neighbours: StoredNeighbours
    let repairs: IntakeRepairs

    /// Returns timestamps by row.
    func storedTimes(
        of entries: PushedEntries, now: Timestamp, tenant: String, identity: Identity,
        limits: TenantLimits
    ) async throws(APIError) -> [Int: Timestamp] {
        let undated = limits.validator.rowsDatedByArrival(in: entries, now: now)
        if undated.isEmpty { return [:] }
        let masked = try limits.masked(entries)
        let streams = repairs.storedLabels(
            of: Array(undated.keys.sorted().prefix(Self.streamsMax)), in: masked, tenant: tenant,
            identity: identity, limits: limits)
        let arrivals = streams.map {
            StoredArrivals(
                rows: undated[$0.position, default: []], times: entries.columns.timestamps,
                masked: masked.columns)
        }
        let recent = TimeRange(start: now - Self.margin, end: now + Self.margin)
        let requests = zip(streams, arrivals).map { stream, arrivals in
            let rows = 2 * arrivals.rows.count + Self.spareRows
            return StoredNeighbours.Request(
                labels: stream.stored.labels, time: recent,
                limit: RowDemand.Limit(rows: rows, isNewestFirst: true))
        }
        let found = await neighbours.rows(for: requests, tenant: tenant, lookBacks: Self.lookBacks)
        {
            arrivals[$0].isPreceded(in: $1)
        }
        var times: [Int: Timestamp] = [:]
        for (arrivals, stored) in zip(arrivals, found ?? []) {
            times.merge(arrivals.times(in: stored)) { first, _ in first }
        }
        return times
    }
}
