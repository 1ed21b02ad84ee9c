import LogModel

/// The failures of an operation that is attempted only now and then, such as a push.
struct FailureEpisode: Sendable {
    /// Failures without a success between them are reported after this time.
    static let patience: Int64 = 10 * .nanosecondsPerSecond
    /// The same for failures between successes.
    private static let intermittentPatience: Int64 = 120 * .nanosecondsPerSecond
    /// After a success, it ends when there has been no failure for this time.
    private static let quietTime: Int64 = 30 * .nanosecondsPerSecond
    /// Without any attempt it ends after this time, which is the longest pause of common agents.
    static let silenceMax: Int64 = 300 * .nanosecondsPerSecond

    private(set) var reason: String
    private let first: Timestamp
    private(set) var last: Timestamp
    /// The first failure since the last success; nil after a success.
    private(set) var streakStart: Timestamp?

    /// Adds a failure to the episode, or begins one.
    static func fail(_ episode: inout FailureEpisode?, reason: String, at now: Timestamp) {
        var current =
            episode.flatMap { $0.isOver(at: now) ? nil : $0 }
            ?? FailureEpisode(reason: reason, first: now, last: now)
        current.reason = reason
        current.last = now
        current.streakStart = current.streakStart ?? now
        episode = current
    }

    mutating func succeed() { streakStart = nil }

    /// The time from the first to the last failure since the last success.
    var streak: Int64 { streakStart.map { last - $0 } ?? 0 }

    var length: Int64 { last - first }

    var isLasting: Bool { streak >= Self.patience || length >= Self.intermittentPatience }

    func isOver(at now: Timestamp) -> Bool {
        now - last > (streakStart == nil ? Self.quietTime : Self.silenceMax)
    }
}
