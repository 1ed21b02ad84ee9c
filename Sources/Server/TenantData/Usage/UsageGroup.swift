import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LokiAPI
import WorkScheduling

/// The usage of a tenant, or of its streams with one value of a label.
public struct UsageGroup: Sendable {
    public var tenant: String
    /// Nil: the whole tenant. Empty: the streams that lack the label.
    public var value: String?
    public var linesPerDay: [Int]
    /// Raw bytes of lines and metadata.
    public var bytesPerDay: [Int]
    public var storedBytes = 0
    public var lastQueried: Timestamp?
    public var lastLine = Timestamp.min

    public var lines: Int { linesPerDay.reduce(0, +) }
    public var bytes: Int { bytesPerDay.reduce(0, +) }
}

extension QueryData {
    /// Returns the usage in a range of whole UTC days, without reading a line.
    ///
    /// - Parameter label: nil gives one group per tenant.
    public func usage(by label: String?, in time: TimeRange, history: QueryHistory) throws(APIError) -> [UsageGroup] {
        var groups: [UsageGroup] = []
        for tenant in tenants {
            do {
                groups += try tenant.usage(by: label, in: time, queried: LastQueried(history.selectors(of: tenant.name)))
            } catch let error as StorageError { throw APIError(error) } catch { throw APIError(500, "\(error)") }
        }
        return groups
    }
}

extension QueryData.Tenant {
    /// A group, its key and its place in a dictionary while that grows; and a stream's hash in a set.
    private static let groupBytes = 448
    private static let streamBytes = 24

    /// Visits the parts of streams that the reader may see.
    func forEachUsage(in time: TimeRange, needsLabels: Bool, _ body: (StreamUsage) throws(BudgetError) -> Void) throws {
        // Like label lists, usage loses a stream only when delete requests cover all of its lines.
        let emptied = needsLabels ? try emptiedStreams(in: time) : []
        let deleted = try tombstones.filter(\.query.stages.isEmpty).map { (matching: try LabelMatching($0.query.matchers), time: $0.time) }
        try restriction.hiding(in: stored).forEachUsage(in: time, needsLabels: needsLabels) { (part) throws(BudgetError) in
            let isDeleted = deleted.contains {
                $0.time.contains(part.first) && $0.time.contains(part.last) && $0.matching.matches(part.labels)
            }
            if !isDeleted && (emptied.isEmpty || !emptied.contains(part.labels)) { try body(part) }
        }
    }

    /// The same without bytes, from the label summaries where there are any.
    func forEachActivity(in time: TimeRange, _ body: (StreamUsage) throws(BudgetError) -> Void) throws {
        // A period may join deleted lines with others.
        guard !tombstones.contains(where: \.query.stages.isEmpty) else { return try forEachUsage(in: time, needsLabels: true, body) }
        let emptied = try emptiedStreams(in: time)
        try restriction.hiding(in: stored).forEachActivity(in: time) { (part) throws(BudgetError) in
            if !emptied.contains(part.labels) { try body(part) }
        }
    }

    fileprivate func usage(by label: String?, in time: TimeRange, queried: LastQueried) throws -> [UsageGroup] {
        let firstDay = UTCDay.number(time.start)
        let noDays = [Int](repeating: 0, count: Int(UTCDay.number(time.end - 1) - firstDay) + 1)
        let needsLabels = label != nil || !restriction.policy.allowsAll || tombstones.contains(where: \.query.stages.isEmpty)
        var groups: [String?: UsageGroup] = [:]
        var seen = Set<Int>()
        var meter = Meter()
        try forEachUsage(in: time, needsLabels: needsLabels) { (part) throws(BudgetError) in
            let value = label.map { part.labels[$0] ?? "" }
            let known = groups.removeValue(forKey: value)
            if known == nil { try meter.reserve(Self.groupBytes + 16 * noDays.count + (value?.utf8.count ?? 0)) }
            var group = (consume known) ?? UsageGroup(tenant: name, value: value, linesPerDay: noDays, bytesPerDay: noDays)
            let day = Int(UTCDay.number(part.first) - firstDay)
            group.linesPerDay[day] += part.lines
            group.bytesPerDay[day] += part.rawBytes
            group.storedBytes += part.storedBytes
            group.lastLine = max(group.lastLine, part.last)
            if !needsLabels {
                group.lastQueried = queried.newest
            } else if group.lastQueried != queried.newest, seen.insert(part.labels.hashValue).inserted {
                try meter.reserve(Self.streamBytes)
                group.lastQueried = queried.time(of: part.labels, after: group.lastQueried)
            }
            groups[value] = group
        }
        return Array(groups.values)
    }
}
