import LogModel
import LogParsing

/// Follows the logs of a daemon's containers. A thread per container receives bytes; this source's thread parses them and keeps the cursors.
final class DockerSource: Source {
    /// What the other threads hand over.
    private struct Inbox {
        enum Item: Sendable {
            case bytes([UInt8])
            case end((any Error)?)
        }

        var items: [(container: String, item: Item)] = []
        var bytes = 0
        var started: Set<String> = []
        /// Start events may have been missed.
        var hasGap = false
    }

    private struct Container {
        var log: ContainerLog
        var name = ""
        var state = ""
        var seenAt: Timestamp
        var lastByteAt: Timestamp = 0
        var isListed = false
        var isFollowed = false
        /// A response that began after the container had stopped is, or will be, its whole log.
        var isComplete = false
        var failure: String?
    }

    private let options: DockerOptions
    private var flow: SourceFlow
    private let client: DockerClient
    private let (name, statePath): (String, String)
    private let lineBytesMax: Int
    private let inbox = Monitor(Inbox())
    private var containers: [String: Container] = [:]
    private var nextSlot = 0
    /// At the first start: stopped containers are not read before this time.
    private var firstStart: Timestamp?
    private var inherited: [String: Int64] = [:]
    private var (listedAt, savedAt): (Timestamp, Timestamp) = (0, 0)
    private var saved: [UInt8] = []
    private var listFailure: String?

    private static let inboxBytesMax = 4 << 20
    private static let stoppedReadersMax = 8
    private static let day = 86_400 * Timestamp.nanosecondsPerSecond

    init(_ options: DockerOptions, _ place: SourcePlace) throws {
        (self.options, flow, name, lineBytesMax) = (options, place.flow, place.flow.name, place.lineBytesMax)
        client = DockerClient(options: options, isStopping: flow.isStopping)
        statePath = "\(place.stateFolder)/\(name).containers.json"
        guard let bytes = try flow.world.disk.readWhole(statePath) else {
            firstStart = now
            inherited = try options.positionsFrom.map { try PromtailPositions.read($0) } ?? [:]
            return
        }
        let remedy = "read running containers from their beginning"
        let state = try StateFile.read(bytes, path: statePath, version: 1, remedy: remedy)
        for (identifier, value) in state["containers"]?.object ?? [] {
            let earlier = state["earlier"]?[identifier]?.integer ?? 0
            let numbers = (value.array ?? []).compactMap(\.integer)
            guard numbers.count >= 4, (numbers.prefix(5) + [earlier]).allSatisfy({ (0..<1 << 62).contains($0) }) else {
                throw ConfigError("\(statePath) is corrupt; remove it to \(remedy)")
            }
            let place = numbers.count == 6 ? LinePlaces.Place(start: numbers[4], time: numbers[5]) : nil
            let cursor = ContainerCursor(time: numbers[1], count: numbers[2], earlier: earlier, position: numbers[3], place: place)
            add(identifier, at: cursor, seenAt: numbers[0])
        }
    }

    private var now: Timestamp { flow.world.clock.now() }

    private func add(_ identifier: String, at cursor: ContainerCursor, seenAt: Timestamp) {
        nextSlot += 1
        containers[identifier] = Container(
            log: ContainerLog(identifier, slot: nextSlot, at: cursor, lineBytesMax: lineBytesMax), seenAt: seenAt)
        flow.begin(slot: nextSlot, at: cursor.place)
    }

    func run() {
        watchEvents()
        while !flow.isOver {
            _ = inbox.wait(nanoseconds: 100_000_000) { $0.items.isEmpty && $0.started.isEmpty ? nil : true }
            let received = inbox.change { exchange(&$0, with: Inbox()) }
            for (identifier, item) in received.items { take(item, of: identifier) }
            for identifier in received.hasGap ? Set(containers.keys) : received.started { containers[identifier]?.isComplete = false }
            if !received.started.isEmpty || Double(now - listedAt) >= options.refreshSeconds * 1e9 { list() }
            for (identifier, container) in containers where container.isListed && !container.isFollowed && container.failure == nil {
                if container.state != "running" { follow(identifier) }
            }
            for container in containers.values where container.log.holdsText {
                let wait = container.isFollowed ? PartialLineWait.withWriterSeconds : PartialLineWait.withoutWriterSeconds
                if Double(now - container.lastByteAt) / 1e9 >= wait { container.log.flush(&flow, all: true) }
            }
            flow.tick()
            commit(force: false)
        }
        flow.suspend(endedSlots: containers.values.map(\.log.slot))
    }

