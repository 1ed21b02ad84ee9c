import HTTPServer
import HTTPTypes
import IngestRules
import LogCatalog
import LogModel
import LogStorage
import LokiAPI
import NIOCore
import Ruler
import Rules
import ServerConfig
import ServerSupport
import TenantData
import WorkScheduling

/// What was left out of a push, for reasons that stay, while the rest is stored.
struct PartialRefusal: Sendable {
    var entries: Int
    var error: APIError
}

/// The result of a push that was not rejected as a whole. Its accepted entries are durable and queryable.
struct PushOutcome: Sendable {
    var verdict: PushVerdict
    var rejections: PushRejections
    var items: PushItems?
    /// The 429 for streams that have to wait.
    var streamRefusal: APIError?

    /// For the protocols without a status for each entry.
    ///
    /// - Throws: if nothing was stored, or some streams have to wait: the client sends all of it again, and duplicates count once.
    func partialRefusal() throws(APIError) -> PartialRefusal? {
        if let streamRefusal { throw streamRefusal }
        guard let error = verdict.error else { return nil }
        if verdict.lines == 0 { throw error }
        return PartialRefusal(entries: verdict.refusedLines, error: error)
    }

    /// Adds the outcome of another part of the same push.
    mutating func add(_ other: PushOutcome) {
        verdict.lines += other.verdict.lines
        verdict.refusedLines += other.verdict.refusedLines
        verdict.error = verdict.error ?? other.verdict.error
        streamRefusal = streamRefusal ?? other.streamRefusal
    }
}

/// Takes the pushes of every protocol from bytes to durable entries: decoding, ingest rules, validation, limits, WAL.
final class PushIntake: Sendable {
    /// One request on its way through the intake.
    private struct Attempt {
        var origin: PushOrigin
        let identity: Identity
        let tenantLimits: TenantLimits
        /// Set if it is needed to recognize the retry of a masked entry.
        var received: ReceivedPush?

        var limits: Config.Limits { tenantLimits.limits }
        var isBackfill: Bool { origin.request.header(Backfill.header) == "1" }
        var tenant: String { origin.tenant }
    }

    private let store: LogStore
    private let writer: EntryWriter
    private let internalStreams: InternalStreamWriter
    private let clock: WallClock
    private let tenants: TenantTable
    private let options: PushDecodeOptions
    private let admission = PushAdmission()
    private let repairs: IntakeRepairs
    private let ruler: Ruler
    private let hook: IngestHook
    private let joining: LineJoining
    private let repetitions: RepeatedEntries
    private let arrivals: ArrivalLookup
    private let arrivalOffsets = ArrivalOffsets()
    let rejections: RejectionRecorder
    /// Nil unless the WAL is in a bucket.
    private let unbatched: UnbatchedClients?
    let attempts: PushAttempts
    private let metrics: ServerMetrics
    private let tenantMetrics: TenantMetrics
    private let bounds: BoundMetrics
    private let ledger: IngestionLedger
    private let activity: ActivityTable

    init(
        _ context: ServerContext, store: LogStore, writer: EntryWriter, internalStreams: InternalStreamWriter, ledger: IngestionLedger,
        activity: ActivityTable, ruler: Ruler, clock: WallClock
    ) {
        let config = context.loaded.config
        self.store = store
        self.writer = writer
        self.internalStreams = internalStreams
        self.clock = clock
        self.ledger = ledger
        repairs = IntakeRepairs(context)
        self.activity = activity
        self.ruler = ruler
        hook = IngestHook(context)
        let neighbours = StoredNeighbours(store: store, memory: context.scheduler.pools.pushes, clock: clock, log: context.log)
        let isStoreEmpty = store.cluster.segments.isEmpty && store.metrics.headEntries == 0
        joining = LineJoining(neighbours: neighbours, traceTimes: TraceTimes(isStoreEmpty: isStoreEmpty, clock: clock), repairs: repairs)
        repetitions = RepeatedEntries(neighbours: neighbours)
        arrivals = ArrivalLookup(neighbours: neighbours, repairs: repairs)
        unbatched = config.keepsLog ? nil : UnbatchedClients(objectInterval: config.wal.objectInterval, log: context.log)
        attempts = PushAttempts(store.failures)
        metrics = context.metrics
        rejections = RejectionRecorder(metrics: metrics, log: context.rejections, attempts: attempts, activity: activity, clock: clock)
        tenantMetrics = context.tenantMetrics
        bounds = context.bounds
        tenants = context.tenants
        var options = PushDecodeOptions()
        options.bodyBytesMax = config.server.pushBodyMax
        options.decodedBytesMax = config.server.pushDecodedMax
        options.decompressionRatioMax = config.server.decompressionRatioMax
        self.options = options
    }

