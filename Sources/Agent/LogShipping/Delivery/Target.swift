import Delivery
import HTTPTransport
import LogModel
import LokiAPI
import Synchronization

/// Sends batches to one server, one after another, each until the server has stored or rejected it. Its thread is ``run()``.
final class Target: Sendable {
    let options: TargetOptions
    private let http: HTTPClient
    private let queue: DeliveryQueue<Batch>
    private let wasUp = Atomic(true)
    /// Replaces the configured `Authorization` header once the credential has been read again.
    private let authorization = Mutex<HTTPHeader?>(nil)
    private let world: World
    private let metrics: Metrics
    private let buffer: TargetQueue
    private let healths: SourceHealths
    /// Batches that were left in memory when the queue had finished, or were offered later.
    private let leftovers = Mutex<[Batch]>([])
    private let hasEnded = Monitor(false)

    /// - Parameter queue: the buffer of the configuration before a reload.
    init(
        _ options: TargetOptions, world: World, metrics: Metrics, queue: TargetQueue? = nil, healths: SourceHealths? = nil
    ) throws(DiskError) {
        (self.options, self.world, self.metrics) = (options, world, metrics)
        self.healths = healths ?? SourceHealths(world: world, metrics: metrics)
        http = HTTPClient(connectionsMax: 1, tls: options.tls)
        buffer = if let queue { queue } else { try TargetQueue(options, world: world, metrics: metrics) }
        self.queue = buffer.batches
    }

    private var writer: BufferWriter { BufferWriter(options: options, queue: buffer, world: world, metrics: metrics) }

    var bufferGaps: GapReporter { buffer.gaps }

    /// Whether the last attempt was answered.
    var isUp: Bool { wasUp.load(ordering: .relaxed) }

    /// The disk space that undelivered batches take.
    var bufferedBytes: Int { queue.fileBytes }

    /// Whether batches are on disk, or are about to be.
    var needsBuffer: Bool { queue.fileBytes > 0 || !isUp && queue.bytes > 0 }

    /// By source, the lines that no source reads again, and that neither the target nor the buffer has taken.
    var unbufferedLines: [String: Int] {
        let batches = unsent + queue.messagesInMemory
        return Dictionary(batches.filter { !$0.comesAgain }.map { ($0.source, $0.entries) }, uniquingKeysWith: +)
    }

    /// Takes a batch; waits while the target holds as much as it may. `stored` is called once it is safe: on the server, or on our disk.
    ///
    /// - Returns: false when the target stops before there was room; the batch is ``unsent`` then.
    func offer(_ batch: Batch, stored: @escaping @Sendable () -> Void) -> Bool {
        let (source, entries, name, metrics) = (batch.source, batch.entries, options.name, metrics)
        // The first of its two callers counts.
        let safe = CountDown(1, stored)
        let onDisk: @Sendable () -> Void = { safe.step() }
        let completion: DeliveryQueue<Batch>.Completion = { [weak self] wasSent in
            self?.updateQueueBytes()
            if !wasSent { metrics.account(RecordCounts(rejected: entries, pending: -entries), source: source, target: name) }
            safe.step()
        }
        let hasRoom = queue.waitForRoom(for: batch, bytesMax: options.memoryBytes)
        if hasRoom, options.hasBufferSetting, !batch.comesAgain, writer.writeThrough(batch, completion: completion) {
            updateQueueBytes()
            safe.step()
            return true
        }
        if hasRoom,
            queue.appendInMemory([batch], completion: completion, onDisk: !batch.isRetained || options.hasBufferSetting ? onDisk : nil)
        {
            updateQueueBytes()
            return true
        }
        // At a stop, what cannot be read again goes to the buffer even if that is full.
        do throws(DiskError) {
            if !batch.comesAgain, try queue.append([batch], completion: completion) {
                safe.step()
                return true
            }
        } catch { world.say("target \(options.name): \(error)") }
        // The batches that were left in memory come first.
        _ = hasEnded.wait { $0 ? true : nil }
        leftovers.withLock { $0.append(batch) }
        return false
    }

