import LogModel

/// Joins the starts of one service into deployments.
struct StartHistory {
    /// Starts that are closer to each other are one deployment.
    static let rolloutTime = 2 * ServiceGrid.minute

    /// The oldest first.
    private(set) var deployments: [Deployment] = []
    private let service: ServiceID
    private var lastStart = Timestamp.min
    private var firstWording: [UInt8] = []
    private var versions: Set<String> = []

    init(of service: ServiceID) { self.service = service }

    /// Returns what is the same in each process that logs a line.
    static func wording(of headline: String) -> [UInt8] {
        headline.utf8.filter { ($0 | 0x20) &- UInt8(ascii: "a") < 26 || $0 >= 0x80 }
    }

    /// - Precondition: the times ascend.
    mutating func add(at time: Timestamp, headline: String, wording: [UInt8], version: String) {
        if time.saturatingSubtract(exchange(&lastStart, with: time)) > Self.rolloutTime {
            var deployment = Deployment(service: service, time: time)
            deployment.headline = headline
            deployment.previousVersion = deployments.last?.version ?? ""
            deployments.append(deployment)
            firstWording = wording
        }
        let last = deployments.count - 1
        if wording == firstWording { deployments[last].starts += 1 }
        guard deployments[last].version.isEmpty, !version.isEmpty else { return }
        deployments[last].version = version
        deployments[last].isRollback =
            !versions.insert(version).inserted && version != deployments[last].previousVersion
    }
}
