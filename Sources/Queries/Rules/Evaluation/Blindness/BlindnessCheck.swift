import LogModel
import LogQL

/// The small queries of a ``BlindnessCheck``.
public struct LineProbe: Sendable {
    public typealias Line = (stream: Labels, time: Timestamp)

    /// The newest lines of a query, in ascending order.
    let newest: @Sendable (LogQuery, TimeRange, _ limit: Int) async throws -> [Line]
    /// No matchers select all streams. Returns nil if they are too many to compare.
    let streams: @Sendable ([Matcher], TimeRange) async throws -> [Labels]?

    public init(
        newest: @escaping @Sendable (LogQuery, TimeRange, _ limit: Int) async throws -> [Line],
        streams: @escaping @Sendable ([Matcher], TimeRange) async throws -> [Labels]?
    ) {
        self.newest = newest
        self.streams = streams
    }
}

/// Finds the labels and fields that queries depend on and their streams have lost. While all is well, each costs one query for one line.
public struct BlindnessCheck: Sendable {
    public enum Purpose: Sendable {
        /// For a self-alert: a name must have been common, and must have been missing for a while.
        case watch
        /// For a rule that is being written: reports at once, and also names that no line has.
        case preview
    }

    private struct Request: Hashable {
        var query: String
        var time: TimeRange
        var limit: Int
    }

    private static let minute: Int64 = 60 * .nanosecondsPerSecond
    private static let lookback = 24 * 60 * minute
    private static let patienceMax = 5 * minute
    /// Old and new streams overlap during a deployment.
    private static let rolloutTime = 15 * minute
    /// A name is common if it has ``shareMin`` in each of the samples that end this long before it was last seen.
    private static let sampleAges = [0, 1, 15, 60, 240, 720].map { $0 * minute }
    private static let sampleSize = 200
    private static let laterMax = 5 * sampleSize
    private static let shareMin = 0.1
    /// The lines that must have had the name in a sample, and that would be expected to have it since.
    private static let evidenceMin = 10

    private let probe: LineProbe
    private let now: Timestamp
    private let purpose: Purpose
    private var cache: [Request: [LineProbe.Line]] = [:]

    public init(_ probe: LineProbe, now: Timestamp, for purpose: Purpose) {
        self.probe = probe
        self.now = now
        self.purpose = purpose
    }

    /// - Parameter known: earlier findings. Each stays until a newer line has its name, however long that takes.
    /// - Parameter isSearch: for a search rule, which is also blind if no line has a field that it measures.
    public mutating func findings(of query: Query, known: [Blindness] = [], isSearch: Bool = false) async throws -> [Blindness] {
        var patience = purpose == .preview ? 0 : Self.patienceMax
        if case .metric(let metric) = query { patience = metric.rangeAggregations.map(\.range).reduce(patience, min) }
        var findings: [Blindness] = []
        for dependency in Dependency.all(of: query) where !findings.contains(where: { $0.name == dependency.name }) {
            if try await wasSeenRecently(dependency, within: max(patience, .nanosecondsPerSecond)) { continue }
            let lastSeen = try await newest(dependency.carriers, through: now).last?.time
            let previous = known.first { $0.name == dependency.name && ($0.kind == .number) == (dependency.use == .number) }
            let finding: Blindness?
            if let previous, lastSeen ?? .min <= previous.lastSeen ?? .min {
                finding = previous
            } else if let lastSeen, dependency.use == .selector {
                finding = try await lostLabel(dependency, lastSeen: lastSeen)
            } else if let lastSeen {
                finding = try await lostField(dependency, lastSeen: lastSeen, patience: patience)
            } else if purpose == .watch && isSearch && dependency.isMeasured {
                finding = try await isUnknown(dependency) ? Blindness(name: dependency.name, kind: .field) : nil
            } else {
                finding = purpose == .preview && !dependency.isOptional ? try await neverSeen(dependency) : nil
            }
            if let finding { findings.append(finding) }
        }
        return findings
    }