    func finish() { commit(force: true) }

    /// Events make short-lived containers visible in time. Listing works without them, and reports an unavailable daemon.
    private func watchEvents() {
        OwnThread.start { [client, inbox] in
            while !client.isStopping() {
                var (events, hasFailed) = (JSONDocuments(), false)
                do {
                    try client.startEvents { part in
                        events.take(part) { text in
                            let identifier = (try? JSONValue(parsing: Array(text)))?["Actor"]?["ID"]?.string ?? ""
                            inbox.change { _ = $0.started.insert(identifier) }
                            return true
                        }
                    }
                } catch { hasFailed = true }
                OwnThread.sleep(seconds: hasFailed ? 5 : 1)
                if !hasFailed { inbox.change { $0.hasGap = true } }
            }
        }
    }

    private func list() {
        defer { listedAt = now }
        let listed: [JSONValue]
        let networks: [JSONValue]
        do {
            (listed, networks) = (try client.containers(), DockerLabels.needsNetworks(options.relabeling) ? try client.networks() : [])
        } catch {
            if flow.isOver { return }
            flow.metrics.add("logship_discovery_failures_total", [("source", name)])
            let remedy = "Check that Docker runs, and that logship's user may open its socket"
            flow.health.record(.discovery, of: options.host, SourceProblem("\(error)", remedy: remedy))
            if exchange(&listFailure, with: "\(error)") == nil { say("cannot list the containers of \(options.host), retrying: \(error)") }
            return
        }
        flow.health.record(.discovery, of: options.host, nil)
        if listedAt != 0 { recordContainerHealth() }
        let hadFailed = exchange(&listFailure, with: nil) != nil
        if hadFailed { say("\(options.host) is available again") }
        for identifier in containers.keys { containers[identifier]?.isListed = false }
        for description in listed {
            guard let identifier = description["Id"]?.string else { continue }
            let state = description["State"]?.string ?? "running"
            if containers[identifier] == nil { add(identifier, at: firstCursor(identifier, state), seenAt: now) }
            guard var container = containers[identifier] else { continue }
            if hadFailed || container.state != state || container.failure != nil { container.isComplete = false }
            (container.name, container.state, container.seenAt, container.isListed) = (DockerLabels.name(of: description), state, now, true)
            container.log.labels = ["stdout", "stderr"].map {
                DockerLabels.labels(of: description, stream: $0, base: flow.baseLabels, networks: networks, options.relabeling)
            }
            containers[identifier] = container
            follow(identifier)
        }
        firstStart = nil
        forgetRemoved()
        flow.metrics.set(
            "logship_discovered_targets", [("source", name)],
            Double(containers.values.count { $0.isListed && $0.log.labels != [nil, nil] }))
    }

    /// Records the outcome of the attempts since the previous listing.
    private func recordContainerHealth() {
        var problems: [String: SourceProblem] = [:]
        var notes: [String] = []
        for container in containers.values where container.isListed && !container.isFollowed {
            guard let failure = container.failure else { continue }
            // Such as the logging driver `none`, which somebody has chosen.
            if failure.contains("does not support reading") {
                notes.append("Skipped container \(container.name): \(failure)")
            } else {
                problems["container \(container.name)"] = SourceProblem(failure, remedy: "Check `docker logs` for this container")
            }
        }
        flow.health.recordRound(.read, problems)
        flow.health.setNotes(notes)
    }

