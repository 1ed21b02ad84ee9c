import LogEngine
import LogModel
import LogQL
import LokiAPI
import PlainSearch

/// Finds an alert's quote and ``Cause``, for its notifications and its page (decision 0083).
public struct CauseFinder: Sendable {
    /// In the order in which they must run. The result is true after each, so a caller can stop.
    public enum Step: CaseIterable, Sendable {
        case quote, lastLine, errors, members, neighbours, crashLoops, warnings, novelty, deployment

        /// A message without these has a cause all the same.
        var isDetail: Bool { self == .novelty || self == .deployment }
    }

    static let sampleLines = 50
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
    private var sampled: [ExaminedLine] = []
    private var search: ErrorSearch?
    /// The errors of the alert's own services, including those that only its page lists.
    private var own: [Suspect] = []
    /// The possible causes from all steps so far, and the best of them.
    private var candidates: [Suspect] = [] { didSet { causes = candidates.best } }
    private var causes: [Suspect] = []
    /// For the other alerts of the incident that were examined.
    private var members: [CauseFinder] = []
    private var finished: Set<Step> = []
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
        cause.isIncomplete = Step.allCases.contains { !$0.isDetail && !finished.contains($0) }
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
        let ofCause = causes.lazy.compactMap { kinds.firstIndex(of: $0.example.kind) }.first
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
        case _ where query.isResolved: break
        case .errors: try await findErrors()
        case .members: try await findErrorsOfMembers()
        case .neighbours: try await findErrorsOfNeighbours()
        case .crashLoops: try await findCrashLoops()
        case .warnings: try await findWarnings()
        case .novelty: try await findNewErrors()
        case .deployment: try await findDeployment()
        }
        finished.insert(step)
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

    private var sampleSinceOnset: [ExaminedLine] {
        let recent = sampled.filter { $0.line.entry.time >= search?.onset.time.start ?? .min }
        return recent.isEmpty ? sampled : recent
    }

    /// Selects the streams in which a cause may be.
    private var readable: [Matcher] {
        let all = [Matcher(ErrorLabel.service, .matches, ".+")]
        let ofRule = lines.query.matchers + filteredLabels
        return (isForPage ? all : ofRule) + audience + sharedLabels(Self.placeLabels)
    }

    /// Another member's service is read with that member's access.
    private func streams(around service: String) -> [Matcher] {
        ([self] + members).first { $0.services.contains(service) }?.readable ?? readable
    }

    /// A term such as `team=web` confines a rule as a selector does: other streams must have the
    /// label's values of the alert's own.
    private var filteredLabels: [Matcher] {
        lines.filteredNames.subtracting(Stage.outcomeFields + OutcomeLabel.all).sorted().map {
            name in
            let values = Matcher(services: Set(sample.map { $0.labels[name] ?? "" }))
            return Matcher(name, values.operation, values.value)
        }
    }

    private var attribution: Attribution? {
        search.map { Attribution(search: $0, lines: lines, sample: sampleSinceOnset) }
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
            if let onset = query.onset { time.start = min(time.start, onset) }
            if branch.isSilence { time.start = time.start.saturatingSubtract(Self.day) }
            let found = try await logs.newest(Self.sampleLines, of: branch.query, in: time)
            if index < branches.count - 1 {
                guard !found.isEmpty, try await hasFired(branch) else { continue }
            }
            if found.isEmpty { return }
            lines = branch
            sampled = found.filter { branch.includes($0.allLabels) }.map(ExaminedLine.init)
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
        let onset = try await onset(in: window, newest: newest.entry.time)
        let exclusions = branches.filter { !$0.isSilence }.flatMap(\.query.stages).filter(
            \.excludesText)
        let failures = sample.map(\.entry.time).filter { $0 >= onset.time.start }
        let search = ErrorSearch(
            onset: onset, end: end, failures: lines.isSilence ? [] : failures,
            exclusions: exclusions)
        self.search = search
        let selector = ownSelector + filteredLabels
        own = try await search.errors(among: selector, listsAll: isForPage, in: logs)
        candidates = try await attribution?.own(own, among: selector, in: logs) ?? []
    }

    private mutating func onset(in window: TimeRange, newest: Timestamp) async throws -> Onset {
        if lines.isSilence {
            return Onset(
                time: TimeRange(start: min(newest, window.start), end: min(newest + 1, window.end)))
        }
        var found = try await Onset.find(lines, window: window, in: logs)
        if let start = found?.time.start, lines.times(at: query.since).contains(start) {
            risenAt = start
        }
        // The rule has looked further back if its series is quiet, and across longer pauses.
        let start = max(query.onset ?? .max, window.end - Self.day)
        if start < found?.time.start ?? window.end {
            let time = TimeRange(start: start, end: window.end)
            let first = try await logs.oldest(1, of: lines.query, in: time).first?.entry.time
            if let first, first < found?.time.start ?? window.end {
                let count = max(found?.count ?? 0, sample.count { $0.entry.time >= first })
                let end = found?.time.end ?? first + 1
                found = Onset(time: TimeRange(start: first, end: end), count: count)
                risenAt = first
            }
        }
        return found ?? Onset(time: window, count: sample.count)
    }

    /// Whether no other service is likely to have a better cause.
    private var isExplained: Bool {
        causes.first.map {
            $0.isMajor && $0.example.rank == .exception && !$0.example.pointsElsewhere
        }
            ?? false
    }

    /// Examines one member for each further service, with that member's own access.
    private mutating func findErrorsOfMembers() async throws {
        var seen = services
        for member in query.members where !isExplained {
            if let service = member.series[ErrorLabel.service], !seen.insert(service).inserted {
                continue
            }
            guard var finder = try CauseFinder(member, in: logs, isForPage: isForPage) else {
                continue
            }
            try await finder.findLines()
            try await finder.findErrors()
            members.append(finder)
            candidates += finder.candidates
        }
    }

    private mutating func findErrorsOfNeighbours() async throws {
        guard let search, let attribution, attribution.pointsElsewhere(candidates) else { return }
        let examined = services.union(members.flatMap(\.services)).sorted()
        let selector = readable + examined.map { Matcher(ErrorLabel.service, .notEqual, $0) }
        let others = try await search.errors(among: selector, in: logs)
        let blamed = try await attribution.neighbours(
            others, of: candidates, among: selector, in: logs)
        candidates += blamed
    }

    /// A proxy's retries can hide a crash loop for minutes, so it has begun before the alert's onset.
    private mutating func findCrashLoops() async throws {
        guard let attribution, causes.allSatisfy(\.example.isSymptom) else { return }
        candidates += try await attribution.crashLoops(among: readable, in: logs)
    }

    private mutating func findWarnings() async throws {
        // A proxy's error says more than a warning that has only risen with it.
        let hasErrors = !causes.isEmpty
        for finder in [self] + members where causes.allSatisfy(\.example.isSymptom) {
            guard let search = finder.search, let attribution = finder.attribution else { continue }
            let selector = finder.ownSelector + finder.filteredLabels
            let warnings = try await search.warnings(among: selector, in: logs)
            let blamed = try await attribution.own(warnings, among: selector, in: logs)
            candidates += blamed.filter { !hasErrors || $0.example.rank == .exception }
        }
    }

    private mutating func findNewErrors() async throws {
        guard let start = search?.time.start else { return }
        let time = TimeRange(start: start - Self.newAfter, end: start)
        for (index, cause) in causes.enumerated() where cause.hasRisen && !cause.keys.isEmpty {
            let keys = cause.keys
            let matchers = streams(around: cause.service)
            let known = try await logs.errors(among: LogQuery(matchers: matchers), in: time) {
                (triage) async throws(QueryError) in
                try await triage.occurring(keys, among: matchers, in: time)
            }
            causes[index].change = known.isEmpty ? .new : .surging
        }
    }

    private mutating func findDeployment() async throws {
        guard let search else { return }
        let end = min(search.end, search.onset.time.end + .nanosecondsPerSecond)
        var seen = Set<String>()
        let deployed = (causes.map(\.service) + services.sorted()).filter {
            seen.insert($0).inserted
        }
        for service in deployed.prefix(3) where deployment == nil {
            let isOwn = services.contains(service)
            // An alert for one pod or version must see its predecessor too.
            let place = isOwn ? sharedLabels(["namespace", "k8s_namespace_name"]) : []
            let matchers =
                streams(around: service) + place + [Matcher(ErrorLabel.service, .equal, service)]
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
