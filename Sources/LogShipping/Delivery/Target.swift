import HTTPTransport
import LogModel
import ObjectStores

/// Sends batches to one server, one after another, each until the server has stored or rejected it. Its thread is ``run()``.
final class Target: Sendable {
    private struct State {
        var queue = SendQueue()
        var nextNumber: UInt64 = 1
        /// No batch comes any more; what waits is sent until then.
        var stopAt: Timestamp?
        var isFinished = false
        var isUp = true
    }

    let options: TargetOptions
    private let http: HTTPClient
    private let buffer: DiskBuffer?
    private let state: Monitor<State>
    private let world: World
    private let metrics: Metrics

    init(_ options: TargetOptions, world: World, metrics: Metrics) throws(DiskError) {
        self.options = options
        self.world = world
        self.metrics = metrics
        http = HTTPClient(connectionsMax: 1, tls: options.tls)
        var initial = State()
        if let folder = options.bufferFolder {
            let buffer = try DiskBuffer(world.disk, folder: folder)
            for entry in buffer.waiting() {
                initial.queue.append(SendQueue.Waiting(number: entry.number, lane: "", entry: entry))
                initial.nextNumber = entry.number + 1
            }
            self.buffer = buffer
        } else {
            buffer = nil
        }
        state = Monitor(initial)
    }

    /// Whether the last attempt was answered.
    var isUp: Bool { state.withLock { $0.isUp } }

    /// Takes a batch; waits while the target holds as much as it may. `stored` is called once it is safe: on the server, or on our disk.
    ///
    /// - Returns: false when the target stops before there was room; the batch is not taken then.
    func offer(_ batch: Batch, stored: @escaping @Sendable () -> Void) -> Bool {
        while true {
            let number = state.wait { state -> UInt64? in
                if state.isFinished { return 0 }
                guard state.queue.hasRoom(for: batch.body.count, batch.lane, max: buffer == nil ? options.memoryBytes : options.bufferBytes)
                else { return nil }
                state.nextNumber += 1
                return state.nextNumber - 1
            }
            guard let number, number > 0 else { return false }
            guard let buffer else {
                return state.change { state in
                    if state.isFinished { return false }
                    state.queue.append(SendQueue.Waiting(number: number, lane: batch.lane, batch: batch, stored: stored))
                    return true
                }
            }
            do throws(DiskError) {
                let entry = try buffer.append(batch, number: number)
                state.change { $0.queue.append(SendQueue.Waiting(number: number, lane: batch.lane, entry: entry)) }
                stored()
                return true
            } catch {
                metrics.add("logship_buffer_failures_total", [("target", options.name)])
                world.say("target \(options.name): \(error); trying again in a second")
                if state.wait(nanoseconds: Timestamp.nanosecondsPerSecond, { $0.isFinished ? true : nil }) != nil { return false }
            }
        }
    }

    /// No batch will come any more. What waits is sent up to `deadline`; then ``run()`` ends.
    func stop(by deadline: Timestamp) {
        state.change { $0.stopAt = deadline }
    }

    /// Waits until ``run()`` has ended; how many batches are left in memory, unsent.
    func finish() -> Int {
        state.wait { $0.isFinished ? $0.queue.waiting.count { $0.batch != nil } : nil } ?? 0
    }

    /// After ``finish()``: what is left that no source reads again.
    var unsent: [Batch] { state.withLock { $0.queue.waiting.compactMap(\.batch).filter { !$0.comesAgain } } }

    /// Takes what an agent before could not send, whether there is room or not.
    func adopt(_ batches: [Batch]) {
        state.change { state in
            for batch in batches {
                state.queue.append(SendQueue.Waiting(number: state.nextNumber, lane: batch.lane, batch: batch))
                state.nextNumber += 1
            }
        }
    }

    /// Sends until it is stopped.
    func run() {
        while let waiting = next() {
            if let batch = batch(of: waiting) {
                switch deliver(batch, waits: false) {
                case .done: break
                case .stopped:
                    state.change { $0.isFinished = true }
                    return
                case .limited(let pause):
                    state.withLock { $0.queue.rest(waiting.lane, until: world.clock.now() + Int64(pause * 1e9)) }
                    continue
                }
            }
            if let entry = waiting.entry { buffer?.remove(entry) }
            state.change { state in
                state.queue.remove(waiting.number)
                metrics.set("logship_queue_bytes", [("target", options.name)], Double(state.queue.bytes))
            }
            waiting.stored?()
        }
        state.change { $0.isFinished = true }
    }

    private func next() -> SendQueue.Waiting? {
        while true {
            let now = world.clock.now()
            let found = state.wait(nanoseconds: 100_000_000) { state -> SendQueue.Waiting?? in
                if let stopAt = state.stopAt, now >= stopAt { return .some(nil) }
                switch state.queue.next(now) {
                case .send(let waiting): return waiting
                case .rest: return nil
                case .nothing: return state.stopAt == nil ? nil : .some(nil)
                }
            }
            if let found { return found }
        }
    }

