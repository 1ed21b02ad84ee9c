import APIParameters
import HTTPServer
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import NIOWebSocket
import ServerConfig
import ServerSupport
import Synchronization
import TenantData
import WorkScheduling

/// Runs tails: history first, then what is pushed, until the client goes, the time is over, or the server stops.
final class TailService: Sendable {
    /// One tail that was let in.
    struct Tail: Sendable {
        fileprivate let query: CheckedQuery<LogQueryRequest>
        fileprivate let demands: (history: RowDemand, live: RowDemand)
        fileprivate let queries: QueryService
        fileprivate let parameters: TailParameters
        fileprivate let flags: EncodingFlags
        fileprivate let trace: QueryTrace
        fileprivate let watch: AccessWatch
        fileprivate let place: TailPlaces.Place

        fileprivate var tenant: String { trace.scope.tenants[0] }
    }

    /// The history of a tail and the feed that continues it. The feed ends with this object, should the upgrade fail.
    final class Subscription: Sendable {
        /// Released after the history, or the tail would keep its heads and segments for an hour.
        fileprivate let snapshot: Mutex<(any LogSnapshot)?>
        fileprivate let feed: TailFeed

        fileprivate init(_ snapshot: any LogSnapshot, feed: TailFeed) {
            self.snapshot = Mutex(snapshot)
            self.feed = feed
        }
    }

    /// Why a tail ended.
    private enum End: Error {
        case clientGone
        case timeIsOver
        case incomplete(String)
        case failed(String)
        /// Its credential no longer holds.
        case revoked(String)
    }

    /// Called on the tails' thread before each batch, so that a test can make one slow.
    let onBatch = Mutex<(@Sendable (Budget) -> Void)?>(nil)
    private let source: QueryDataSource
    private let places = TailPlaces()
    private let clock: WallClock
    private let metrics: ServerMetrics
    private let durationMax: Int64
    private let bufferBytes: Int
    private let memory: MemoryPool
    /// Nanoseconds for the pipeline of one delivery: all tails share a thread.
    private static let deliveryTimeout = 10 * Int64.nanosecondsPerSecond

    init(_ config: Config, source: QueryDataSource, scheduler: WorkScheduler, clock: WallClock, metrics: ServerMetrics) {
        memory = scheduler.pools.tails
        self.source = source
        self.clock = clock
        self.metrics = metrics
        durationMax = config.query.tailMaxDuration
        bufferBytes = config.query.tailBuffer
    }

    /// Everything a tail can be refused for.
    ///
    /// - Throws: ``APIError`` 400 for the query, 429 when the tenant has too many tails, 503 when the server stops.
    /// - Parameter queries: with the limits of the tenant.
    func admit(_ parameters: TailParameters, for trace: QueryTrace, flags: EncodingFlags, queries: QueryService, watch: AccessWatch)
        throws(APIError) -> Tail
    {
        let (query, history, live) = try queries.tailed(parameters, flags: flags)
        return Tail(
            query: query, demands: (history, live), queries: queries, parameters: parameters, flags: flags, trace: trace, watch: watch,
            place: try places.take(trace.scope.tenants[0], of: trace.scope.limits.maxConcurrentTailRequests))
    }

    /// Call it before the upgrade: a line that is pushed after it must be in the feed, since the history has a start and a limit.
    ///
    /// - Throws: ``APIError`` 503 when entries of peers may be missing from the history.
    func subscribe(_ tail: Tail) async throws(APIError) -> Subscription {
        var history = tail.demands.history
        if tail.parameters.history == .all { history.limit = nil }
        let (snapshot, feed) = try await source.follow(
            in: tail.trace.scope, history: history, live: tail.demands.live, bufferBytes: bufferBytes, pool: memory)
        return Subscription(snapshot, feed: feed)
    }

    func run(_ tail: Tail, _ subscription: Subscription, on socket: WebSocketConnection) async {
        guard places.occupy(tail.place, socket) else { return socket.drop() }
        metrics.tailBegan()
        let feed = subscription.feed
        let outbox = TailOutbox(bytesMax: bufferBytes, delay: tail.parameters.delay, clock: clock, memory: memory)
        let work = tail.queries.work(.tail, tenant: tail.tenant)
        await withTaskGroup(of: End.self) { group in
            group.addTask { await self.follow(feed, tail, into: outbox, work) }
            group.addTask(executorPreference: work.executor) { await self.send(tail, from: subscription, outbox, to: socket) }
            // Not on the tails' thread, which a slow pipeline may occupy.
            group.addTask {
                await socket.untilClosed()
                return .clientGone
            }
            group.addTask { await Self.watchAccess(of: tail) }
            if durationMax > 0 {
                group.addTask { [durationMax] in
                    try? await Task.sleep(for: .nanoseconds(durationMax))
                    return .timeIsOver
                }
            }
            let end = await group.next()
            group.cancelAll()
            // The group waits for every task, and who sends or waits for the socket goes on only when it is closed.
            switch end {
            case .clientGone, nil: socket.drop()
            case .timeIsOver: await socket.close(.unexpectedServerError, "reached tail max duration limit")
            case .incomplete(let reason):
                await socket.close(WebSocketErrorCode(codeNumber: TailResponse.incompleteCloseCode), "lines may be missing: " + reason)
            case .failed(let reason): await socket.close(.unexpectedServerError, reason)
            case .revoked(let reason): await socket.close(.policyViolation, reason)
            }
        }
        feed.end()
        metrics.tailEnded(dropped: outbox.droppedCount)
        places.leave(tail.place)
    }

