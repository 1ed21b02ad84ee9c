import LogModel
import LogStorage
import LokiAPI
import Rules
import Synchronization

/// Stores the ``SourceRecord``s that new entries of series and alert history need.
final class SourceRecordWriter: Sendable {
    private struct Key: Hashable {
        var tenant: String
        var stream: Labels
    }

    private struct Written {
        /// Nil for pushed entries.
        var source: ResultSource?
        var period: TimeRange
    }

    /// Of all tenants. A stream that is forgotten gets a redundant record.
    private static let streamsMax = 1 << 15

    private let store: LogStore
    /// The latest durable record of each series.
    private let written = Mutex<[Key: Written]>([:])

    init(_ store: LogStore) { self.store = store }

    /// Returns when the records are durable.
    ///
    /// - Parameter excess: the streams that are not stored.
    func record(
        _ entries: PushedEntries, except excess: Set<Labels>,
        origin: InternalStreamWriter.Origin, tenant: String
    ) async throws(StorageError) {
        var latest: [Key: Written] = [:]
        var records: [Labels: EntryColumns] = [:]
        func add(_ stream: Labels, at time: Timestamp, source: (Written?) -> ResultSource?) {
            guard !excess.contains(stream), let kind = InternalStream(stream) else { return }
            let key = Key(tenant: tenant, stream: stream)
            let known = latest[key] ?? written.withLock { $0[key] }
            let source = source(known)
            if source == nil && origin.isRuler { return }
            if let known, known.period.contains(time), known.source == source { return }
            let labels = SourceRecord.labels(of: stream, kind: kind, source: source)
            records[labels, default: EntryColumns()].append(time: time, line: SourceRecord.line)
            guard kind == .series else { return }
            latest[key] = Written(source: source, period: SourceRecord.period(at: time, kind: kind))
        }

        switch origin {
        case .backfill: return
        case .ruler(let results):
            for result in results {
                add(result.labels, at: result.time) { result.source ?? $0?.source }
            }
        case .push:
            for stream in entries.streams {
                var covered = TimeRange(start: 0, end: 0)
                let kind = InternalStream(stream.labels) ?? .series
                for time in entries.columns.timestamps[stream.rows].sorted()
                where !covered.contains(time) {
                    add(stream.labels, at: time) { _ in nil }
                    covered = SourceRecord.period(at: time, kind: kind)
                }
            }
        }
        if records.isEmpty { return }

        let batches = records.sorted { $0.key < $1.key }.map {
            StreamBatch(labels: $0.key, entries: $0.value)
        }
        let name = SourceRecord.tenant(of: tenant)
        if origin.isRuler {
            try await store.appendRecords(PushedEntries(batches), tenant: name)
        } else {
            try await store.append(PushedEntries(batches), tenant: name)
        }
        written.withLock { written in
            if written.count + latest.count > Self.streamsMax { written = [:] }
            written.merge(latest) { $1 }
        }
    }
}