    /// Stores what the rules and limits accept, and records the rest as ``RejectedPush`` events.
    ///
    /// - Throws: ``APIError`` or ``IngestionLedger/QuotaExceeded`` when nothing was stored.
    func push(_ request: RouteRequest, body: ByteBuffer, tenant: String, by identity: Identity, format: PushFormat) async throws
        -> PushOutcome
    {
        let origin = PushOrigin(request: request, tenant: tenant, identity: identity)
        var attempt = Attempt(origin: origin, identity: identity, tenantLimits: tenants.limits(of: tenant))
        var push = DecodedPush()
        defer { withExtendedLifetime(push) {} }
        let receipt: IngestHook.Receipt
        do throws(APIError) {
            push = try decode(body, format, attempt)
            var context = repairs.context(tenant: tenant, identity: identity, limits: attempt.tenantLimits)
            context.storedTimes = try await arrivals.storedTimes(
                of: push.entries, now: clock.now(), tenant: tenant, identity: identity, limits: attempt.tenantLimits)
            try attempt.tenantLimits.validator.repairTimes(of: &push, now: clock.now(), context: context)
            let lineMasks = try await joining.apply(to: &push, of: origin, by: identity, limits: attempt.tenantLimits)
            arrivalOffsets.apply(to: &push, now: clock.now())
            // The hashes of `received` need the timestamps that the entries are stored with.
            if hook.redacts(attempt.tenantLimits) { attempt.tenantLimits.validator.separateDuplicates(in: &push) }
            let original = hook.redacts(attempt.tenantLimits) && writer.masksStoredEntries(tenant) ? push.entries : nil
            // The ingest rules come first: validation quotes labels, truncates values and derives fields from them.
            receipt = try hook.apply(to: &push.entries, after: lineMasks, tenant: tenant, limits: attempt.tenantLimits)
            attempt.received = original.flatMap { receipt.received($0, limits: attempt.tenantLimits) }
            push.items?.removeRows(receipt.droppedRows)
        } catch {
            rejections.record(error, entries: push.entryCount, of: attempt.origin)
            throw error
        }
        let internalPart = push.takeInternalStreams()
        guard var outcome = try await accept(&push, attempt, bodyBytes: body.readableBytes) else {
            return PushOutcome(verdict: PushVerdict(), rejections: PushRejections(), items: push.items)
        }
        attempt.origin.isInternal = true
        if var internalPart, let other = try await accept(&internalPart, attempt, bodyBytes: 0) { outcome.add(other) }
        if outcome.streamRefusal == nil { hook.count(receipt) }
        return outcome
    }

