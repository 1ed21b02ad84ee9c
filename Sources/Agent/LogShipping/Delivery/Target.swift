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
    /// Batches that were offered after the queue had finished.
    private let late = Mutex<[Batch]>([])

    /// - Parameter queue: the buffer of the configuration before a reload.
    init(_ options: TargetOptions, world: World, metrics: Metrics, queue: TargetQueue? = nil) throws(DiskError) {
        (self.options, self.world, self.metrics) = (options, world, metrics)
        http = HTTPClient(connectionsMax: 1, tls: options.tls)
        self.queue = if let queue { queue.batches } else { try TargetQueue(options, world: world, metrics: metrics).batches }
    }

    /// Whether the last attempt was answered.
    var isUp: Bool { wasUp.load(ordering: .relaxed) }

    var isEmpty: Bool { queue.bytes == 0 }

    /// Takes a batch; waits while the target holds as much as it may. `stored` is called once it is safe: on the server, or on our disk.
    ///
    /// - Returns: false when the target stops before there was room; the batch is ``unsent`` then.
    func offer(_ batch: Batch, stored: @escaping @Sendable () -> Void) -> Bool {
        let isDurable = options.bufferFolder != nil
        let (source, entries, name, metrics) = (batch.source, batch.entries, options.name, metrics)
        while true {
            let hasRoom = queue.waitForRoom(for: batch, bytesMax: isDurable ? options.bufferBytes : options.memoryBytes)
            // At a stop, what cannot be read again goes to the buffer even if that is full.
            guard hasRoom || isDurable && !batch.comesAgain else { break }
            do throws(DiskError) {
                let isTaken = try queue.append([batch]) { [weak self] wasSent in
                    self?.updateQueueBytes()
                    if !wasSent { metrics.account(RecordCounts(rejected: entries, pending: -entries), source: source, target: name) }
                    if !isDurable { stored() }
                }
                guard isTaken else { break }
                updateQueueBytes()
                if isDurable { stored() }
                return true
            } catch {
                metrics.add("logship_buffer_failures_total", [("target", options.name)])
                world.say("target \(options.name): \(error); retrying in a second")
                guard hasRoom else { break }
                queue.waitUntilFinished(nanoseconds: .nanosecondsPerSecond)
            }
        }
        late.withLock { $0.append(batch) }
        return false
    }

    private func updateQueueBytes() { metrics.set("logship_queue_bytes", [("target", options.name)], Double(queue.bytes)) }

    /// No batch will come any more. What waits is sent up to `deadline`; then ``run()`` ends.
    func stop(by deadline: Timestamp) { queue.stop(within: deadline.saturatingSubtract(world.clock.now())) }

    /// Waits until ``run()`` has ended; how many batches are left in memory, unsent.
    func finish() -> Int {
        queue.waitUntilFinished()
        return unsent.count
    }

    /// After ``finish()``: the batches that are neither delivered nor on disk.
    var unsent: [Batch] { queue.unsent + late.withLock { $0 } }

    /// Prepares the queue, which the target before a reload may have used.
    func resume() { queue.resume(retry: options.backoff) }

    /// Takes what an agent before could not send, whether there is room or not.
    func adopt(_ batch: Batch) {
        do throws(DiskError) { try queue.append([batch]) } catch { queue.appendInMemory([batch]) }
    }

    /// Sends until it is stopped.
    func run() {
        queue.run(send)
        updateQueueBytes()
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
        if batch.mayBeJoined { request.headers.append(HTTPHeader(JoinHeader.name, "true")) }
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
    }

    /// Says once that the target is away, and once that it is back.
    private func tell(isUp: Bool, _ reason: String = "") {
        let was = wasUp.exchange(isUp, ordering: .relaxed)
        metrics.set("logship_target_up", [("target", options.name)], isUp ? 1 : 0)
        if was && !isUp { world.say("cannot push to target \(options.name) (\(options.url)), retrying: \(reason)") }
        if !was && isUp { world.say("target \(options.name) is available again") }
    }
}
