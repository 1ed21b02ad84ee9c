import Delivery
import LogModel
import LogParsing
import ObjectStores
import Synchronization

/// The running sources and targets of one configuration.
public final class Agent: Sendable {
    public typealias Show = @Sendable (Record) -> Void

    /// State that the sources' threads share with the agent.
    private final class Control: Sendable {
        let isStopping = Atomic(false)
        let isReloading = Atomic(false)
        let isDelivered = Atomic(false)
        let threads = Monitor((reading: 0, running: 0))
    }

    private struct OpenSource: @unchecked Sendable {
        // Sendable: only the source's thread uses it once that has started.
        let source: any Source
        let ledger: Ledger
    }

    public let delivery: Delivery
    public let world: World
    public let config: ShipConfig
    private let show: Show?
    private let resources: SharedResources
    private let control = Control()
    private let sources: [OpenSource]
    private let unbuffered: UnbufferedLines

    /// Locks the state directory and opens all sources and targets. Nothing is read before ``start()``.
    ///
    /// - Parameter show: receives each record instead of the targets, and nothing is committed.
    public convenience init(_ config: ShipConfig, world: World = .system, metrics: Metrics = Metrics(), show: Show? = nil) throws {
        try self.init(config, world, metrics, show, SharedResources())
    }

    private init(_ config: ShipConfig, _ world: World, _ metrics: Metrics, _ show: Show?, _ resources: SharedResources) throws {
        (self.config, self.world, self.show, self.resources) = (config, world, show, resources)
        do {
            if show == nil { try resources.lock(directory: config.stateFolder, "state_dir", on: world.disk) }
            let delivery = try Delivery(config.targets, world: world, metrics: metrics, resources: resources)
            self.delivery = delivery
            unbuffered = try resources.claim("the unbuffered lines of \(Nearby.realpath(config.stateFolder))") {
                UnbufferedLines(stateFolder: config.stateFolder, world: world)
            }
            sources = try config.sources.map { [control] source in
                if show != nil && !source.kind.isReadOnly {
                    throw ConfigError(
                        "source \(source.name): --dry-run only supports sources that can be read without side effects, such as files")
                }
                var flow = SourceFlow(
                    source, delivery: delivery, limits: config.batch, lineBytesMax: config.lineBytesMax,
                    isStopping: { control.isStopping.load(ordering: .acquiring) })
                flow.show = show
                flow.nameServices(config.serviceNaming)
                let place = SourcePlace(
                    flow: flow, stateFolder: config.stateFolder, lineBytesMax: flow.readBytesMax,
                    isDelivered: { control.isDelivered.load(ordering: .acquiring) },
                    isReloading: { control.isReloading.load(ordering: .acquiring) }, resources: resources)
                return OpenSource(source: try source.kind.open(place), ledger: flow.batcher.ledger)
            }
        } catch {
            resources.release()
            throw error
        }
    }

    /// Whether every target accepted its last push.
    public var isReady: Bool { delivery.isUp }

    public func start() {
        reportUnusedBuffers()
        watchUnbufferedLines()
        delivery.start()
        control.threads.change { $0 = (sources.count, sources.count) }
        for open in sources {
            OwnThread.start { [control] in
                open.source.run()
                control.threads.change { $0.reading -= 1 }
                _ = open.ledger.settle(unless: { control.isDelivered.load(ordering: .acquiring) })
                open.source.finish()
                control.threads.change { $0.running -= 1 }
            }
        }
    }

    /// Reports the lines that the last process has lost, and notes those that this one would lose.
    private func watchUnbufferedLines() {
        guard show == nil else { return }
        for (name, gap) in unbuffered.takeGaps() {
            let isConfigured = config.sources.contains { $0.name == name }
            (isConfigured ? delivery.gaps(of: name) : delivery.bufferGaps.first)?.report(gap)
        }
        guard unbuffered.hasNotes || config.sources.contains(where: { !$0.kind.comesAgain }) else { return }
        OwnThread.start { [control, delivery, unbuffered] in
            func isOver() -> Bool { control.isDelivered.load(ordering: .acquiring) }
            while !isOver() {
                unbuffered.update(from: delivery, unless: isOver)
                OwnThread.sleep(seconds: 0.05)
            }
        }
    }

