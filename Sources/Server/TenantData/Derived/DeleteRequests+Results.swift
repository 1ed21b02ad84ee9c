import LineRules
import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import Logging
import LokiAPI
import Rules
import ServerConfig
import ServerSupport
import Synchronization

/// Extends requests to what rules have made of their lines (decision 0114).
extension DeleteRequests {
    /// A new request waits this long for the search. The pass continues one that takes longer.
    private static let searchTimeout: Int64 = 10 * .nanosecondsPerSecond
    /// The results of a request that is found within this time are erased until the present,
    /// because the ends of its alerts and series were written meanwhile.
    private static let recentAge: Int64 = 600 * .nanosecondsPerSecond

    /// Sets the function that returns the state of rules. Without it, no result is erased.
    public func follow(ruleState: @escaping @Sendable () -> (any ErasableRuleState)?) {
        findRuleState.withLock { $0 = ruleState }
    }

    var ruleState: (any ErasableRuleState)? { findRuleState.withLock { $0 }() }

    /// Returns what the tenant's pending requests name.
    public func erasedTexts(of tenant: String) -> [ErasedText] {
        let parts = [InternalTenant.series, .alertHistory].map { $0.name(of: tenant) }
        let erasures = ([tenant] + parts).flatMap { all($0) }.compactMap(\.erased)
        // A text is masked only in a result whose labels no longer have it.
        return erasures.filter { $0.foundLabel != nil } + erasures.filter { $0.foundLabel == nil }
    }

    /// Returns those of the tenant's pending redactions, and of the texts that their patterns mask.
    public func redactors(of tenant: String) -> [Redactor] {
        [tenant, InternalTenant.alertHistory.name(of: tenant)].flatMap(redactions)
            .compactMap(\.pending?.redactor)
    }

    /// Hides the results of a new request.
    func extendNew(_ id: String, of tenant: String) async {
        guard ruleState != nil else { return }
        let result = await Blocking.run { [self] in
            try extend(id, of: tenant, timeout: Self.searchTimeout) { false }
        }
        guard case .failure(let error) = result else { return }
        log.warning(
            "cannot hide the results of rules with a request's lines, retrying",
            metadata: ["tenant": "\(tenant)", "request": "\(id)", "error": "\(error)"])
        passes.wake()
    }

    /// Searches once more for the results of the tenant's requests, since some were not stored yet
    /// when a request was made. Blocks.
    func extendPending(of tenant: String, isStopping: () -> Bool) throws {
        for known in all(tenant) where known.hasWork && !known.isSearchedAgain {
            guard clock.monotonic() - known.seen >= Self.searchTimeout else { continue }
            try extend(known.record.id, of: tenant, isStopping: isStopping)
            update(known.record.id, tenant) { $0.isSearchedAgain = true }
        }
    }

    private func extend(_ id: String, of tenant: String, timeout: Int64 = 0, isStopping: () -> Bool)
        throws
    {
        guard ruleState != nil, let known = all(tenant).first(where: { $0.record.id == id })
        else { return }
        try extend(
            known, findsTexts: !known.hasQuotedTexts, timeout: timeout, isStopping: isStopping)
    }

    /// Adds the requests for what rules have made of a request's lines. Blocks.
    ///
    /// - Parameters:
    ///   - findsTexts: also searches for the texts that a redaction's pattern masks.
    ///   - timeout: nanoseconds; 0 is none.
    /// - Throws: if the search was incomplete for any reason, such as a lack of memory.
    func extend(_ known: Known, findsTexts: Bool, timeout: Int64 = 0, isStopping: () -> Bool) throws
    {
        let record = known.record
        let budget = Budget(pool: pool.root, timeout: timeout, tenant: record.tenant)
        try Budget.$current.withValue(budget) {
            try Regex2.allowingSlowMatches {
                func isOver() -> Bool { isStopping() || Budget.isExhausted }
                let lines = OwnLines(of: known)
                if findsTexts {
                    try extendToHistory(known, lines, isStopping: isOver)
                    try budget.check()
                    update(record.id, record.tenant) { $0.hasQuotedTexts = true }
                }
                try extendToResults(known, lines, isStopping: isOver)
                try budget.check()
            }
        }
    }