    private func updateQueueBytes() { metrics.set("logship_queue_bytes", [("target", options.name)], Double(queue.bytes)) }

    /// No batch will come any more. What waits is sent up to `deadline`; then ``run()`` ends.
    func stop(by deadline: Timestamp) { queue.stop(within: deadline.saturatingSubtract(world.clock.now())) }

    /// Waits until ``run()`` has ended; how many batches are left in memory, unsent.
    ///
    /// - Parameter leavesBuffer: the process is about to exit, so batches on disk wait for the next one.
    func finish(leavesBuffer: Bool = false) -> Int {
        var patience: Int64?
        if leavesBuffer && queue.waitUntilMemoryIsEmpty() {
            let sendingTime = isUp ? BufferWriter.patience : 0
            queue.stop(within: sendingTime)
            // A push may hang until its timeout.
            patience = sendingTime + .nanosecondsPerSecond
        }
        _ = hasEnded.wait(nanoseconds: patience) { $0 ? true : nil }
        return unsent.count
    }

    /// After ``finish(leavesBuffer:)``: the batches that are neither delivered nor on disk.
    var unsent: [Batch] { leftovers.withLock { $0 } }

    /// Prepares the queue, which the target before a reload may have used.
    func resume() { queue.resume(retry: options.backoff) }

    /// Takes what an agent before could not send, whether there is room or not.
    func adopt(_ batch: Batch) {
        do throws(DiskError) { try queue.append([batch]) } catch { queue.appendInMemory([batch], onDisk: {}) }
    }

    /// Sends until it is stopped.
    func run() {
        let hasWritten = Monitor(buffer.directory == nil)
        if buffer.directory != nil {
            OwnThread.start {
                self.writer.run()
                hasWritten.change { $0 = true }
            }
        }
        queue.run(send)
        _ = hasWritten.wait { $0 ? true : nil }
        let left = queue.takeUnsent()
        leftovers.withLock { $0 = left }
        updateQueueBytes()
        hasEnded.change { $0 = true }
    }

    private func send(_ batch: Batch, failures: Int) -> DeliveryOutcome<Batch> {
        let (labels, began) = ([("target", options.name)], world.clock.now())
        let outcome = push(batch)
        metrics.add("logship_request_milliseconds_total", labels, Int((world.clock.now() - began) / 1_000_000))
        metrics.add("logship_requests_total", labels)
        switch outcome {
        case .stored:
            settle(batch, rejected: 0)
            metrics.add("logship_sent_bytes_total", labels, batch.lineBytes)
            metrics.set("logship_last_success_seconds", labels, Double(world.clock.now() / Timestamp.nanosecondsPerSecond))
        case .rejected(let reason, let rejected):
            settle(batch, rejected: rejected, reason)
        case .tooLarge(let reason):
            tell(isUp: true)
            if let halves = batch.halves { return .replace(halves) }
            settle(batch, rejected: batch.entries, reason)
        case .limited(let reason, let retryAfter):
            metrics.add("logship_batch_retries_total", labels)
            if failures == 0 {
                world.say(
                    "target \(options.name) is throttling lines\(batch.lane.isEmpty ? "" : " of source \(batch.lane)"), retrying: \(reason)"
                )
            }
            return .retry(.lane, afterSeconds: retryAfter)
        case .later(let reason, let retryAfter):
            metrics.add("logship_batch_retries_total", labels)
            tell(isUp: false, reason)
            return .retry(.receiver, afterSeconds: retryAfter)
        }
        tell(isUp: true)
        // A buffer without room does no harm while batches are delivered.
        if let directory = buffer.directory { buffer.gaps.health.record(.state, of: directory, nil) }
        return .done
    }

