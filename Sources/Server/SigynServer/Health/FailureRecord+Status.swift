import LogModel
import LogStorage

// When failures have lasted long enough for a self-alert.
extension FailureRecord {
    /// - Parameters:
    ///   - seconds: for which every attempt must have failed.
    ///   - attemptsMin: the failures in a row that this takes; 0 also accepts a hanging attempt.
    ///   - recurringSeconds: the same time for failures between successes; nil ignores those.
    ///   - summary: gets the last error.
    func status(
        of operation: Operation, after seconds: Int64 = 20, attemptsMin: Int = 2,
        recurringSeconds: Int64? = nil, summary: (String) -> String
    ) -> HealthStatus {
        let attempts = self[operation]
        let now = clock.monotonic()
        let patience = seconds * .nanosecondsPerSecond
        let quietTime = attempts.quietTime(at: now)
        let isRecent = quietTime < operation.recoveryTime
        let isConstant = attempts.streak(at: now) >= patience && attempts.failures >= attemptsMin
        let isRecurring = attempts.episode / .nanosecondsPerSecond >= recurringSeconds ?? .max
        // Otherwise an alert about pushes would outlast its last sender forever.
        let isAbandoned =
            operation.dependsOnSenders && !attempts.isRunning
            && min(quietTime, now - startedAt) > Self.silenceMax
        if isAbandoned { return .passing }
        if isConstant || isRecent && isRecurring { return .failing(summary(attempts.error)) }
        if attempts.isFailing && quietTime < patience { return .pending(summary(attempts.error)) }
        if attempts.isFailing || isRecent { return .unknown }
        // After a restart, only a success shows that a cause is gone.
        let evidence = operation.tenant == nil ? attempts : self[.push]
        return evidence.hasSucceeded ? .passing : .unknown
    }

    /// Whether a tenant's limits reject all its pushes.
    func stoppage(of tenant: String) -> HealthStatus {
        let attempts = self[.limits(tenant)]
        // A push that is stored in part is a success, followed by one failure.
        if attempts.hasSucceeded && attempts.failures <= 1 { return .passing }
        return status(of: .limits(tenant), after: 30, attemptsMin: 3) {
            "Every push of tenant \(tenant) is rejected: \($0)"
        }
    }
}

extension FailureRecord.Operation {
    fileprivate var dependsOnSenders: Bool { self == .push || self == .wal || tenant != nil }
}
