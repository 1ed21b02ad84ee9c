import Glibc
import LogModel
import LogParsing
import ObjectStores
import Synchronization
import TestSupport

@testable import LogShipping
@testable import ShipSetup

/// A world of tests: the system's clock, no jitter, and what was said.
final class Listener: Sendable {
    private let disk: any Disk

    init(disk: any Disk = SystemDisk()) { self.disk = disk }

    private let sentences = Mutex<[String]>([])
    var said: [String] { sentences.withLock { $0 } }

    var world: World {
        World(clock: .system, random: { 0.5 }, say: { sentence in self.sentences.withLock { $0.append(sentence) } }, disk: disk)
    }
}

enum Configuration {
    static func read(_ text: String, variables: [String: String] = [:], files: [String: String] = [:]) throws(ConfigError) -> ShipConfig {
        try ConfigReader(variable: { variables[$0] }, file: { files[$0].map { Array($0.utf8) } }).read(text)
    }

    /// One target, quick batches, and sources as given.
    static func text(_ receiver: PushReceiver, state: String, sources: String, target: String = "") -> String {
        """
        state_dir: \(state)
        service_names: labels
        shutdown_timeout: 10m
        batch: {age: 50ms}
        targets:
          - url: \(receiver.url)
            backoff: {min: 20ms, max: 100ms}
        \(target)
        sources:
        \(sources)
        """
    }
}

/// An agent that a test starts and stops.
final class RunningAgent {
    let agent: Agent
    let listener: Listener
    private let idle = Monitor(IdlePasses())

    /// The passes in which the source found nothing more to read.
    private struct IdlePasses {
        var count = 0
        var settledCount = 0
        var pendingAction: (@Sendable () -> Void)?
    }

    init(_ config: String, disk: any Disk = SystemDisk(), clock: WallClock = .system) throws {
        listener = Listener(disk: disk)
        var world = listener.world
        world.clock = clock
        world.onIdle = { [idle] isSettled in
            idle.withLock { passes in
                passes.count += 1
                if isSettled { passes.settledCount += 1 }
                passes.pendingAction?()
                passes.pendingAction = nil
            }
        }
        agent = try Agent(Configuration.read(config), world: world)
        agent.start()
    }

    /// Waits until the source has seen all earlier changes, decided about every file, and read all that it will. ``stop()`` delivers that.
    func waitUntilSettled(file: String = #fileID, line: Int = #line) throws { try waitForPass(\.settledCount, file: file, line: line) }

    /// Waits until the source has seen all earlier changes, even if it cannot decide about a file yet.
    func waitForScan(file: String = #fileID, line: Int = #line) throws { try waitForPass(\.count, file: file, line: line) }

    /// Runs `action` on the source's thread between two passes, so that the source sees all its changes at once.
    func betweenPasses(_ action: @escaping @Sendable () -> Void) { idle.withLock { $0.pendingAction = action } }

    private func waitForPass(_ counter: KeyPath<IdlePasses, Int>, file: String, line: Int) throws {
        // The next pass to end may have begun before this call.
        let target = idle.withLock { $0[keyPath: counter] } + 2
        try eventually(file: file, line: line) { idle.withLock { $0[keyPath: counter] } >= target }
    }

    @discardableResult
    func stop() -> Int { agent.stop() }

    var metrics: Metrics { agent.delivery.metrics }
}

enum File {
    static func append(_ text: String, to path: String) {
        guard let handle = fopen(path, "a") else { fatalError("cannot write \(path)") }
        defer { fclose(handle) }
        let bytes = Array(text.utf8)
        precondition(fwrite(bytes, 1, bytes.count, handle) == bytes.count)
    }

    static func copy(_ from: String, _ to: String) {
        guard let bytes = bytesOfFile(from) else { fatalError("cannot read \(from)") }
        write(bytes, to)
    }

    static func write(_ bytes: [UInt8], _ path: String) {
        guard let handle = fopen(path, "w") else { fatalError("cannot write \(path)") }
        defer { fclose(handle) }
        precondition(fwrite(bytes, 1, bytes.count, handle) == bytes.count)
    }

    static func truncate(_ path: String) { precondition(Glibc.truncate(path, 0) == 0) }
}

/// A number that threads share.
final class Counter: Sendable {
    private let number = Atomic(0)
    var value: Int { number.load(ordering: .acquiring) }
    func add() { number.add(1, ordering: .acquiringAndReleasing) }
}

extension LambdaWorker {
    /// A deadline that only a hang reaches.
    static var distantDeadline: Int64 { WallClock.system.now() / 1_000_000 + Int64(Loopback.patienceSeconds) * 1000 }

    /// The answer without its counts.
    func answer(_ body: [UInt8], deadlineMilliseconds: Int64) -> Answer {
        switch try! handle(body, deadlineMilliseconds: deadlineMilliseconds) {
        case .done(let text): .done(JSONValue.members(try! JSONValue(parsing: text).object!.filter { $0.name != "records" }).text)
        case .failed(let text): .failed(String(text.split(separator: "; records: ")[0]))
        }
    }
}
