import LogModel

/// What the server knows about the lines of a rule's streams that have not arrived.
public struct SourceEvidence: Equatable, Sendable {
    /// The windows that a rule reads, in nanoseconds.
    public struct Windows: Hashable, Sendable {
        public var shortest: Int64
        /// The longest range plus its offset.
        public var lookback: Int64

        public init(shortest: Int64, lookback: Int64) {
            self.shortest = shortest
            self.lookback = lookback
        }
    }

    /// Lines that a client still owes after the server's own outage.
    public struct Backlog: Equatable, Sendable {
        /// Nil: any stream.
        public var stream: Labels?
        public var completeUntil: Timestamp
        /// It quotes nothing of a push.
        public var reason: String

        public init(stream: Labels?, completeUntil: Timestamp, reason: String) {
            self.stream = stream
            self.completeUntil = completeUntil
            self.reason = reason
        }
    }

    /// A stream whose lines usually arrive late.
    public struct LateStream: Equatable, Sendable {
        public var stream: Labels
        /// In nanoseconds.
        public var lateness: Int64
        public var completeUntil: Timestamp

        public init(stream: Labels, lateness: Int64, completeUntil: Timestamp) {
            self.stream = stream
            self.lateness = lateness
            self.completeUntil = completeUntil
        }
    }

    /// A stream has resumed after an outage without its lines of this time. Its client may have
    /// dropped them, so their absence says nothing about the service.
    public struct Hole: Equatable, Sendable {
        public var stream: Labels
        public var time: TimeRange

        public init(stream: Labels, time: TimeRange) {
            self.stream = stream
            self.time = time
        }
    }

    /// A shorter delay is punctual.
    public static let latenessMin: Int64 = 3 * .nanosecondsPerSecond

    public var backlogs: [Backlog]
    public var late: [LateStream]
    /// The server's recent outages. Any stream may yet deliver lines of these times.
    public var outages: [TimeRange]
    public var holes: [Hole]

    public init(
        backlogs: [Backlog] = [], late: [LateStream] = [], outages: [TimeRange] = [],
        holes: [Hole] = []
    ) {
        self.backlogs = backlogs
        self.late = late
        self.outages = outages
        self.holes = holes
    }
}
