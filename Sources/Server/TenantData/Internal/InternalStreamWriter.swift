import LogModel
import LogScan
import LogSnapshots
import LogStorage
import LokiAPI
import Rules
import ServerConfig
import ServerSupport
import Synchronization

/// Stores series and alert history in the internal tenants of their owner, within the limit of series.
public final class InternalStreamWriter: Sendable {
    public enum Origin: Sendable {
        case push
        /// A push of a rule's past results, whose source is not known.
        case backfill
        case ruler([StoredResult])

        var isRuler: Bool { if case .ruler = self { true } else { false } }
    }

    private struct Day: Hashable {
        var tenant: String
        var number: Int64
    }

    /// The streams of a day and of the day before, by hash. With that day, a series keeps its place at midnight.
    private struct Census {
        var streams: Set<Int>
        var takenAt: Int64
    }

    /// After this time, a new series is compared with what other nodes have stored meanwhile.
    private static let censusLifetime: Int64 = 60 * .nanosecondsPerSecond
    /// Of all days and tenants in memory.
    private static let hashesMax = 1 << 20

    private let countMax: Int
    private let deletes: DeleteRequests
    private let sources: SourceRecordWriter
    private let clock: WallClock
    private let censuses = Mutex<[Day: Census]>([:])

    public init(_ config: Config.Series, deletes: DeleteRequests, clock: WallClock = .system) {
        countMax = config.countMax
        self.deletes = deletes
        sources = SourceRecordWriter(deletes.store)
        self.clock = clock
    }

    public func limitMessage(for series: Labels) -> String {
        "cannot store series \(series): the tenant has \(countMax) series already; aggregate labels away, or raise series.count_max"
    }

    /// Returns the streams that exceed the limit; all others are durable. After an error, some of them may be.
    public func append(_ entries: PushedEntries, tenant: String, origin: Origin) async throws(StorageError) -> Set<Labels> {
        var parts: [InternalTenant: PushedEntries] = [:]
        var excess = Set<Labels>()
        for stream in entries.streams {
            let part: InternalTenant = InternalStream(stream.labels) == .series ? .series : .alertHistory
            // The memory for the state of rules limits their alerts.
            let isLimited = countMax > 0 && (part == .series || !origin.isRuler)
            let days = isLimited ? Set(entries.columns.timestamps[stream.rows].map(UTCDay.number)) : []
            guard try await admit(stream.hash, to: part.name(of: tenant), on: days.sorted()) else {
                excess.insert(stream.labels)
                continue
            }
            parts[part, default: PushedEntries()].append(stream.labels, entries.columns, rows: stream.rows)
            for copy in SeriesReading.copies where part == .series {
                var rows = EntryColumns()
                for row in stream.rows where SeriesReading.isCopied(entries.columns.timestamps[row], period: copy.period) {
                    rows.append(entries.columns, rows: row..<row + 1)
                }
                if !rows.isEmpty { parts[copy.part, default: PushedEntries()].append(stream.labels, rows, rows: 0..<rows.count) }
            }
        }
        // No entry may exist without the record of its source.
        try await sources.record(entries, except: excess, origin: origin, tenant: tenant)
        // The copies come first. A backfill skips the samples that exist, so none may exist without its copy.
        for part in [InternalTenant.sixHourEnds, .hourEnds, .series, .alertHistory] {
            guard let entries = parts[part] else { continue }
            try await EntryWriter(deletes).append(entries, tenant: part.name(of: tenant), isRecord: origin.isRuler)
        }
        return excess
    }

    private func admit(_ hash: Int, to tenant: String, on days: [Int64]) async throws(StorageError) -> Bool {
        for day in days.map({ Day(tenant: tenant, number: $0) }) {
            let oldest = clock.monotonic() - Self.censusLifetime
            let isKnown = censuses.withLock { $0[day].map { $0.streams.contains(hash) || $0.takenAt >= oldest } ?? false }
            if !isKnown { try await Blocking.run { [self] () throws(StorageError) in try takeCensus(of: day) }.get() }
            let isAdmitted = censuses.withLock { censuses in
                if censuses[day]?.streams.count ?? 0 < countMax { censuses[day]?.streams.insert(hash) }
                return censuses[day]?.streams.contains(hash) ?? true
            }
            if !isAdmitted { return false }
        }
        return true
    }

    /// Blocks. The streams of a peer that does not respond are not counted.
    private func takeCensus(of day: Day) throws(StorageError) {
        let store = deletes.store
        let time = TimeRange(start: UTCDay.start(day.number - 1), end: UTCDay.end(day.number))
        let peers = store.cluster.catchUp(tenant: day.tenant, demand: RowDemand([], in: time, .streams))
        let stored = store.snapshot(tenant: day.tenant, peers: peers, lacking: peers.failure?.message)
        let visible = QueryData.Tenant(name: day.tenant, stored: stored, restriction: .none, tombstones: deletes.tombstones(day.tenant))
        let streams = Set(try visible.snapshot.streams(matching: nil, in: time).map(\.hashValue))
        censuses.withLock { censuses in
            if censuses.values.reduce(0, { $0 + $1.streams.count + 256 }) > Self.hashesMax { censuses = [:] }
            censuses[day] = Census(streams: streams, takenAt: clock.monotonic())
        }
    }
}
