import Dispatch
import LogModel

/// Threads that run one at a time, in an order that comes of a seed, by a clock that goes on only while all of them wait.
///
///     let simulation = Simulation(seed: 7)
///     simulation.run {
///         simulation.start { … }                      // whatever waits by a Monitor
///         simulation.sleep(5 * .nanosecondsPerSecond)   // takes no time
///     }
public final class Simulation: ThreadSchedule, @unchecked Sendable {
    // Sendable: all that changes is touched by the one thread whose turn it is.

    private final class Runner {
        let turn = DispatchSemaphore(value: 0)
        var group = 0
        /// Nil: the thread ends.
        var body: (@Sendable () -> Void)?
        var thing: UnsafeRawPointer?
        var end: Int64?
    }

    public private(set) var now: Int64 = 1_760_000_000 * .nanosecondsPerSecond
    public private(set) var random: SeededRandom
    /// What waits for longer waits for ever.
    private let latest: Int64
    private var current = Runner()
    private var ready: [Runner] = []
    private var waiting: [Runner] = []
    private var idle: [Runner] = []
    private var running = 0
    private var pausedUntil: [Int: Int64] = [:]

    /// - Parameter seconds: how long it may last.
    public init(seed: UInt64, seconds: Int64 = 24 * 3600) {
        random = SeededRandom(seed: seed)
        latest = now + seconds * .nanosecondsPerSecond
    }

    public var clock: WallClock { WallClock { [self] in now } }

    /// Returns when `body` has, and every thread that was started meanwhile.
    public func run(_ body: () -> Void) {
        ThreadSchedules.run(in: self) {
            body()
            while running > 0 { wait(for: address, until: nil) }
        }
        for runner in idle {
            runner.body = nil
            runner.turn.signal()
        }
    }

    /// Something that only this simulation waits for.
    private var address: UnsafeRawPointer { UnsafeRawPointer(Unmanaged.passUnretained(self).toOpaque()) }

    public func int(in range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

    public func oneIn(_ times: Int) -> Bool { random.oneIn(times) }

    // MARK: groups

    /// What is started in `body` belongs to the group, and so does the caller until it returns.
    public func within<T>(_ group: Int, _ body: () throws -> T) rethrows -> T {
        let runner = current
        let former = runner.group
        runner.group = group
        defer { runner.group = former }
        return try body()
    }

    /// No thread of the group goes on for so long: a machine that sleeps.
    public func pause(_ group: Int, nanoseconds: Int64) { pausedUntil[group] = now + nanoseconds }

    public func isPaused(_ group: Int) -> Bool { pausedUntil[group] ?? 0 > now }

    // MARK: threads

    public func start(_ body: @escaping @Sendable () -> Void) {
        let runner = idle.popLast() ?? make()
        (runner.body, runner.group) = (body, current.group)
        running += 1
        ready.append(runner)
    }

    private func make() -> Runner {
        let runner = Runner()
        nonisolated(unsafe) let one = runner
        ThreadSchedules.run(in: nil) { OwnThread.start { [self] in ThreadSchedules.run(in: self) { work(one) } } }
        return runner
    }

    private func work(_ runner: Runner) {
        while true {
            runner.turn.wait()
            guard let body = runner.body else { return }
            body()
            running -= 1
            idle.append(runner)
            wake(address)
            let next = choose()
            current = next
            next.turn.signal()
        }
    }

    public func sleep(_ nanoseconds: Int64) {
        wait(for: UnsafeRawPointer(Unmanaged.passUnretained(current).toOpaque()), until: now + nanoseconds)
    }

    public func wait(for thing: UnsafeRawPointer, until end: Int64?) {
        let runner = current
        (runner.thing, runner.end) = (thing, end)
        waiting.append(runner)
        let next = choose()
        if next === runner { return }
        current = next
        next.turn.signal()
        runner.turn.wait()
    }

    public func wake(_ thing: UnsafeRawPointer) { resume { $0.thing == thing } }

    private func resume(_ isDue: (Runner) -> Bool) {
        var at = 0
        while at < waiting.count {
            if isDue(waiting[at]) { ready.append(waiting.remove(at: at)) } else { at += 1 }
        }
    }

    /// How often a thread went on.
    public private(set) var turns = 0

    private func choose() -> Runner {
        turns += 1
        while true {
            if ready.isEmpty {
                // A plain loop: generic sequences took a fifth of a simulation's time in a debug build.
                var (next, at) = (Int64.max, waiting.count)
                while at > 0 {
                    at -= 1
                    if let end = waiting[at].end, end < next { next = end }
                }
                guard next < latest else {
                    preconditionFailure("\(waiting.count) threads of a simulation wait \(next == .max ? "for each other" : "without end")")
                }
                now = max(now, next)
                resume { $0.end ?? .max <= now }
                continue
            }
            let runner = ready.remove(at: int(in: 0...ready.count - 1))
            guard let end = pausedUntil[runner.group], end > now else { return runner }
            (runner.thing, runner.end) = (nil, end)
            waiting.append(runner)
        }
    }
}