    private func firstCursor(_ identifier: String, _ state: String) -> ContainerCursor {
        guard let firstStart else { return ContainerCursor() }
        if let seconds = inherited["cursor-" + identifier] {
            return ContainerCursor(time: min(seconds.saturatingMultiply(by: .nanosecondsPerSecond), now))
        }
        return ContainerCursor(time: state == "running" ? 0 : firstStart)
    }

    /// A container may only have left the filters, so its cursor is kept for a while.
    private func forgetRemoved() {
        let gone = containers.filter { !$0.value.isListed && !$0.value.isFollowed && $0.value.log.isStored }.sorted {
            $0.value.seenAt > $1.value.seenAt
        }
        for (index, (identifier, container)) in gone.enumerated() where index >= 1000 || now - container.seenAt > 8 * Self.day {
            containers[identifier] = nil
            flow.end(slot: container.log.slot)
        }
    }

    private func follow(_ identifier: String) {
        guard let container = containers[identifier], !container.isFollowed, !container.isComplete, container.log.labels != [nil, nil]
        else { return }
        let isStopped = container.state != "running"
        if isStopped && containers.values.count(where: { $0.isFollowed && $0.isComplete && $0.state == "exited" }) >= Self.stoppedReadersMax
        {
            return
        }
        containers[identifier]?.isFollowed = true
        containers[identifier]?.isComplete = isStopped
        OwnThread.start { [client, inbox, since = container.log.resume()] in
            var failure: (any Error)?
            do {
                try client.logs(of: identifier, since: since) { part in
                    while inbox.wait(nanoseconds: 200_000_000, { $0.bytes < Self.inboxBytesMax ? true : nil }) == nil {
                        if client.isStopping() { return false }
                    }
                    inbox.change { inbox in
                        inbox.items.append((identifier, .bytes(Array(part))))
                        inbox.bytes += part.count + 64
                    }
                    return !client.isStopping()
                }
            } catch { failure = error }
            inbox.change { $0.items.append((identifier, .end(failure))) }
        }
    }

    private func take(_ item: Inbox.Item, of identifier: String) {
        guard let container = containers[identifier] else { return }
        switch item {
        case .bytes(let part):
            container.log.take(part, &flow)
            containers[identifier]?.lastByteAt = now
        case .end(let error):
            if error == nil { container.log.end(&flow) }
            // A container that was removed has no log any more.
            let isGone = [404, 409].contains((error as? DockerClient.Failure)?.status) || flow.isOver
            let failure = isGone ? nil : container.log.failure ?? error.map { "\($0)" }
            (containers[identifier]!.isFollowed, containers[identifier]!.failure) = (false, failure)
            guard let failure else { return }
            flow.metrics.add("logship_container_failures_total", [("source", name)])
            if failure != container.failure { say("cannot read the log of \(container.name), retrying: \(failure)") }
        }
    }

    private func say(_ message: String) { flow.world.say("source \(name): \(message)") }

    private func commit(force: Bool) {
        let progress = flow.batcher.ledger.takeProgress()
        if !progress.isEmpty {
            for container in containers.values { if let reached = progress[container.log.slot] { container.log.commit(reached) } }
        }
        guard flow.show == nil, firstStart == nil, force || now - savedAt >= Timestamp.nanosecondsPerSecond else { return }
        savedAt = now
        let members = containers.sorted { $0.key < $1.key }.map { identifier, container in
            let cursor = container.log.stored
            let numbers =
                [container.seenAt / Self.day * Self.day, cursor.time, cursor.count, cursor.position]
                + (cursor.place.map { [$0.start, $0.time] } ?? [])
            return (identifier, JSONValue.array(numbers.map { .number("\($0)") }))
        }
        let earlier = containers.filter { $0.value.log.stored.earlier > 0 }.sorted { $0.key < $1.key }.map { identifier, container in
            (identifier, JSONValue.number("\(container.log.stored.earlier)"))
        }
        let bytes = StateFile.bytes(version: 1, [("containers", .members(members)), ("earlier", .members(earlier))])
        if bytes != saved && StateFile.write(bytes, to: statePath, source: name, flow.delivery) { saved = bytes }
    }
}
