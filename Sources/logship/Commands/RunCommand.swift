import ArgumentParser
import Glibc
import LogModel
import LogParsing
import LogShipping
import Synchronization

struct RunCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract:
            "Ships until SIGTERM; what was read is delivered first. A second signal ends at once; SIGHUP reads the configuration again.")

    @OptionGroup var file: ConfigFile
    @Flag(help: "Prints records as JSON instead of sending them; positions stay as they are.") var dryRun = false

    /// The agent that runs now, and whether another shall follow.
    private final class Running: Sendable {
        private struct State {
            var agent: Agent?
            var isReloading = false
            var isStopping = false
        }

        private let state = Mutex(State())
        var agent: Agent? { state.withLock { $0.agent } }

        /// False when a signal to stop has come meanwhile.
        func begin(_ agent: Agent) -> Bool {
            state.withLock { state in
                state.agent = agent
                state.isReloading = false
                return !state.isStopping
            }
        }

        func stop(reloads: Bool) {
            let agent = state.withLock { state in
                if reloads { state.isReloading = true } else { state.isStopping = true }
                return state.agent
            }
            agent?.requestStop()
        }

        var isReloading: Bool { state.withLock { $0.isReloading && !$0.isStopping } }
    }

    func run() throws {
        Signals.block(hangup: true)
        Resources.raiseOpenFileLimit()
        var config = try read()
        defer { if dryRun { rmdir(config.stateFolder) } }
        let (metrics, running, handover) = (Metrics(), Running(), Handover())
        try serve(config.listen, metrics, running)
        OwnThread.start {
            while Signals.wait(hangup: true) == SIGHUP { running.stop(reloads: true) }
            OwnThread.start {
                Signals.waitForSecond()
                _exit(130)
            }
            running.stop(reloads: false)
        }
        var agent = try start(config, metrics, handover)
        while true {
            if running.begin(agent) { agent.waitForEnd() }
            guard running.isReloading else { break }
            let next: ShipConfig
            do { next = try read() } catch {
                // What ran goes on; the operator reads why.
                StandardError.say("SIGHUP: \(error); the configuration stays as it was")
                agent.withdrawStop()
                continue
            }
            StandardError.say("SIGHUP: reading \(file.config) again")
            agent.stop(handsOver: true)
            do { agent = try start(next, metrics, handover) } catch {
                StandardError.say("\(error); going on with the configuration before")
                agent = try start(config, metrics, handover)
                continue
            }
            config = next
        }
        let left = agent.stop()
        if left > 0 { throw CommandFailure("\(left) batches were not delivered within the shutdown_timeout") }
    }

    private func read() throws -> ShipConfig {
        var config = try file.read()
        if dryRun {
            config.targets = []
            // Positions of its own, gone with it.
            config.stateFolder = "/tmp/logship-dry-run-\(getpid())"
        }
        return config
    }

    private func start(_ config: ShipConfig, _ metrics: Metrics, _ handover: Handover) throws -> Agent {
        let show: (@Sendable (Record) -> Void)? =
            dryRun ? { @Sendable (record: Record) in StandardOutput.write(RecordText.json(record) + "\n") } : nil
        let agent = try Agent(config, metrics: metrics, show: show, handover: handover)
        try agent.start()
        return agent
    }

    private func serve(_ address: String?, _ metrics: Metrics, _ running: Running) throws {
        guard let address else { return }
        let server = try StatusServer(address) { path in
            switch path {
            case "/metrics": (200, metrics.text)
            case "/ready": running.agent?.isReady == true ? (200, "ready\n") : (503, "a target does not take lines\n")
            default: (404, "see /metrics and /ready\n")
            }
        }
        StandardError.say("metrics on port \(server.port)")
    }
}
