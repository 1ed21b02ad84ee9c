import LogModel
import LogStorage
import Logging
import LokiAPI
import ObjectStores
import ServerConfig
import ServerSupport
import Synchronization

/// Writes the audit log as entries of the tenant `@audit` (decision 0053).
///
/// Changes are written one by one before they take effect. Everything else is batched, so that no query waits for a disk or bucket.
final class AuditLog: Sendable {
    private struct Line {
        var event: AuditRecord.Event
        var time: Timestamp
        var text: [UInt8]
    }

    private struct State {
        var lines: [Line] = []
        /// Of `lines` and of those that are being written.
        var bytes = 0
        var floods = RefusalFloods()
        var lastTime = Timestamp.min
        var written = 0
        var dropped = 0
        var droppedUnreported = 0
        var failures = 0
        var isFailing = false
        var store: LogStore?
        /// Flushes run one after the other, so that a reader who has flushed misses nothing that was queued.
        var lastFlush: Task<StorageError?, Never>?
        var isEarlyFlushDue = false
    }

    /// In a cluster every batch is a request to the bucket. A crash loses the queries of at most this time.
    private static let interval = 2 * Int64.nanosecondsPerSecond
    private static let earlyFlushBytes = 512 << 10
    /// What waits while the store rejects writes.
    private static let queueBytesMax = 4 << 20

    private let config: Config.Audit
    private let hasAuthentication: @Sendable () -> Bool
    private let clock: WallClock
    private let log: Logger
    private let state = Mutex(State())

    init(_ config: Config.Audit, hasAuthentication: @escaping @Sendable () -> Bool, clock: WallClock = .system, log: Logger) {
        self.config = config
        self.hasAuthentication = hasAuthentication
        self.clock = clock
        self.log = log
    }

    /// It may turn true while the server runs.
    var isOn: Bool { config.isOn(hasAuthentication: hasAuthentication()) }

    private var isDisabled: Bool { !config.isOn(hasAuthentication: true) }

    private func records(_ event: AuditRecord.Event) -> Bool { event.isManagement ? !isDisabled : isOn }

    /// Records wait in memory until the store is open.
    func attach(_ store: LogStore) { state.withLock { $0.store = store } }

    func start() -> PeriodicTask {
        PeriodicTask(stopTimeout: nil).start(every: Self.interval) { [self] in
            _ = Blocking.wait { await self.flush(includesOpenFloods: false) }
        } finish: { [self] in
            _ = Blocking.wait { await self.flush(includesOpenFloods: true) }
        }
    }

    /// Queues a record. Refusals are aggregated.
    func add(_ record: AuditRecord) {
        guard isOn else { return }
        var due: AuditRecord? = record
        if record.event == .refusal { due = state.withLock { $0.floods.add(record, at: clock.monotonic()) } }
        guard let due else { return }
        enqueue(line(of: due))
        let isEarly = state.withLock { $0.bytes >= Self.earlyFlushBytes && !$0.isFailing && !exchange(&$0.isEarlyFlushDue, with: true) }
        if isEarly { Task { await flush(includesOpenFloods: false) } }
    }

    /// Returns when the record is durable.
    ///
    /// - Throws: ``APIError`` 503 if it is not; then the change must not be made.
    func addDurably(_ record: AuditRecord) async throws(APIError) {
        guard records(record.event) else { return }
        if let failure = await write([line(of: record)]) {
            throw APIError(503, "cannot record the change in the audit log, so it was not made: \(failure.message)\n")
        }
    }

    /// Writes the outcome of a change whose start is durable. If that fails, the record is queued.
    func addOutcome(_ record: AuditRecord) async {
        guard records(record.event) else { return }
        let line = line(of: record)
        if await write([line]) != nil { enqueue(line) }
    }

    /// Writes what is queued, and returns the failure, if any. The records then stay queued.
    @discardableResult
    func flush(includesOpenFloods: Bool) async -> StorageError? {
        if isDisabled { return nil }
        let summaries = state.withLock { $0.floods.takeSummaries(at: clock.monotonic(), includesOpen: includesOpenFloods) }
        for summary in summaries { enqueue(line(of: summary)) }
        let flush = state.withLock { state in
            let flush = Task { [previous = state.lastFlush] () -> StorageError? in
                _ = await previous?.value
                return await writeQueue()
            }
            state.lastFlush = flush
            return flush
        }
        return await flush.value
    }

    private func writeQueue() async -> StorageError? {
        let (lines, dropped) = state.withLock { state in
            state.isEarlyFlushDue = false
            return (exchange(&state.lines, with: []), state.droppedUnreported)
        }
        if lines.isEmpty && dropped == 0 { return nil }
        var loss = AuditRecord(.dropped)
        loss.count = dropped
        let failure = await write(dropped > 0 ? lines + [line(of: loss)] : lines)
        state.withLock { state in
            if failure == nil {
                state.bytes -= lines.reduce(0) { $0 + $1.text.count }
                state.droppedUnreported -= dropped
            } else {
                state.lines = lines + state.lines
            }
        }
        return failure
    }

    private func line(of record: AuditRecord) -> Line {
        // Equal lines with equal timestamps would be deduplicated.
        let time = state.withLock { state in
            let now = clock.now()
            state.lastTime = (0..<1000).contains(state.lastTime.saturatingSubtract(now)) ? state.lastTime + 1 : now
            return state.lastTime
        }
        return Line(event: record.event, time: time, text: record.json(redactsFilters: config.redactsFilters))
    }

    private func enqueue(_ line: Line) {
        state.withLock { state in
            guard state.bytes + line.text.count <= Self.queueBytesMax else {
                state.dropped += 1
                state.droppedUnreported += 1
                return
            }
            state.bytes += line.text.count
            state.lines.append(line)
        }
    }

    private func write(_ lines: [Line]) async -> StorageError? {
        guard let store = state.withLock({ $0.store }) else { return StorageError(.unavailable, "the server is starting") }
        var entries: [AuditRecord.Event: EntryColumns] = [:]
        for line in lines {
            line.text.withUnsafeBytes { text in
                entries[line.event, default: EntryColumns()].append(time: line.time, line: text, metadata: .init(start: nil, count: 0))
            }
        }
        let batches = entries.map { event, entries in
            StreamBatch(labels: Labels([Label("event", event.rawValue), Label("service_name", "sigyn-audit")]), entries: entries)
        }
        // These changes free space, silence an alert or revoke access, so they must work on a full disk.
        let isRemedy = entries.keys.allSatisfy {
            [.delete, .silence, .rule, .volumeSettings].contains($0) || $0.isManagement && lines.count == 1
        }
        do throws(StorageError) { try await store.append(batches, tenant: Config.Audit.tenant, use: isRemedy ? .remedy : .record) } catch {
            let isNew = state.withLock { state in
                state.failures += 1
                return !exchange(&state.isFailing, with: true)
            }
            if isNew { log.error("cannot write the audit log, retrying", metadata: ["error": "\(error.message)"]) }
            return error
        }
        state.withLock { state in
            state.written += lines.count
            state.isFailing = false
        }
        return nil
    }

    func write(to page: inout MetricsPage) {
        let (written, dropped, failures) = state.withLock { ($0.written, $0.dropped, $0.failures) }
        page.counter("sigyn_audit_records_total", "Records written to the audit log.", written)
        page.counter("sigyn_audit_dropped_total", "Audit records lost because the store has rejected writes for too long.", dropped)
        page.counter("sigyn_audit_failures_total", "Failed writes of the audit log.", failures)
    }
}
