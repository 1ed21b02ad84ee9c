import LogModel
import ServerSupport
import TestSupport
import Testing

@Suite struct PeriodicTaskTests {
    private static let second = Int64.nanosecondsPerSecond

    private let simulation = Simulation(seed: 1)
    private let events = Monitor<[String]>([])
    private let start: Int64

    init() { start = simulation.now }

    private func note(_ name: String) {
        let seconds = (simulation.now - start + Self.second / 2) / Self.second
        events.withLock { $0.append("\(name) \(seconds)") }
    }

    private func advance(_ seconds: Int64) { simulation.sleep(seconds * Self.second) }

    private var noted: [String] { events.withLock { $0 } }

    @Test func `a step chooses the pause after its end, or ends the task`() {
        simulation.run {
            var pauses = [3 * Self.second, 5 * Self.second]
            PeriodicTask().start(after: 2 * Self.second) { [self] in
                note("step")
                advance(1)
                return pauses.popLast()
            }
            advance(60)
        }
        #expect(noted == ["step 2", "step 8", "step 12"])
    }

    @Test func `wakes end a pause, and those during a step cause one more step`() {
        simulation.run {
            let task = PeriodicTask().start(every: 100 * Self.second) { [self] in
                note("step")
                advance(5)
            }
            for _ in 0..<3 {
                advance(1)
                task.wake()
            }
            advance(120)
            task.stopAndWait()
        }
        #expect(noted == ["step 1", "step 6", "step 111"])
    }

    @Test(
        arguments: [
            (0, ["stopped 2", "step 11", "finish 11"]), (4, ["stopped 6", "step 11", "finish 11"]),
            (nil, ["step 11", "finish 11", "stopped 11"]),
        ] as [(Int64?, [String])])
    func `a stop waits up to its timeout, and finish follows the last step`(
        timeout: Int64?, expected: [String]
    ) {
        simulation.run {
            let task = PeriodicTask(stopTimeout: timeout.map { $0 * Self.second })
            task.start(every: Self.second) { [self] in
                advance(10)
                note("step")
            } finish: {
                note("finish")
            }
            advance(2)
            task.stopAndWait()
            note("stopped")
            advance(60)
        }
        #expect(noted == expected)
    }

    @Test func `a stop interrupts a step and its sleep, and gives finish a budget`() {
        simulation.run {
            let task = PeriodicTask(stopTimeout: 30 * Self.second)
            task.start(after: 0) {
                task.sleep(nanoseconds: 100 * Self.second)
                return 0
            } interrupt: {
                #expect(task.isStopping)
                note("interrupt")
            } finish: {
                #expect(Budget.current?.nanosecondsLeft != nil)
            }
            advance(2)
            task.wake()
            advance(1)
            task.stopAndWait()
            note("stopped")
        }
        #expect(noted == ["interrupt 3", "stopped 3"])
    }

    @Test func `a task starts neither twice nor after its stop`() {
        simulation.run {
            let task = PeriodicTask(stopTimeout: nil)
            for name in ["first", "second", "third"] {
                task.start(every: 2 * Self.second) { [self] in note(name) }
                if name == "first" { continue }
                advance(3)
                task.stopAndWait()
            }
        }
        #expect(noted == ["first 2"])
    }

    @Test func `a stop waits for an asynchronous finish`() async {
        let task = PeriodicTask(stopTimeout: nil).start(every: .max) {
        } finish: { [events] in
            let name = Blocking.wait { await Task { "flushed" }.value }
            events.withLock { $0.append(name) }
        }
        await task.stop()
        #expect(noted == ["flushed"])
    }
}
