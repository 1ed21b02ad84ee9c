import LogModel

/// What has changed when an alert began. It holds text of lines, so it is never stored.
public struct Cause: Equatable, Sendable {
    /// The errors of one service that have the same headline.
    public struct CountedError: Equatable, Sendable {
        public enum Change: String, Sendable {
            case new, surging
            /// New or surging: there was no time to find out which.
            case increased
            /// Not a cause. Only an alert's page lists these.
            case unrelated = ""
        }

        public var quote: Quote
        public var service: String
        public var isOfOtherService = false
        /// Neither a name nor an ID links it to the alert.
        public var isCoincident = false
        /// The search term of its largest group; empty for a warning.
        public var term: String
        /// Since the alert's lines began.
        public var count: Int
        public var change: Change
    }

    public struct Deployment: Equatable, Sendable {
        public var service: String
        public var isOfOtherService = false
        public var version: String
        /// The time of the version's first line.
        public var time: Timestamp
    }

    /// The most telling first.
    public var errors: [CountedError] = []
    public var deployment: Deployment?
    /// When the alert's lines began to rise, if that was within its first window.
    public var onset: Timestamp?
    /// Of an alert about too few lines, the last one before it began.
    public var lastLine: Timestamp?
    /// Whether the search for errors has failed or run out of time.
    public var isIncomplete = false

    public init() {}
}