    private mutating func wasSeenRecently(_ dependency: Dependency, within patience: Int64) async throws -> Bool {
        if purpose == .preview { return false }
        // Any line of the streams will do, which spares the search for a rare text.
        let query = dependency.use == .grouping ? dependency.carriersInStreams : dependency.carriers
        return try await !newest(query, after: now - patience, through: now).isEmpty
    }

    /// Whether enough lines have needed the name, and no line of their streams has it.
    private mutating func isUnknown(_ dependency: Dependency) async throws -> Bool {
        guard try await newest(dependency.population, through: now, limit: Self.evidenceMin).count == Self.evidenceMin else { return false }
        return try await newest(dependency.carriersInStreams, through: now).isEmpty
    }

    private mutating func neverSeen(_ dependency: Dependency) async throws -> Blindness? {
        if dependency.use == .selector {
            let streams = try await streams(otherMatchers(of: dependency), through: now) ?? []
            let isMissing = !streams.isEmpty && !streams.contains { $0.has(dependency.name) }
            return isMissing ? Blindness(name: dependency.name, kind: .label) : nil
        }
        if try await newest(dependency.population, through: now).isEmpty { return nil }
        return Blindness(name: dependency.name, kind: dependency.use == .number ? .number : .field)
    }

    /// A field is lost if it was common, and the streams that had it, or their successors, go on without it.
    private mutating func lostField(_ dependency: Dependency, lastSeen: Timestamp, patience: Int64) async throws -> Blindness? {
        let later = try await newest(dependency.population, after: lastSeen, through: now, limit: Self.laterMax)
        guard later.count >= Self.evidenceMin, later[later.count - 1].time - lastSeen >= patience else { return nil }
        guard let (share, carriers) = try await commonness(of: dependency, lastSeen: lastSeen) else { return nil }
        guard let older = try await olderStreams(dependency.population.matchers, than: dependency, lastSeen: lastSeen) else { return nil }
        let services = Set(carriers.map { $0["service_name"] })
        let lacking = later.filter {
            carriers.contains($0.stream) || !older.contains($0.stream) && services.contains($0.stream["service_name"])
        }
        guard let newest = lacking.last, newest.time - lastSeen >= patience, Double(lacking.count) * share >= Double(Self.evidenceMin)
        else {
            return nil
        }
        let start = later.count == Self.laterMax ? later[0].time : lastSeen
        let rate = Double(lacking.count) / Double(max(1, newest.time - start))
        if try await isIdle(dependency, carriers: carriers, lastSeen: lastSeen, rate: rate) { return nil }
        let kind: Blindness.Kind = dependency.use == .number ? .number : carriers.contains { $0.has(dependency.name) } ? .label : .field
        return Blindness(name: dependency.name, kind: kind, lastSeen: lastSeen)
    }

    /// Whether the lines with the name have stopped and no others have taken their place, as in an idle service that logs heartbeats.
    ///
    /// - Parameter rate: the lines per nanosecond since `lastSeen`.
    private mutating func isIdle(_ dependency: Dependency, carriers: Set<Labels>, lastSeen: Timestamp, rate: Double) async throws -> Bool {
        let sample = try await newest(dependency.population, through: lastSeen, limit: Self.sampleSize)
        guard let oldest = sample.first, lastSeen - oldest.time >= Self.minute else { return false }
        let named = try await newest(dependency.carriers, after: oldest.time - 1, through: lastSeen, limit: Self.sampleSize).count
        let others = sample.count { carriers.contains($0.stream) } - named
        return rate * Double(lastSeen - oldest.time) < Double(others + min(others, named / 2))
    }

