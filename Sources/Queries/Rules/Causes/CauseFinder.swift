import LogEngine
import LogModel
import LogQL
import LokiAPI
import PlainSearch

/// Finds an alert's quote and ``Cause``, for its notifications and its page (decision 0083).
public struct CauseFinder: Sendable {
    /// In the order in which they must run. The result is true after each, so a caller can stop.
    public enum Step: CaseIterable, Sendable {
        case quote, lastLine, errors, neighbours, novelty, deployment
    }

    private static let sampleLines = 50
    private static let day = UTCDay.nanoseconds
    /// An error is new if it has not occurred for so long.
    private static let newAfter = 30 * day
    /// The last line before a silence is searched for this long before the alert's window.
    private static let silenceMax = 7 * day

    public let query: CauseQuery
    private let logs: any CauseLogs
    /// A page has its reader's access, so it is not confined to the rule's selector.
    private let isForPage: Bool
    private let branches: [AlertLines]
    private var audience: [Matcher] = []

    private(set) var lines: AlertLines
    private var sampled: [SampledLine] = []
    private var search: ErrorSearch?
    private var own: [Suspect] = []
    private var causes: [Suspect] = []
    private var deployment: Cause.Deployment?
    private var risenAt: Timestamp?
    private var lastLine: Timestamp?

    /// Returns nil if the rule reads no lines.
    public init?(_ query: CauseQuery, in logs: any CauseLogs, isForPage: Bool = false) throws {
        branches = AlertLines.all(of: try Query(parsing: query.expression), series: query.series)
        guard let first = branches.first else { return nil }
        lines = first
        self.query = query
        self.logs = logs
        self.isForPage = isForPage
        if !query.audience.isEmpty {
            audience = try Query(parsing: query.audience).logQueries.flatMap(\.matchers)
        }
    }

    public var cause: Cause {
        var cause = Cause()
        let others = own.filter { error in isForPage && !causes.contains { $0.keys == error.keys } }
        cause.errors = causes.map { $0.counted(isCause: true, ownServices: services) }
        cause.errors += others.map { $0.counted(isCause: false, ownServices: services) }
        cause.deployment = deployment
        cause.onset = risenAt
        cause.lastLine = lastLine
        return cause
    }

    /// With the measured value, which a headline may lack.
    public var quote: Quote? {
        guard let line = quotedLine else { return nil }
        var quote = line.quote
        if let name = lines.unwrappedName, !quote.headline.contains(name),
            let value = line.allLabels[name]
        {
            quote.headline += " \(name)=\(value.cut(to: 40))"
        }
        return quote
    }

    /// The newest line of the cause, or else of the commonest kind.
    private var quotedLine: TailLine? {
        guard lines.isExact, !lines.isSilence else { return nil }
        if let measure = lines.measure {
            let values = sample.map {
                (line: $0, value: Self.number($0.allLabels[measure.label] ?? ""))
            }
            return values.max { measure.isLow ? $0.value > $1.value : $0.value < $1.value }?.line
        }
        let recent = sampleSinceOnset
        let kinds = recent.map(\.kind)
        let ofCause = causes.lazy.compactMap { kinds.firstIndex(of: $0.kind) }.first
        let counts = Dictionary(kinds.map { ($0, 1) }, uniquingKeysWith: +)
        let commonest = kinds.firstIndex { counts[$0] == counts.values.max() }
        return (ofCause ?? commonest).map { recent[$0].line }
    }

    /// Selects all lines of the alert's streams.
    var ownSelector: [Matcher] {
        let ofStreams = lines.labels.filter { label in
            sample.contains { $0.labels[label.name] == label.value }
        }
        var matchers = lines.query.matchers + audience + ofStreams
        if services.count == 1, let service = services.first {
            matchers.append(Matcher(ErrorLabel.service, .equal, service))
        } else if !services.isEmpty {
            matchers.append(Matcher(services: services))
        }
        matchers += sharedLabels(Self.placeLabels + ["namespace", "k8s_namespace_name"])
        return matchers.reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }

    public mutating func run(_ step: Step) async throws {
        switch step {
        case .quote: try await findLines()
        case .lastLine: try await findLastLine()
        case _ where query.isResolved: return
        case .errors: try await findErrors()
        case .neighbours:
            guard let attribution else { return }
            let others = services.sorted().map { Matcher(ErrorLabel.service, .notEqual, $0) }
            causes = try await attribution.causes(neighbours: readable + others, in: logs)
        case .novelty: try await findNewErrors()
        case .deployment: try await findDeployment()
        }
    }

    // MARK: where and when

    private static let placeLabels = ErrorLabel.environments + ["cluster", "k8s_cluster_name"]

    /// Leaves out the services that only add a stray line.
    private var services: Set<String> {
        let sample = sampleSinceOnset.map(\.line)
        let byService = Dictionary(grouping: sample, by: \.service)
        let largest = byService.values.map(\.count).max() ?? 0
        return Set(byService.filter { 5 * $0.value.count >= largest }.keys)
    }

    var sample: [TailLine] { sampled.map(\.line) }

    private var sampleSinceOnset: [SampledLine] {
        let recent = sampled.filter { $0.line.entry.time >= search?.onset.time.start ?? .min }
        return recent.isEmpty ? sampled : recent
    }

    /// Selects the streams in which a cause may be.
    private var readable: [Matcher] {
        let all = [Matcher(ErrorLabel.service, .matches, ".+")]
        let ofRule = lines.query.matchers + filteredLabels
        return (isForPage ? all : ofRule) + audience + sharedLabels(Self.placeLabels)
    }

