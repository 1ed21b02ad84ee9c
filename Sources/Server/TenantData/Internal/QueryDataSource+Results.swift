import LogCatalog
import LogModel
import LogScan
import LogSnapshots
import LokiAPI
import Rules
import ServerConfig
import ServerSupport
import WorkScheduling

/// Series and alert history are visible by their sources, and not by their labels (decision 0100).
extension QueryDataSource {
    /// Hides the entries whose sources the scope does not cover. It reads the records after the
    /// results, so it finds the record of every entry.
    func restrict(
        _ results: inout QueryData, of kind: InternalStream, to scope: AccessScope,
        for demand: RowDemand, takesParts: Bool
    ) async throws(APIError) {
        let restricted = results.tenants.indices.filter {
            !scope.seesAll(of: results.tenants[$0].name)
        }
        if restricted.isEmpty { return }
        let wanted = Self.recordDemand(for: demand, kind: kind)
        let records = try await read(
            .sourceRecords, scope, wanted, takesParts, countsAsQueried: false,
            warningsIn: wanted.time)
        for place in restricted {
            let grant = scope.grant(of: results.tenants[place].name)
            let visible = try await examine(
                results.tenants[place], records.tenants[place], of: kind, for: demand
            ) { $0.visibleTimes(of: $1, to: grant) }
            results.tenants[place].restriction.results = VisibleResults(visible)
            results.tenants[place].warnings += records.tenants[place].warnings
        }
    }

    /// Returns the streams that a selector of series or history matches, each with its sources.
    public func sources(of selector: [Matcher], in time: TimeRange, scope: AccessScope)
        async throws -> [Labels: [ResultSource]]
    {
        let demand = RowDemand(selector, in: time, .streams)
        var found: [Labels: [ResultSource]] = [:]
        for kind in InternalStream.selected(by: selector) {
            let part: InternalTenant = kind == .series ? .series : .alertHistory
            let results = try await read(
                .results(part), scope, demand, false, countsAsQueried: false, warningsIn: nil)
            let wanted = Self.recordDemand(for: demand, kind: kind)
            let records = try await read(
                .sourceRecords, scope, wanted, false, countsAsQueried: false, warningsIn: nil)
            let sources = try await examine(
                results.tenants[0], records.tenants[0], of: kind, for: demand
            ) { $0.sources(of: $1) }
            found.merge(sources, uniquingKeysWith: +)
        }
        // Logs may have the label too.
        let logs = try await read(
            .logs, scope, demand, false, countsAsQueried: false, warningsIn: nil)
        let streams = try await Blocking.runUnderBudget {
            try logs.snapshot.streams(matching: try LabelMatching(selector), in: time)
        }.get()
        for stream in streams { found[stream, default: []].append(.stream(stream)) }
        return found
    }

    /// Returns a value for each stream of results that the demand selects.
    private func examine<Value: Sendable>(
        _ results: QueryData.Tenant, _ records: QueryData.Tenant, of kind: InternalStream,
        for demand: RowDemand, _ value: @escaping @Sendable (SourceRecords, Labels) -> Value
    ) async throws(APIError) -> [Labels: Value] {
        let inputs = rules.inputs(of: results.name)
        let start = kind == .series ? rules.recordsCompleteSince(now: clock.now()) : .min
        // After a gap, any entry may have lost its record.
        let complete = TimeRange(start: start, end: records.warnings.isEmpty ? .max : start)
        do {
            return try await Blocking.runUnderBudget {
                let known = try SourceRecords(
                    records.snapshot, for: Self.recordDemand(for: demand, kind: kind), kind: kind,
                    rules: inputs, complete: complete)
                var values: [Labels: Value] = [:]
                for selector in Self.selectors(of: kind, in: demand) {
                    let matching = try LabelMatching(selector)
                    for stream in try results.stored.streams(matching: matching, in: demand.time)
                    where values[stream] == nil {
                        try StorageError.underBudget(Budget.check)
                        values[stream] = value(known, stream)
                    }
                }
                return values
            }.get()
        } catch { throw APIError(StorageError(wrapping: error)) }
    }

    private static func selectors(of kind: InternalStream, in demand: RowDemand) -> Set<[Matcher]> {
        let selectors = demand.selections.map(\.matchers).filter {
            InternalStream.selected(by: $0).contains(kind)
        }
        return Set(selectors.map { $0.filter { $0.name != TenantUnion.label } })
    }

    private static func recordDemand(for demand: RowDemand, kind: InternalStream) -> RowDemand {
        let selectors = selectors(of: kind, in: demand).map {
            SourceRecord.matchers(for: $0, kind: kind)
        }
        let days = TimeRange(
            start: UTCDay.start(UTCDay.number(demand.time.start)),
            end: UTCDay.end(UTCDay.number(demand.time.end)))
        return RowDemand(
            selections: Set(selectors).map { RowDemand.Selection($0) }, in: days, .lengths)
    }
}