    /// Adds delete requests for the series, alerts and history that a request erases.
    private func extendToResults(_ known: Known, _ lines: OwnLines?, isStopping: () -> Bool) throws
    {
        let record = known.record
        guard let ruleState, let query = known.tombstone?.query ?? known.redaction?.pending?.query,
            record.isOfLogs(query), let lines
        else { return }
        let (tenant, time) = (record.tenant, ErasedText.times(of: record))
        let own = copies(of: record)
        var left: [InternalTenant: TombstonedSnapshot] = [:]
        var candidates = candidatesInState(of: tenant, except: own.compactMap(\.erased))
        var pattern = try MatchedLabels(of: known)
        var meter = Meter()
        for part in InternalTenant.allCases {
            let name = part.name(of: tenant)
            let hiding = own.filter { $0.record.tenant == name }.compactMap(\.tombstone)
            let rest = TombstonedSnapshot(try snapshot(of: name, in: time, .lines), without: hiding)
            left[part] = rest
            try pattern?.add(resultsIn: rest)
            for stream in try rest.streams(matching: nil, in: time) {
                guard let name = stream[part.kind.label] else { continue }
                try meter.reserve(4 * stream.memoryBytes)
                candidates.insert(ResultSearch.Candidate(part: part, name: name, labels: stream))
            }
        }
        if candidates.isEmpty { return }
        let search = ResultSearch(
            evidence: try evidence(for: known, query, lines, copies: own, pattern: pattern),
            rules: ruleState.rules(of: tenant))
        var requests = try search.requests(for: candidates, isStopping: isStopping)
        // A redaction masks summaries.
        if record.kind == .delete, let history = left[.alertHistory] {
            for query in try search.summaryQueries(in: history, time: time) {
                requests.insert(.init(part: .alertHistory, query: query, start: time.start))
            }
        }
        if let history = left[.alertHistory] {
            let words = WordSearch(
                evidence: search.evidence, query: query, rules: search.rules,
                erasures: own.compactMap(\.erased), isRedaction: known.isRedaction)
            requests.formUnion(
                try words.requests(
                    for: ruleState.annotatedResults(of: tenant), history: history, time: time,
                    isStopping: isStopping))
        }
        // An interrupted match has an arbitrary result.
        try Budget.check()
        try add(copies: records(of: requests, for: record))
    }

    private func records(of requests: Set<ResultSearch.Request>, for record: DeleteRecord)
        -> [DeleteRecord]
    {
        let now = store.retention.latestTime
        var end = ErasedText.times(of: record).end - 1
        if end >= record.created && now.saturatingSubtract(record.created) < Self.recentAge {
            end = max(end, now.saturatingAdd(ErasedText.evaluationMargin))
        }
        let prefix = DeleteRecord.prefixOfResults(of: record.id)
        return requests.sorted { $0.query < $1.query }.map { request in
            let marker = request.finding?.rawValue ?? ""
            return DeleteRecord(
                id: prefix + marker + makeID(), tenant: request.part.name(of: record.tenant),
                query: request.query, start: request.start, end: end, created: record.created)
        }
    }

    /// - Parameter erasures: those of the request's earlier searches.
    private func candidatesInState(of tenant: String, except erasures: [ErasedText])
        -> Set<ResultSearch.Candidate>
    {
        let found = erasures.filter { $0.foundLabel != nil }
        var candidates = Set<ResultSearch.Candidate>()
        for labels in ruleState?.resultLabels(of: tenant) ?? [] {
            guard let name = labels["alertname"] ?? labels["__name__"],
                found.allSatisfy({ $0.mask(for: labels, of: nil) == nil })
            else { continue }
            let part: InternalTenant = labels.has("alertname") ? .alertHistory : .series
            candidates.insert(ResultSearch.Candidate(part: part, name: name, labels: labels))
        }
        return candidates
    }

    private func evidence(
        for known: Known, _ query: LogQuery, _ own: OwnLines, copies: [Known],
        pattern: MatchedLabels?
    ) throws -> LineEvidence {
        let record = known.record
        var time = ErasedText.times(of: record)
        // Lines that arrive after a request "until now" do not keep the results before it.
        if record.end >= record.created.saturatingSubtract(Self.searchTimeout) {
            time = TimeRange(first: record.start, last: record.end)
        }
        let stored = try snapshot(of: record.tenant, in: .all, .lines)
        // Several requests may together remove the lines of a result.
        let applied = [known] + due(record.tenant).filter { $0.record.id != record.id }
        let remaining = TombstonedSnapshot(stored, without: applied.compactMap(\.tombstone))
        let masks = PendingMasks(applied.compactMap { $0.redaction?.pending })
        var keptValues = Set(query.matchers.filter { $0.operation == .equal }.map(\.value))
        if known.isRedaction {
            let streams = try stored.streams(matching: nil, in: time)
            keptValues = Set(streams.flatMap(\.pairs).map(\.value))
        }
        let erasures = ([known] + copies).compactMap(\.erased).filter { !$0.isFound }
        return LineEvidence(
            erasures: erasures, pattern: pattern, matchers: query.matchers,
            keptValues: keptValues.subtracting([""]),
            stored: stored, own: own, span: try own.span(in: stored), remaining: remaining,
            masks: masks, time: time)
    }

    /// Returns the entries as they are stored, including the unflushed ones of peers.
    func snapshot(of tenant: String, in time: TimeRange, _ detail: RowDemand.Detail) throws
        -> StoreSnapshot
    {
        let peers = store.cluster.catchUp(tenant: tenant, demand: RowDemand([], in: time, detail))
        if let failure = peers.failure { throw failure }
        return store.snapshot(tenant: tenant, peers: peers)
    }

    /// Returns whether the state of rules still has what a request names. A redaction also waits for
    /// its copies, because alerts need its mask in order to continue under their masked labels.
    func isHeldByRules(_ known: Known) -> Bool {
        guard let ruleState else { return false }
        let tenant = InternalTenant.owner(of: known.record.tenant)
        let requests = [known] + (known.isRedaction ? copies(of: known.record) : [])
        return requests.compactMap(\.erased).contains { ruleState.holds($0, of: tenant) }
    }
}
