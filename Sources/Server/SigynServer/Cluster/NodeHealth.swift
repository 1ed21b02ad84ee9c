import LogModel
import Logging
import Synchronization

/// Decides from the results of repeated checks whether this node can work (decision 0044).
final class NodeHealth: Sendable {
    /// Ordered from the worst consequence to the least.
    enum Check: String, CaseIterable {
        case bucketRead = "read the bucket"
        case catalog = "use the catalog"
        case clock = "trust its clock"
        case bucketWrite = "write to the bucket"
        case wal = "write its WAL"
        case flush = "flush segments"
    }

    private struct Failure {
        /// The monotonic time at which the first of the consecutive failed attempts began.
        var since: Int64
        var isLasting = false
    }

    private let patience: Int64
    private let clock: WallClock
    private let log: Logger
    private let failures = Mutex<[Check: Failure]>([:])

    /// - Parameter patience: nanoseconds for which a check must keep failing, so that a brief error moves no work.
    init(patience: Int64, clock: WallClock, log: Logger) {
        self.patience = patience
        self.clock = clock
        self.log = log
    }

    /// The checks that have kept failing, the worst first.
    var problems: [Check] { failures.withLock { failures in Check.allCases.filter { failures[$0]?.isLasting == true } } }

    /// For the heartbeat. It leaves out the catalog, which works whenever a heartbeat is written.
    var health: Health {
        switch problems.first(where: { $0 != .catalog }) {
        case nil: .healthy
        case .bucketRead: .cannotRead
        case .clock: .wrongClock
        default: .cannotWrite
        }
    }

    /// Whether the last attempt has failed, however briefly.
    func isFailing(_ check: Check) -> Bool { failures.withLock { $0[check] != nil } }

    /// - Parameters:
    ///   - error: nil for a success.
    ///   - start: the monotonic time at which the attempt began; nil for now.
    func record(_ check: Check, error: String?, since start: Int64? = nil) {
        let now = clock.monotonic()
        let hasChanged = failures.withLock { failures in
            guard error != nil else { return failures.removeValue(forKey: check)?.isLasting == true }
            var failure = failures[check] ?? Failure(since: start ?? now)
            let wasLasting = failure.isLasting
            failure.isLasting = now - failure.since >= patience
            failures[check] = failure
            return failure.isLasting && !wasLasting
        }
        guard hasChanged else { return }
        if let error {
            log.error("a health check keeps failing", metadata: ["check": "\(check.rawValue)", "error": "\(error)"])
        } else {
            log.info("a health check passes again", metadata: ["check": "\(check.rawValue)"])
        }
    }

    /// Returns why a load balancer should avoid this node. A problem that lets pushes continue counts only if a peer is better off.
    ///
    /// - Parameter keepsLog: pushes are acknowledged from the local disk.
    func notReadyReason(hasHandedOver: Bool, keepsLog: Bool) -> String? {
        let fatal: [Check] = keepsLog ? [.wal] : [.wal, .bucketRead, .bucketWrite]
        return problems.first { hasHandedOver || fatal.contains($0) }.map { "Sigyn cannot \($0.rawValue): see its log for the cause" }
    }
}