    /// Validates and stores a push. Returns nil if it is dropped because its tenant is blocked.
    private func accept(_ push: inout DecodedPush, _ attempt: Attempt, bodyBytes: Int) async throws -> PushOutcome? {
        let verdict: PushVerdict
        do throws(APIError) { verdict = try validate(&push, attempt) } catch {
            rejections.record(error, entries: push.entryCount, of: attempt.origin)
            throw error
        }
        // Also if the push fails: its client may never send it again.
        defer { rejections.record(push.rejections, of: attempt.origin, beside: push.entries.streams) }
        if let refusal = admission.blocked(attempt.limits, tenant: attempt.tenant, now: clock.now()) {
            push.reject(for: .blocked, with: refusal)
            guard refusal.status == 200 else { throw refusal }
            return nil
        }
        if attempt.limits.push.keepDuplicateEntries && !attempt.origin.isInternal && !attempt.origin.isImport {
            await repetitions.apply(to: &push.entries, tenant: attempt.tenant)
        }
        let streamRefusal = try await store(&push, verdict, attempt, bodyBytes: bodyBytes)
        return PushOutcome(verdict: verdict, rejections: push.rejections, items: push.items, streamRefusal: streamRefusal)
    }

    private func decode(_ body: ByteBuffer, _ format: PushFormat, _ attempt: Attempt) throws(APIError) -> DecodedPush {
        let result = body.withUnsafeReadableBytes { bytes in
            Result { () throws(APIError) in
                try format.decode(
                    bytes, of: attempt.origin.request, limits: attempt.tenantLimits, options: options, now: clock.now(),
                    zones: repairs.zones, tenant: attempt.tenant)
            }
        }
        switch result {
        case .success(var push):
            if !push.refusals.isEmpty && hook.redacts(attempt.tenantLimits) {
                let reason = push.refusalReason
                push.refusals = push.refusals.map { reason == .duplicateLabel ? reason.explanation : UnquotedError.text($0) }
            }
            return push
        case .failure(let error):
            if error.status == 413 {
                let named = [BoundMetrics.Bound.decompressionRatio, .memory].first { error.message.contains($0.rawValue) }
                bounds.refused(named ?? .pushDecoded)
            }
            let mayQuote = error.status == 400 || error.status == 500
            throw mayQuote && hook.redacts(attempt.tenantLimits) ? APIError(error.status, UnquotedError.text(error.message)) : error
        }
    }

    private func validate(_ push: inout DecodedPush, _ attempt: Attempt) throws(APIError) -> PushVerdict {
        let limits = attempt.origin.isInternal ? tenants.limits(of: InternalTenant.series.name(of: attempt.tenant)) : attempt.tenantLimits
        let context = repairs.context(tenant: attempt.tenant, identity: attempt.identity, limits: limits)
        // A shorter retention may be a mistake, so it rejects nothing during its grace period.
        let keepsAnyAge = limits.validator.limits.ageFollowsRetention && store.retention.isHoldingLines(of: attempt.tenant)
        let validator = keepsAnyAge ? PushValidator(limits.validator.limits) : limits.validator
        var verdict = try validator.repairAndValidate(&push, now: clock.now(), context: context)
        var filter = StreamFilter(identity: attempt.identity, tenant: attempt.tenant, enforcedLabels: limits.limits.enforcedLabels)
        if attempt.origin.isInternal && !attempt.identity.streams(of: attempt.tenant).allowsAll {
            filter.rules = ruler.inputs(of: attempt.tenant)
        }
        filter.apply(to: &push, &verdict)
        // A regular expression of the OTLP rules or the selectors may have been interrupted.
        do throws(BudgetError) { try Budget.check() } catch { throw APIError(push: error) }
        // Lines lie in memory once more until they are in the head.
        try Budget.current?.memory.reserve(push: push.decodedBytes)
        return verdict
    }

