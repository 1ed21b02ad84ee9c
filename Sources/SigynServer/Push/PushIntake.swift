import HTTPServer
import HTTPTypes
import LogCatalog
import LogModel
import LogStorage
import LokiAPI
import NIOCore
import ServerConfig
import ServerSupport
import Synchronization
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
}

/// Takes the pushes of every protocol from bytes to durable entries: decoding, ingest rules, validation, limits, WAL.
final class PushIntake: Sendable {
    /// One request on its way through the intake.
    private struct Attempt {
        let request: RouteRequest
        let tenant: String
        let identity: Identity
        let tenantLimits: TenantLimits

        var limits: Config.Limits { tenantLimits.limits }
    }

    private let store: LogStore
    private let deletes: DeleteRequests
    private let clock: WallClock
    private let tenants: TenantTable
    private let options: PushDecodeOptions
    private let admission = PushAdmission()
    /// Called before the entries of a push with ``ImportHeader`` are stored.
    let onImport = Mutex<(@Sendable (PushedEntries, _ tenant: String) async throws -> Void)?>(nil)
    private let hook: IngestHook
    private let rejections: RejectionLog
    private let metrics: ServerMetrics
    private let tenantMetrics: TenantMetrics
    private let bounds: BoundMetrics
    private let ledger: IngestionLedger

    init(_ context: ServerContext, store: LogStore, deletes: DeleteRequests, ledger: IngestionLedger, clock: WallClock) {
        let config = context.loaded.config
        self.store = store
        self.deletes = deletes
        self.clock = clock
        self.ledger = ledger
        hook = IngestHook(context)
        rejections = context.rejections
        metrics = context.metrics
        tenantMetrics = context.tenantMetrics
        bounds = context.bounds
        tenants = context.tenants
        var options = PushDecodeOptions()
        options.bodyBytesMax = config.server.pushBodyMax
        options.decodedBytesMax = config.server.pushDecodedMax
        options.decompressionRatioMax = config.server.decompressionRatioMax
        self.options = options
    }

    /// Stores what the rules and limits accept, and records the rest in the ``RejectionLog``.
    ///
    /// - Throws: ``APIError`` or ``IngestionLedger/QuotaExceeded`` when nothing was stored.
    func push(_ request: RouteRequest, body: ByteBuffer, tenant: String, by identity: Identity, format: PushFormat) async throws
        -> PushOutcome
    {
        let attempt = Attempt(request: request, tenant: tenant, identity: identity, tenantLimits: tenants.limits(of: tenant))
        var push = DecodedPush()
        defer { withExtendedLifetime(push) {} }
        let verdict: PushVerdict
        let receipt: IngestHook.Receipt
        do throws(APIError) {
            push = try decode(body, format, attempt)
            (verdict, receipt) = try prepare(&push, attempt)
        } catch {
            record(RejectionReason(status: error.status), entries: push.entryCount, error.message, attempt)
            throw error
        }
        // Also if the push fails: its client may never send it again.
        defer { for group in push.rejections.groups { record(group.reason, entries: group.count, group.example, attempt) } }
        if let refusal = admission.blocked(attempt.limits, tenant: tenant, now: clock.now()) {
            metrics.refusedEntries(verdict.lines, reason: "blocked")
            record(.blocked, entries: verdict.lines, refusal.message, attempt)
            guard refusal.status == 200 else { throw refusal }
            return PushOutcome(verdict: PushVerdict(), rejections: PushRejections(), items: push.items)
        }
        let streamRefusal = try await store(&push, verdict, attempt, bodyBytes: body.readableBytes)
        if streamRefusal == nil { hook.count(receipt) }
        return PushOutcome(verdict: verdict, rejections: push.rejections, items: push.items, streamRefusal: streamRefusal)
    }