    private func batch(of waiting: SendQueue.Waiting) -> Batch? {
        if let batch = waiting.batch { return batch }
        guard let entry = waiting.entry, let buffer else { return nil }
        while true {
            do throws(DiskError) {
                if let batch = try buffer.read(entry) { return batch }
                buffer.setAside(entry)
                metrics.add("logship_buffer_damaged_total", [("target", options.name)])
                world.say("target \(options.name): batch \(entry.number) in \(buffer.folder) is damaged and was set aside")
                return nil
            } catch {
                world.say("target \(options.name): \(error); trying again in a second")
                if state.wait(nanoseconds: Timestamp.nanosecondsPerSecond, { $0.stopAt != nil ? true : nil }) != nil { return nil }
            }
        }
    }

    private enum Delivered {
        /// Stored or rejected.
        case done
        /// The time to stop has come.
        case stopped
        /// The server wants no more of this source for so many seconds.
        case limited(Double)
    }

    /// Tries until the server has stored or rejected it.
    ///
    /// - Parameter waits: whether to wait here where a limit is met.
    private func deliver(_ batch: Batch, waits: Bool) -> Delivered {
        var attempt = 0
        let labels = [("target", options.name)]
        while true {
            let began = world.clock.now()
            let outcome = push(batch)
            metrics.add("logship_request_milliseconds_total", labels, Int((world.clock.now() - began) / 1_000_000))
            metrics.add("logship_requests_total", labels)
            switch outcome {
            case .stored:
                tell(isUp: true)
                metrics.add("logship_sent_entries_total", labels, batch.entries)
                metrics.add("logship_sent_bytes_total", labels, batch.lineBytes)
                metrics.set("logship_last_success_seconds", labels, Double(world.clock.now() / Timestamp.nanosecondsPerSecond))
                return .done
            case .rejected(let reason, let rejected):
                tell(isUp: true)
                metrics.add("logship_sent_entries_total", labels, batch.entries - rejected)
                reject(rejected, reason)
                return .done
            case .tooLarge(let reason):
                tell(isUp: true)
                guard let halves = BatchSplit.halves(batch) else {
                    reject(batch.entries, reason)
                    return .done
                }
                // One half may be stored: both are seen through.
                for half in halves { if case .stopped = deliver(half, waits: true) { return .stopped } }
                return .done
            case .limited(let reason, let retryAfter):
                attempt = state.withLock { $0.queue.limited(batch.lane) }
                metrics.add("logship_batch_retries_total", labels)
                if attempt == 1 {
                    world.say(
                        "target \(options.name) takes no more\(batch.lane.isEmpty ? "" : " of source \(batch.lane)") for now: \(reason)")
                }
                let pause = options.backoff.pause(attempt: attempt, retryAfter: retryAfter, random: world.random())
                if !waits { return .limited(pause) }
                guard rest(seconds: pause) else { return .stopped }
            case .later(let reason, let retryAfter):
                attempt += 1
                metrics.add("logship_batch_retries_total", labels)
                tell(isUp: false, reason)
                guard rest(seconds: options.backoff.pause(attempt: attempt, retryAfter: retryAfter, random: world.random())) else {
                    return .stopped
                }
            }
        }
    }

    private func push(_ batch: Batch) -> PushOutcome {
        var headers = [HTTPHeader("Content-Type", "application/x-protobuf"), HTTPHeader("User-Agent", "logship")] + options.headers
        if !batch.tenant.isEmpty {
            headers.removeAll { $0.name.lowercased() == "x-scope-orgid" }
            headers.append(HTTPHeader("X-Scope-OrgID", batch.tenant))
        }
        var request = HTTPRequest(
            .post, options.url.revealed, headers: headers,
            body: batch.body, timeoutSeconds: options.timeoutSeconds)
        request.connectTimeoutSeconds = min(10, options.timeoutSeconds)
        do throws(HTTPFailure) {
            return PushOutcome(try http.send(request, bodyMax: 1 << 20), batch: batch, now: world.clock.now())
        } catch {
            return .later(reason: "\(error)", retryAfterSeconds: nil)
        }
    }

    private func reject(_ entries: Int, _ reason: String) {
        metrics.add("logship_dropped_entries_total", [("reason", DropReason.rejected.rawValue), ("target", options.name)], entries)
        world.say("target \(options.name) rejected \(entries) lines: \(reason)")
    }

    /// Says once that the target is away, and once that it is back.
    private func tell(isUp: Bool, _ reason: String = "") {
        let was = state.withLock { state in
            defer { state.isUp = isUp }
            return state.isUp
        }
        metrics.set("logship_target_up", [("target", options.name)], isUp ? 1 : 0)
        if was && !isUp { world.say("target \(options.name) does not take lines, trying again: \(reason)") }
        if !was && isUp { world.say("target \(options.name) takes lines again") }
    }

    /// Waits; false when the time to stop comes before.
    private func rest(seconds: Double) -> Bool {
        let end = world.clock.now() + Int64(seconds * 1e9)
        while true {
            let now = world.clock.now()
            if let stopAt = state.withLock({ $0.stopAt }), now >= stopAt { return false }
            if now >= end { return true }
            _ = state.wait(nanoseconds: min(end - now, 100_000_000)) { _ -> Bool? in nil }
        }
    }
}