    /// - Returns: why some streams were not stored, if so.
    private func store(_ push: inout DecodedPush, _ verdict: PushVerdict, _ attempt: Attempt, bodyBytes: Int) async throws -> APIError? {
        let now = clock.now()
        let tenant = attempt.tenant
        let limits = attempt.limits
        let isImport = attempt.origin.isImport
        do throws(APIError) {
            if isImport { try await ruler.noteImport(push.entries, tenant: tenant, node: store.cluster.node, now: now) }
        } catch { throw push.reject(for: RejectionReason(status: error.status), with: error) }
        // Before the rate limits, whose buckets a push that is rejected anyway must not drain.
        var unstoredBytes = push.entries.byteCount
        do throws(IngestionLedger.QuotaExceeded) { try ledger.charge(unstoredBytes, to: tenant, quota: limits.dailyIngestionQuota) } catch {
            push.reject(for: .quota, with: APIError(429, RejectionReason.quota.explanation))
            throw error
        }
        defer { ledger.refund(unstoredBytes, to: tenant) }
        if let refusal = admission.admit(verdict, limits, tenant: tenant, servers: store.cluster.work.living.count, now: now) {
            attempts.awaitRetry(of: push.entries.streams, in: push.entries.columns, .rateLimited, tenant: tenant)
            throw push.reject(for: .rateLimited, with: refusal)
        }
        let refusal: APIError?
        do throws(StorageError) { refusal = try await append(&push, attempt, now: now) } catch {
            if error.kind == .overloaded { bounds.refused(.pushQueue) }
            let reason: RejectionReason = error.kind == .overloaded ? .overloaded : .unavailable
            attempts.awaitRetry(of: push.entries.streams, in: push.entries.columns, reason, tenant: tenant)
            throw push.reject(for: reason, with: APIError(error))
        }
        let (entries, bytes) = (push.entries.count, push.entries.byteCount)
        unstoredBytes -= bytes
        if entries > 0 { attempts.stored(push.entries, tenant: tenant) }
        if !isImport && !attempt.origin.isInternal { activity.noteStored(push.entries, from: attempt.origin.client, tenant: tenant) }
        metrics.pushed(entries: entries, bytes: bytes, bodyBytes: bodyBytes)
        for (kind, count) in push.repairs where entries > 0 { metrics.repairedEntries(count, kind: kind.rawValue) }
        tenantMetrics.pushed(tenant, entries: entries, bytes: bytes)
        return refusal
    }

    /// Stores the streams that are within the limits of streams or series, and returns why others are not.
    private func append(_ push: inout DecodedPush, _ attempt: Attempt, now: Timestamp) async throws(StorageError) -> APIError? {
        guard attempt.origin.isInternal else {
            let refusal = admission.removeRefused(&push, attempt.limits, tenant: attempt.tenant, store: store, now: now) {
                attempts.awaitRetry(of: [$1], in: $2, $0, tenant: attempt.tenant)
            }
            let start = clock.monotonic()
            try await writer.append(push.entries, received: attempt.received, tenant: attempt.tenant)
            recordWait(of: push.entries, since: start, attempt)
            return refusal
        }
        let excess = try await internalStreams.append(push.entries, tenant: attempt.tenant, origin: attempt.isBackfill ? .backfill : .push)
        // Not 429: an agent would retry for a day, and hold back its other streams.
        let refusal = excess.min().map { APIError(400, internalStreams.limitMessage(for: $0)) }
        if let refusal { push.removeStreams { excess.contains($0.labels) ? (.streamLimit, refusal) : nil } }
        return refusal
    }

    private func recordWait(of entries: PushedEntries, since start: Int64, _ attempt: Attempt) {
        guard let unbatched, entries.count == 1 else { return }
        let source = Rejection.Source(attempt.origin, reason: nil)
        let service = entries.streams.first?.labels["service_name"] ?? ""
        unbatched.record(source, service: service, start: start, end: clock.monotonic())
    }
}

extension DecodedPush {
    /// Counts all streams that are left as rejected, even if there are none, and returns the error.
    @discardableResult
    fileprivate mutating func reject(for reason: RejectionReason, with error: APIError) -> APIError {
        rejections.add(reason, count: 0, example: error.message)
        for stream in entries.streams { rejections.add(reason, count: stream.rows.count, of: stream.labels, example: error.message) }
        return error
    }
}