    /// Drops every tail without a close frame: Grafana and logcli come back only after 1006. No new ones are let in.
    func stop() { places.close() }

    private static func failed(_ error: any Error) -> End { .failed((error as? APIError)?.message ?? "\(error)") }

    /// Returns why the tail must not go on.
    private static func denial(of tail: Tail) async -> End? {
        do throws(APIError) { try await tail.watch.check() } catch {
            return error.status == 499 ? .failed(error.message) : .revoked(error.message.trimmingSpaces())
        }
        return nil
    }

    /// Ends a quiet tail too.
    private static func watchAccess(of tail: Tail) async -> End {
        while (try? await Task.sleep(for: .nanoseconds(AccessWatch.interval))) != nil {
            if let end = await denial(of: tail) { return end }
        }
        return .clientGone
    }

    private func follow(_ feed: TailFeed, _ tail: Tail, into outbox: TailOutbox, _ work: Work) async -> End {
        do {
            return try await work.run {
                var live = try LiveTail(tail.query.request.query, categorizeLabels: tail.flags.categorizeLabels)
                live.identifiesEntries = tail.parameters.history != nil
                while let delivery = await feed.next() {
                    work.budget.setTimeout(Self.deliveryTimeout)
                    onBatch.withLock { $0 }?(work.budget)
                    let lines = try delivery.lines(through: &live)
                    outbox.add(lines, dropped: delivery.dropped(for: live), unnamed: delivery.droppedUnnamed(for: live))
                    work.budget.setTimeout(0)
                    await Task.yield()
                }
                return feed.gapReason.map(End.incomplete) ?? .clientGone
            }
        } catch { return Self.failed(error) }
    }

    private func send(_ tail: Tail, from held: Subscription, _ outbox: TailOutbox, to socket: WebSocketConnection) async -> End {
        do {
            if let failure = try await sendHistory(tail, from: held, to: socket) { return failure }
            try await outbox.drain { try await Self.send($0, of: tail, to: socket) }
        } catch { return error as? End ?? .clientGone }
        return .clientGone
    }

    /// - Throws: ``End`` if the tail must not go on, and another error when the client is gone.
    private static func send(_ message: TailResponse, of tail: Tail, to socket: WebSocketConnection) async throws {
        if let end = await denial(of: tail) { throw end }
        var describer = tail.flags.hasReading ? EntryDescriber() : nil
        try await socket.send(message.json(tail.flags) { describer?.json(of: $0, in: $1) })
        let entries = message.streams.lazy.flatMap(\.entries)
        tail.trace.delivered(lines: entries.count, bytes: entries.reduce(0) { $0 + $1.line.count })
    }

    /// Returns why the history cannot be read, and throws when the client is gone.
    private func sendHistory(_ tail: Tail, from held: Subscription, to socket: WebSocketConnection) async throws -> End? {
        guard let snapshot = held.snapshot.withLock({ $0.take() }) else { return nil }
        let (queries, source): (_, QueryService.Source) = (tail.queries, { _ in QueryService.Input(snapshot) })
        var export: EntryExport?
        do { if tail.parameters.history == .all { export = try queries.exportAll(tail.query) } } catch { return Self.failed(error) }
        repeat {
            let work = queries.work(.query, tenant: tail.tenant)
            defer { withExtendedLifetime(work) {} }
            let history: [TailLine]
            do {
                if let next = export {
                    let (page, statistics) = try await work.run { try await queries.page(of: next, over: source, in: work) }
                    export?.advance(by: page, statistics)
                    history = page.lines
                } else {
                    history = TailLine.ascending(try await work.run { try await queries.lines(tail.query, over: source, in: work) })
                }
            } catch { return Self.failed(error) }
            for start in stride(from: 0, to: history.count, by: TailBacklog.messageLinesMax) {
                let lines = history[start..<min(start + TailBacklog.messageLinesMax, history.count)]
                try await Self.send(TailResponse(lines), of: tail, to: socket)
            }
        } while export?.status.isEnd == false
        var end = TailResponse()
        end.endsHistory = true
        if tail.parameters.history != nil { try await socket.send(end.json(tail.flags)) }
        return nil
    }
}
