import LogModel

/// When someone last looked at groups of errors. A group is new where it began after that.
public struct ErrorViews: Sendable {
    private let times: [ErrorKey: Timestamp]
    private let keys: ErrorKeySet
    private let forgottenBefore: Timestamp

    /// - Parameter forgottenBefore: every group counts as seen at this time.
    public init(_ times: [ErrorKey: Timestamp], forgottenBefore: Timestamp = .min) {
        self.times = times
        self.forgottenBefore = forgottenBefore
        keys = ErrorKeySet(times.keys)
    }

    /// The latest view of the group, or of one that covers it.
    public subscript(key: ErrorKey) -> Timestamp {
        var latest = forgottenBefore
        keys.forEach(covering: key) { latest = max(latest, times[$0] ?? .min) }
        return latest
    }
}