    /// Returns the streams that had the name, and its lowest share of their lines; nil if it was rare at any of the sampled times.
    private mutating func commonness(of dependency: Dependency, lastSeen: Timestamp) async throws -> (share: Double, carriers: Set<Labels>)?
    {
        var share = 1.0
        var carriers: Set<Labels> = []
        for age in Self.sampleAges {
            let sample = try await newest(dependency.population, through: lastSeen - age, limit: Self.sampleSize)
            // Too few lines to judge by, as at the start of a service.
            if age > 0 && sample.count < 2 * Self.evidenceMin { break }
            guard let oldest = sample.first else { return nil }
            let found = try await newest(dependency.carriers, after: oldest.time - 1, through: lastSeen - age, limit: Self.sampleSize)
            carriers.formUnion(found.map(\.stream))
            share = min(share, Double(found.count) / Double(max(1, sample.count { carriers.contains($0.stream) })))
            if share < Self.shareMin || age == 0 && found.count < Self.evidenceMin { return nil }
        }
        return (share, carriers)
    }

    /// A selector's label is lost if new streams without it have taken the place of those that the selector matched.
    private mutating func lostLabel(_ dependency: Dependency, lastSeen: Timestamp) async throws -> Blindness? {
        let name = dependency.name
        let others = otherMatchers(of: dependency)
        let current = try await streams(others, after: lastSeen, through: now) ?? []
        let unlabelled = current.filter { !$0.has(name) }
        if unlabelled.isEmpty { return nil }
        let matched = try await streams(dependency.population.matchers, after: lastSeen - Self.rolloutTime, through: lastSeen) ?? []
        func rest(_ stream: Labels) -> Labels { Labels(stream.pairs.filter { $0.name != name && $0.name != "service_name" }) }
        let oldRests = Set(matched.map(rest)).subtracting(current.filter { $0.has(name) }.map(rest)).subtracting([Labels()])
        let oldValues = Set(matched.compactMap { $0[name] })
        let oldNames = Set(matched.flatMap { $0.pairs.map(\.name) })
        let services = Set(matched.map { $0["service_name"] })
        let successors = unlabelled.filter { stream in
            let isRenamed = stream.pairs.contains { !oldNames.contains($0.name) && oldValues.contains($0.value) }
            let isDroppedEverywhere = unlabelled.count == current.count && !others.isEmpty && services.contains(stream["service_name"])
            return isRenamed || isDroppedEverywhere || oldRests.contains(rest(stream))
        }
        if successors.isEmpty { return nil }
        guard let older = try await olderStreams(others, than: dependency, lastSeen: lastSeen) else { return nil }
        return successors.allSatisfy(older.contains) ? nil : Blindness(name: name, kind: .label, lastSeen: lastSeen)
    }

    /// The streams that existed beside those with the name, and so are not their successors.
    private mutating func olderStreams(_ matchers: [Matcher], than dependency: Dependency, lastSeen: Timestamp) async throws -> Set<Labels>?
    {
        let hasHistory = try await !newest(dependency.carriers, through: lastSeen - 2 * Self.rolloutTime).isEmpty
        return try await streams(matchers, through: hasHistory ? lastSeen - Self.rolloutTime : lastSeen).map(Set.init)
    }

    private func otherMatchers(of dependency: Dependency) -> [Matcher] {
        dependency.population.matchers.filter { $0.name != dependency.name }
    }

    private func streams(_ matchers: [Matcher], after start: Timestamp? = nil, through end: Timestamp) async throws -> [Labels]? {
        let time = TimeRange(start: (start ?? now - Self.lookback) + 1, end: end + 1)
        return time.isEmpty ? [] : try await probe.streams(matchers, time)
    }

    private mutating func newest(
        _ query: LogQuery, after start: Timestamp? = nil, through end: Timestamp, limit: Int = 1
    ) async throws -> [LineProbe.Line] {
        let request = Request(
            query: query.description, time: TimeRange(start: (start ?? now - Self.lookback) + 1, end: end + 1), limit: limit)
        if request.time.isEmpty { return [] }
        if let cached = cache[request] { return cached }
        let lines = try await probe.newest(query, request.time, limit)
        cache[request] = lines
        return lines
    }
}