    private func decode(_ body: ByteBuffer, _ format: PushFormat, _ attempt: Attempt) throws(APIError) -> DecodedPush {
        let result = body.withUnsafeReadableBytes { bytes in
            Result { () throws(APIError) in
                try format.decode(bytes, of: attempt.request, limits: attempt.tenantLimits, options: options, now: clock.now())
            }
        }
        switch result {
        case .success(var push):
            if !push.refusals.isEmpty && hook.redacts(attempt.tenantLimits) {
                push.refusals = push.refusals.map { _ in RejectionReason.duplicateLabel.explanation }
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

    /// The ingest rules come first: validation quotes labels, truncates values and derives fields from them.
    private func prepare(_ push: inout DecodedPush, _ attempt: Attempt) throws(APIError) -> (PushVerdict, IngestHook.Receipt) {
        let receipt = try hook.apply(to: &push.entries, tenant: attempt.tenant, limits: attempt.tenantLimits)
        push.items?.removeRows(receipt.droppedRows)
        var verdict = attempt.tenantLimits.validator.validate(&push, now: clock.now())
        let filter = StreamFilter(identity: attempt.identity, tenant: attempt.tenant, enforcedLabels: attempt.limits.enforcedLabels)
        filter.apply(to: &push, &verdict)
        // A regular expression of the OTLP rules or the selectors may have been interrupted.
        do throws(BudgetError) { try Budget.check() } catch { throw APIError(push: error) }
        // Lines lie in memory once more until they are in the head.
        try Budget.current?.memory.reserve(push: push.decodedBytes)
        metrics.refusedEntries(verdict.refusedLines, reason: "invalid")
        return (verdict, receipt)
    }

    /// - Returns: why some streams were not stored, if so.
    private func store(_ push: inout DecodedPush, _ verdict: PushVerdict, _ attempt: Attempt, bodyBytes: Int) async throws -> APIError? {
        let now = clock.now()
        let tenant = attempt.tenant
        let limits = attempt.limits
        if attempt.request.header(ImportHeader.name) == "1" { try await onImport.withLock { $0 }?(push.entries, tenant) }
        // Before the rate limits, whose buckets a push that is rejected anyway must not drain.
        var unstoredBytes = push.entries.byteCount
        do throws(IngestionLedger.QuotaExceeded) { try ledger.charge(unstoredBytes, to: tenant, quota: limits.dailyIngestionQuota) } catch {
            metrics.refusedEntries(verdict.lines, reason: "quota")
            record(.quota, entries: verdict.lines, RejectionReason.quota.explanation, attempt)
            throw error
        }
        defer { ledger.refund(unstoredBytes, to: tenant) }
        if let refusal = admission.admit(verdict, limits, tenant: tenant, servers: store.cluster.work.living.count, now: now) {
            metrics.refusedEntries(verdict.lines, reason: "rate_limited")
            record(.rateLimited, entries: verdict.lines, refusal.message, attempt)
            throw refusal
        }
        let (refusal, refused) = admission.removeRefused(&push, limits, tenant: tenant, store: store, now: now)
        metrics.refusedEntries(refused, reason: "stream_limited")
        let (entries, bytes) = (push.entries.count, push.entries.byteCount)
        do throws(StorageError) { try await deletes.append(push.entries, tenant: tenant) } catch {
            let failure = APIError(error)
            metrics.refusedEntries(entries, reason: "unavailable")
            if error.kind == .overloaded { bounds.refused(.pushQueue) }
            record(error.kind == .overloaded ? .overloaded : .unavailable, entries: entries, failure.message, attempt)
            throw failure
        }
        unstoredBytes -= bytes
        metrics.pushed(entries: entries, bytes: bytes, bodyBytes: bodyBytes)
        tenantMetrics.pushed(tenant, entries: entries, bytes: bytes)
        return refusal
    }

    private func record(_ reason: RejectionReason, entries: Int, _ message: String, _ attempt: Attempt) {
        let source = Rejection.Source(attempt.request, tenant: attempt.tenant, credential: attempt.identity.name, reason: reason)
        rejections.record(source, entries: entries, message: message, now: clock.now())
    }
}
