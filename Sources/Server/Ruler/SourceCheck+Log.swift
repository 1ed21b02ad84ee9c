import LogModel
import Logging
import Rules
import Synchronization

extension SourceCheck {
    private static let warningInterval: Int64 = 3600 * .nanosecondsPerSecond

    /// Creates a check that logs its failures, at most once an hour.
    ///
    /// - Parameter log: its metadata names the group.
    init(_ data: RuleData, _ evaluation: RuleEvaluation, clock: WallClock, log: Logger) {
        let nextWarning = Mutex(Int64.min)
        self.init(data, evaluation) { reason in
            let now = clock.monotonic()
            let isDue = nextWarning.withLock { next in
                guard now >= next else { return false }
                next = now + Self.warningInterval
                return true
            }
            guard isDue && !Task.isCancelled else { return }
            log.warning(
                "restricted readers may not see some results of a rule group",
                metadata: ["reason": "\(reason.cut(to: 1000))"])
        }
    }
}
