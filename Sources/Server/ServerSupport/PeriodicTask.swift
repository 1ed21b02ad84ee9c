import LogModel

/// Background work that the server ends at shutdown.
public protocol Service: Sendable {
    func stop() async
}

/// Repeats a step on a thread of its own, so that a step may block and delays no other task.
///
/// Pauses are in nanoseconds of the monotonic clock, and count from the end of a step.
public final class PeriodicTask: Service {
    private struct State {
        var isRunning = false
        var isStopping = false
        var isWoken = false
        var interrupt: @Sendable () -> Void = {}
    }

    private let stopTimeout: Int64?
    private let state = Monitor(State())

    /// - Parameter stopTimeout: the maximum wait for the running step and `finish`; nil has no limit.
    public init(stopTimeout: Int64? = 0) { self.stopTimeout = stopTimeout }

    /// A long step polls this to end early.
    public var isStopping: Bool { state.withLock { $0.isStopping } }

    /// Does nothing if the task is running or has been stopped.
    ///
    /// - Parameters:
    ///   - step: returns the pause before its next call, or nil to end the task.
    ///   - interrupt: shortens a running step. It is called once ``isStopping`` is true.
    ///   - finish: runs after the last step, under a ``Budget`` of the stop timeout.
    @discardableResult
    public func start(
        after delay: Int64, step: sending @escaping () -> Int64?,
        interrupt: @escaping @Sendable () -> Void = {}, finish: @escaping @Sendable () -> Void = {}
    ) -> PeriodicTask {
        let isFirst = state.withLock { state in
            if state.isStopping || exchange(&state.isRunning, with: true) { return false }
            state.interrupt = interrupt
            return true
        }
        guard isFirst else { return self }
        // The caller has given the step up, and only the new thread calls it.
        nonisolated(unsafe) let step = step
        OwnThread.start { [self] in
            var next: Int64? = delay
            while let pause = next, waitForTurn(pause) { next = step() }
            Budget.$current.withValue(stopTimeout.map { Budget(timeout: $0) }, operation: finish)
            state.change { ($0.isRunning, $0.interrupt) = (false, {}) }
        }
        return self
    }

    @discardableResult
    public func start(
        every interval: Int64, _ step: sending @escaping () -> Void,
        finish: @escaping @Sendable () -> Void = {}
    ) -> PeriodicTask {
        start(after: interval) {
            step()
            return interval
        } finish: {
            finish()
        }
    }

    /// Ends the current pause, or else skips the next one.
    public func wake() { state.change { $0.isWoken = true } }

    /// Blocks a step for this time. Only a stop ends the wait early.
    public func sleep(nanoseconds: Int64) {
        _ = state.wait(nanoseconds: nanoseconds) { $0.isStopping ? true : nil }
    }

    /// Starts no further step, and blocks for up to the stop timeout until the task has ended.
    public func stopAndWait() {
        let interrupt = state.change { state in
            state.isStopping = true
            return state.interrupt
        }
        interrupt()
        _ = state.wait(nanoseconds: stopTimeout) { $0.isRunning ? nil : true }
    }

    public func stop() async { await Blocking.runDedicated(stopAndWait).get() }

    /// Returns false if the task is stopping.
    private func waitForTurn(_ pause: Int64) -> Bool {
        _ = state.wait(nanoseconds: min(pause, .max / 2)) { state in
            state.isStopping || exchange(&state.isWoken, with: false) ? true : nil
        }
        return !isStopping
    }
}
