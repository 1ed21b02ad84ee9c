import LogModel

/// Counts the verified objects of a move, and reports every few seconds and at the end.
final class MoveProgress: Sendable {
    private struct State {
        var objects = 0
        var bytes = 0
        var lastReport: Int64
    }

    private static let interval: Int64 = 5 * .nanosecondsPerSecond

    private let total: Int
    private let start: Int64
    private let clock: WallClock
    private let report: @Sendable (String) -> Void
    private let state: Monitor<State>

    init(objects: Int, clock: WallClock, report: @escaping @Sendable (String) -> Void) {
        (total, self.clock, self.report) = (objects, clock, report)
        start = clock.monotonic()
        state = Monitor(State(lastReport: start))
    }

    static func duration(seconds: Double) -> String {
        seconds < 120 ? plural(max(1, Int(seconds.rounded())), "second") : plural(Int(min(seconds / 60, 1e9).rounded()), "minute")
    }

    func add(bytes: Int) {
        state.withLock { state in
            state.objects += 1
            state.bytes += bytes
            let now = clock.monotonic()
            guard state.objects == total || now - state.lastReport >= Self.interval else { return }
            state.lastReport = now
            let left = Double(now - start) / 1e9 * Double(total - state.objects) / Double(state.objects)
            let estimate = state.objects == total ? "" : ", about \(Self.duration(seconds: left)) left in this step"
            report("verified \(state.objects) of \(plural(total, "object")), \(state.bytes >> 20) MiB\(estimate)")
        }
    }
}