    private func request(_ method: HTTPRequest.Method, _ url: String, type: String, body: [UInt8], tenant: String = "") -> HTTPRequest {
        var headers = [HTTPHeader("Content-Type", type), HTTPHeader("User-Agent", "logship")] + options.headers
        if !tenant.isEmpty {
            headers.removeAll { $0.name.lowercased() == "x-scope-orgid" }
            headers.append(HTTPHeader("X-Scope-OrgID", tenant))
        }
        if let current = authorization.withLock({ $0 }) { headers = headers.map { $0.name == current.name ? current : $0 } }
        var request = HTTPRequest(method, url, headers: headers, body: body, timeoutSeconds: options.timeoutSeconds)
        request.proxy = options.proxy?.revealed
        request.connectTimeoutSeconds = min(10, options.timeoutSeconds)
        return request
    }

    /// Returns the status of the response, or nil without one. Only pushes decide whether the target is up.
    func put(_ report: AgentReport, to url: String, with http: HTTPClient) -> Int? {
        let request = request(.put, url, type: "application/json", body: Array(report.json.text.utf8))
        do throws(HTTPFailure) {
            let status = try http.send(request, bodyMax: 1 << 20).status
            if status == 401 { reloadCredential() }
            return status
        } catch { return nil }
    }

    private func push(_ batch: Batch) -> PushOutcome {
        var request = request(.post, options.url.revealed, type: "application/x-protobuf", body: batch.body, tenant: batch.tenant)
        request.headers.append(HTTPHeader(JoinHeader.name, batch.mayBeJoined ? "true" : "false"))
        do throws(HTTPFailure) {
            let response = try http.send(request, bodyMax: 1 << 20)
            if [401, 403].contains(response.status) { reloadCredential() }
            return PushOutcome(response, batch: batch, now: world.clock.now())
        } catch {
            return .later(reason: "\(error)", retryAfterSeconds: nil)
        }
    }

    private func reloadCredential() {
        do {
            guard let header = try options.credentialSecret?.header() ?? options.credentialFile?.header(on: world.disk) else { return }
            let origin = options.credentialFile?.path ?? "the secret"
            guard header.isSendable else { return world.say("target \(options.name): \(origin) contains invalid characters") }
            authorization.withLock { $0 = header }
        } catch {
            world.say("target \(options.name): cannot read the credential again: \(error)")
        }
    }

    private func settle(_ batch: Batch, rejected entries: Int, _ reason: String = "") {
        metrics.add("logship_sent_entries_total", [("target", options.name)], batch.entries - entries)
        batch.tally?.add(stored: batch.entries - entries, reason: reason, target: options.name)
        // A batch that an earlier process buffered has no source, and was read before these counters began.
        if !batch.source.isEmpty {
            let change = RecordCounts(delivered: batch.entries - entries, rejected: entries, pending: -batch.entries)
            metrics.account(change, source: batch.source, target: options.name)
        }
        if reason.isEmpty { return }
        metrics.add("logship_dropped_entries_total", [("reason", DropReason.rejected.rawValue), ("target", options.name)], entries)
        world.say("target \(options.name) rejected \(entries) lines: \(reason)")
        if entries == 0 { return }
        // The response may quote a line, and the report goes to every target.
        (batch.source.isEmpty ? buffer.gaps : healths.gaps(of: batch.source)).record(
            Gap(
                cause: .rejected, subject: "target \(options.name)",
                error: "target \(options.name) has rejected lines with status \(reason.prefix(3))",
                remedy: "See the reason in logship's log, and check the server's limits", size: Int64(entries), unit: .lines))
    }

    /// Says once that the target is away, and once that it is back.
    private func tell(isUp: Bool, _ reason: String = "") {
        let was = wasUp.exchange(isUp, ordering: .relaxed)
        metrics.set("logship_target_up", [("target", options.name)], isUp ? 1 : 0)
        if was && !isUp { world.say("cannot push to target \(options.name) (\(options.url)), retrying: \(reason)") }
        if !was && isUp { world.say("target \(options.name) is available again") }
    }
}
