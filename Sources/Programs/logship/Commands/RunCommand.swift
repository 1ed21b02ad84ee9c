import ArgumentParser
import BuildInfo
import Delivery
import Glibc
import LogModel
import LogParsing
import LogShipping
import Synchronization

struct RunCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract:
            "Run the agent. SIGTERM delivers pending lines and exits, a second signal exits immediately, and SIGHUP reloads.")

    @OptionGroup var file: ConfigFile
    @Flag(help: "Print records as JSON instead of sending them; positions are not saved.") var dryRun = false

    /// The running agent, and the signals that it has not acted on.
    private final class Running: Sendable {
        let agent = Mutex<Agent?>(nil)
        let isReloading = Atomic(false)
        let isStopping = Atomic(false)
    }

    func run() throws {
        Signals.block(hangup: true)
        try StandardError.withQueue(runAgent)
    }

    private func runAgent() throws {
        Resources.raiseOpenFileLimit()
        let config = try read()
        let (metrics, running) = (Metrics(), Running())
        let show: Agent.Show? = dryRun ? { @Sendable (record: Record) in Self.printNow(record) } : nil
        var agent: Agent
        do {
            agent = try Agent(config, metrics: metrics, show: show)
            try serve(config.listen, metrics, running)
        } catch {
            makeReporter(config, try Delivery(config.targets, world: .system, metrics: metrics)).fail(error)
            throw error
        }
        OwnThread.start {
            while Signals.wait(hangup: true) == SIGHUP { running.isReloading.store(true, ordering: .relaxed) }
            running.isStopping.store(true, ordering: .relaxed)
            Signals.waitForSecond()
            _exit(130)
        }
        agent.start()
        var reporter = makeReporter(config, agent.delivery)
        reporter.start()
        if !dryRun { StandardError.say("started with \(plural(config.sources.count, "source"))") }
        running.agent.withLock { [agent] in $0 = agent }
        while !running.isStopping.load(ordering: .relaxed), !agent.waitForSources(nanoseconds: 100_000_000) {
            guard running.isReloading.exchange(false, ordering: .relaxed) else { continue }
            agent = try reload(agent)
            running.agent.withLock { [agent] in $0 = agent }
            // The new configuration may have other targets, or another host name.
            reporter.stop()
            reporter = makeReporter(agent.config, agent.delivery)
            reporter.start()
        }
        // First, because a host that shuts down may not wait for the delivery.
        reporter.stop()
        // After the end of a pipe, or on a host that is removed, no next start may come.
        let comesBack = running.isStopping.load(ordering: .relaxed) && !agent.config.isEphemeral
        let left = agent.stop(leavesBuffers: comesBack)
        let isBuffered = agent.delivery.bufferedBytes > 0
        if isBuffered { StandardError.say("undelivered batches stay in the disk buffer, and the next start sends them") }
        if left > 0 { throw CommandFailure("\(left) batches were not delivered within the shutdown_timeout") }
        if isBuffered && !comesBack { throw CommandFailure("some batches were not delivered within the shutdown_timeout") }
    }

    /// A pipe must get each record at once.
    private static func printNow(_ record: Record) {
        print(RecordText.json(record))
        fflush(nil)
    }

    private func makeReporter(_ config: ShipConfig, _ delivery: Delivery) -> AgentReporter {
        AgentReporter(config, delivery: delivery, hostname: ConfigFile.variable("HOSTNAME") ?? "unknown", version: SigynVersion.number)
    }

    private func reload(_ agent: Agent) throws -> Agent {
        let next = Result { try read() }
        let (running, failure) =
            switch next {
            case .success(let config): try agent.reload(config)
            case .failure(let error): (agent, error)
            }
        agent.delivery.metrics.set("logship_config_last_reload_successful", [], failure == nil ? 1 : 0)
        StandardError.say(failure.map { "SIGHUP: \($0); keeping the previous configuration" } ?? "SIGHUP: reloaded \(file.config)")
        return running
    }

    private func read() throws -> ShipConfig {
        var config = try file.read()
        if dryRun {
            config.targets = []
            // Never created: a dry run begins without positions and saves none.
            config.stateFolder = "/tmp/logship-dry-run-\(getpid())"
        }
        return config
    }

    private func serve(_ address: String?, _ metrics: Metrics, _ running: Running) throws {
        guard let address else { return }
        let server = try StatusServer(address) { path in
            metrics.setTotal("logship_log_messages_dropped_total", LogOutput.standardError.droppedCount)
            return switch path {
            case "/metrics": (200, metrics.text)
            case "/ready": running.agent.withLock { $0 }?.isReady == true ? (200, "ready\n") : (503, "a target is unavailable\n")
            default: (404, "see /metrics and /ready\n")
            }
        }
        StandardError.say("metrics on port \(server.port)")
    }
}
