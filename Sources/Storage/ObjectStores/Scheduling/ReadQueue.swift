/// Decides which read starts next. It is a value, so that its fairness is tested without threads.
///
/// The tenant with the fewest running reads comes first, and the queries of a tenant take turns. No tenant gets all slots, so another tenant's
/// first read starts at once.
struct ReadQueue<Job: Sendable> {
    struct Owner: Equatable {
        var tenant: String
        var query: Int
    }

    struct Entry {
        var job: Job
        var owner: Owner
        var bytes: Int
    }

    /// The waiting reads of one query, in the order in which they will start.
    private struct Lane {
        var owner: Owner
        var entries: ArraySlice<Entry>
    }

    private let requestsMax: Int
    private let bytesMax: Int
    /// In the order of their turns; none is empty.
    private var lanes: [Lane] = []
    private var runningByTenant: [String: Int] = [:]
    private(set) var running = 0
    private(set) var runningBytes = 0

    init(requestsMax: Int, bytesMax: Int) { (self.requestsMax, self.bytesMax) = (max(1, requestsMax), bytesMax) }

    var waiting: Int { lanes.reduce(0) { $0 + $1.entries.count } }

    /// - Parameter isUrgent: a thread is waiting for it, so it precedes the query's read-ahead.
    mutating func add(_ entry: Entry, isUrgent: Bool) {
        guard let place = lanes.firstIndex(where: { $0.owner == entry.owner }) else {
            return lanes.insert(Lane(owner: entry.owner, entries: [entry]), at: 0)
        }
        let entries = lanes[place].entries.indices
        lanes[place].entries.insert(entry, at: isUrgent ? entries.lowerBound : entries.upperBound)
    }

    /// Returns a read that may start now; ``finish(_:)`` has to follow.
    mutating func start() -> Entry? {
        func load(_ place: Int) -> Int { runningByTenant[lanes[place].owner.tenant] ?? 0 }
        guard running < requestsMax, let place = lanes.indices.min(by: { load($0) < load($1) }),
            load(place) < requestsMax - requestsMax / 8,
            let entry = lanes[place].entries.first, running == 0 || runningBytes + entry.bytes <= bytesMax
        else { return nil }
        var lane = lanes.remove(at: place)
        lane.entries.removeFirst()
        // A slice would keep the jobs that it has dropped.
        if lane.entries.startIndex >= lane.entries.count { lane.entries = Array(lane.entries)[...] }
        if !lane.entries.isEmpty { lanes.append(lane) }
        runningByTenant[entry.owner.tenant, default: 0] += 1
        (running, runningBytes) = (running + 1, runningBytes + entry.bytes)
        return entry
    }

    mutating func finish(_ entry: Entry) {
        runningByTenant[entry.owner.tenant] = runningByTenant[entry.owner.tenant].flatMap { $0 > 1 ? $0 - 1 : nil }
        (running, runningBytes) = (running - 1, runningBytes - entry.bytes)
    }
}