    /// A term such as `team=web` confines a rule as a selector does: other streams must have the
    /// label's values of the alert's own.
    private var filteredLabels: [Matcher] {
        lines.filteredNames.subtracting(Stage.outcomeFields).sorted().map { name in
            let values = Matcher(services: Set(sample.map { $0.labels[name] ?? "" }))
            return Matcher(name, values.operation, values.value)
        }
    }

    private var attribution: Attribution? {
        search.map {
            Attribution(
                search: $0, lines: lines, sample: sampleSinceOnset, own: own.filter(\.hasRisen))
        }
    }

    private func sharedLabels(_ names: [String]) -> [Matcher] {
        names.compactMap { name in
            guard let value = sampled.first?.line.labels[name] else { return nil }
            return sample.allSatisfy { $0.labels[name] == value }
                ? Matcher(name, .equal, value) : nil
        }
    }

    private static func number(_ text: String) -> Double {
        ValueUnit.quantity(text)?.value ?? 0
    }

    // MARK: steps

    private mutating func findLines() async throws {
        for (index, branch) in branches.enumerated() {
            var time = branch.times(at: query.time)
            time.start = min(time.start, branch.times(at: query.since).start)
            if branch.isSilence { time.start = time.start.saturatingSubtract(Self.day) }
            let found = try await logs.newest(Self.sampleLines, of: branch.query, in: time)
            if index < branches.count - 1 {
                guard !found.isEmpty, try await hasFired(branch) else { continue }
            }
            if found.isEmpty { return }
            lines = branch
            sampled = found.filter { branch.includes($0.allLabels) }.map(SampledLine.init)
            return
        }
    }

    private mutating func findLastLine() async throws {
        guard lines.isSilence, lines.isExact else { return }
        var time = lines.times(at: query.since)
        lastLine = sample.map(\.entry.time).first { $0 < time.end }
        guard lastLine == nil else { return }
        time.start = time.start.saturatingSubtract(Self.silenceMax)
        let earlier = try await logs.newest(Self.sampleLines, of: lines.query, in: time)
        lastLine = earlier.first { lines.includes($0.allLabels) }?.entry.time
    }

    private func hasFired(_ branch: AlertLines) async throws -> Bool {
        guard let condition = branch.condition else { return true }
        for time in Set([query.since, query.time]).sorted() {
            let request = MetricQueryRequest(
                query: condition, start: time, end: time, step: .nanosecondsPerSecond)
            guard case .vector(let samples) = try await logs.evaluate(request) else { continue }
            let isReturned = samples.contains { sample in
                branch.labels.allSatisfy { sample.labels[$0.name] ?? "" == $0.value }
            }
            if isReturned { return true }
        }
        return false
    }

    private mutating func findErrors() async throws {
        let knowsService = lines.isExact || lines.labels.contains { $0.name == ErrorLabel.service }
        guard knowsService, let newest = sample.first, InternalStream(newest.labels) == nil else {
            return
        }
        let end = lines.times(at: query.time).end
        var window = lines.times(at: max(query.since, query.time.saturatingSubtract(Self.day)))
        // This leaves room for all arithmetic on times.
        guard window.end > 0, window.end <= end, end < 1 << 62 else { return }
        window.start = max(window.start, window.end - Self.day)
        var onset: Onset?
        if lines.isSilence {
            let start = min(newest.entry.time, window.start)
            onset = Onset(
                time: TimeRange(start: start, end: min(newest.entry.time + 1, window.end)))
        } else {
            onset = try await Onset.find(lines, window: window, in: logs)
            if let start = onset?.time.start, lines.times(at: query.since).contains(start) {
                risenAt = start
            }
        }
        let exclusions = branches.filter { !$0.isSilence }.flatMap(\.query.stages).filter(
            \.excludesText)
        let search = ErrorSearch(
            onset: onset ?? Onset(time: window, count: sample.count), end: end,
            exclusions: exclusions,
            listsAll: isForPage)
        self.search = search
        own = try await search.suspects(among: ownSelector + filteredLabels, in: logs)
        causes = attribution?.ownCauses ?? []
    }

    private mutating func findNewErrors() async throws {
        guard let start = search?.time.start, !causes.isEmpty else { return }
        let time = TimeRange(start: start - Self.newAfter, end: start)
        let keys = causes.flatMap(\.keys)
        let matchers = readable
        let known = try await logs.errors(among: LogQuery(matchers: matchers), in: time) {
            (triage) async throws(QueryError) in
            try await triage.occurring(keys, among: matchers, in: time)
        }
        for index in causes.indices {
            causes[index].change = known.isDisjoint(with: causes[index].keys) ? .new : .surging
        }
    }

    private mutating func findDeployment() async throws {
        guard let search else { return }
        let end = min(search.end, search.onset.time.end + .nanosecondsPerSecond)
        var seen = Set<String>()
        let candidates = (causes.map(\.service) + services.sorted()).filter {
            seen.insert($0).inserted
        }
        for service in candidates.prefix(3) where deployment == nil {
            let isOwn = services.contains(service)
            // An alert for one pod or version must see its predecessor too.
            let place = isOwn ? sharedLabels(["namespace", "k8s_namespace_name"]) : []
            let matchers = readable + place + [Matcher(ErrorLabel.service, .equal, service)]
            deployment = try await DeploymentSearch(matchers, before: end, in: logs).find()
            deployment?.isOfOtherService = !isOwn
        }
    }
}

extension Stage {
    fileprivate var excludesText: Bool {
        switch self {
        case .lineFilter(let filter): filter.operation.isNegative
        case .labelFilter(.string(let matcher)):
            matcher.name == ErrorLabel.title && matcher.operation == .notMatches
        case .search(let search):
            search.alternatives.allSatisfy { $0.isNegative && $0.lineFilter != nil }
        default: false
        }
    }
}