    private func reportUnusedBuffers() {
        guard show == nil else { return }
        do throws(DiskError) {
            let used = config.targets.compactMap(\.bufferFolder).map(Nearby.realpath)
            for name in try world.disk.list(config.stateFolder) where name.hasPrefix("buffer-") {
                let folder = "\(config.stateFolder)/\(name)"
                if used.contains(Nearby.realpath(folder)) { continue }
                let files = try QueueFiles(BatchFormat(), on: world.disk, directory: folder).existing()
                if files.isEmpty { continue }
                let error = "\(folder) has undelivered batches, but no target uses it"
                world.say("\(error): make it a target's `buffer.dir`, or delete it")
                delivery.bufferGaps.first?.record(
                    Gap(
                        cause: .stranded, subject: folder, error: error, remedy: "Make it a target's `buffer.dir`, or delete it",
                        size: Int64(files.reduce(0) { $0 + $1.bytes }), unit: .bytes))
            }
        } catch { world.say("\(error)") }
    }

    /// Returns whether every source has reached its end within the time.
    public func waitForSources(nanoseconds: Int64? = nil) -> Bool {
        control.threads.wait(nanoseconds: nanoseconds) { $0.reading == 0 ? true : nil } ?? false
    }

    /// Stops reading, delivers what was read and commits positions. Returns the number of batches that were not delivered in time.
    ///
    /// - Parameter leavesBuffers: it does not wait for batches that are on disk. Files would rotate unread meanwhile.
    @discardableResult
    public func stop(leavesBuffers: Bool = false) -> Int {
        halt(within: config.shutdownSeconds, leavesBuffers: leavesBuffers)
        _ = control.threads.wait(nanoseconds: 5 * Timestamp.nanosecondsPerSecond) { $0.running == 0 ? true : nil }
        if show == nil { unbuffered.finish(delivery) }
        resources.release()
        return delivery.unsentCount
    }

    /// Returns the agent that runs afterwards, and the error if that still has this configuration.
    ///
    /// - Throws: if neither configuration can be started any more.
    public func reload(_ next: ShipConfig) throws -> (agent: Agent, failure: (any Error)?) {
        func open(_ config: ShipConfig) throws -> Agent {
            try Agent(config, world, delivery.metrics, show, SharedResources(sharing: resources))
        }
        // A trial opens everything while this agent runs. Its sources have read positions that are about to change, so it is never started.
        let trial: Agent
        do {
            try delivery.requireBuffers(in: next.targets)
            trial = try open(next)
        } catch { return (self, error) }
        defer { for claims in [trial.resources, resources] { claims.release() } }
        control.isReloading.store(true, ordering: .releasing)
        halt(within: min(config.shutdownSeconds, Self.reloadSeconds))
        _ = control.threads.wait { $0.running == 0 ? true : nil }
        var result: (agent: Agent, failure: (any Error)?)
        do { result = (try open(next), nil) } catch { result = (try open(config), error) }
        result.agent.delivery.adopt(from: delivery)
        result.agent.start()
        return result
    }

    /// A reload does not wait long for a target: its outage may be the reason for the reload.
    private static let reloadSeconds = 3.0

    private func halt(within seconds: Double, leavesBuffers: Bool = false) {
        control.isStopping.store(true, ordering: .releasing)
        let deadline = world.clock.now() + Int64(seconds * 1e9)
        _ = waitForSources(nanoseconds: Int64(seconds * 1e9))
        _ = delivery.stop(by: deadline, leavesBuffers: leavesBuffers)
        control.isDelivered.store(true, ordering: .releasing)
    }
}
