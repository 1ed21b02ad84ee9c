import LogModel
import LogQL

/// The figures of one service: over a range, and in its latest minutes.
public struct ServiceHealth: Sendable {
    /// Its latest requests and jobs.
    public struct Recent: Sendable {
        /// The recommended rules page from this failure rate on.
        private static let failingRate = 0.05
        private static let failuresMin = 3

        public var count = 0
        public var failures = 0
        public var minutes = 0

        public var isFailing: Bool {
            failures >= Self.failuresMin && Double(failures) >= Self.failingRate * Double(count)
        }
    }

    public let id: ServiceID
    public let lastLine: Timestamp
    public var hasStopped = false
    /// By step.
    public var lines: [Int]
    public var outcomes: OutcomeSeries
    public var recent = Recent()
    /// The one that its latest lines state; empty if they state none.
    public var version = ""
    /// Nil unless the request asks for them.
    public var bytes: Int?
    public var operations: [OperationHealth]?
    public var operationCount = 0
}

/// Which services to read, and how closely.
public struct ServiceRequest: Sendable {
    public let grid: ServiceGrid
    public let now: Timestamp
    public let services: [ServiceID: ServicePresence]
    public var isDetailed = false
    public var readsBytes = false
    public var isPlain = false
    /// Earlier lines may not be read.
    public var oldest = Timestamp.min

    public init(grid: ServiceGrid, now: Timestamp, services: [ServiceID: ServicePresence]) {
        self.grid = grid
        self.now = now
        self.services = services
    }

    /// Groups the services that one scan can tell apart, with the matchers of that scan.
    var batches: [(matchers: [Matcher], services: [ServiceID])] {
        Dictionary(grouping: services.keys.sorted(), by: \.shape).values.sorted { $0[0] < $1[0] }
            .map { ($0.count == 1 ? $0[0].matchers : $0[0].shapeMatchers, $0) }
    }
}
