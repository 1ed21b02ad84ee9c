import LogModel
import LogScan

/// Several tenants' data as one (`X-Scope-OrgID: a|b`): every stream carries its tenant in the label `__tenant_id__`.
///
/// A matcher on that label picks tenants; a label of that name which a stream brings itself is renamed `original___tenant_id__`.
/// Volumes, detected labels and fields, and patterns are those of all tenants together, without the label.
struct TenantUnion: LogSnapshot {
    static let label = "__tenant_id__"
    static let originalLabel = "original___tenant_id__"

    let parts: [(tenant: String, snapshot: any LogSnapshot)]
    /// Whether streams get the tenant's label.
    var isLabelled = true

    func streams(matching: LabelMatching?, in time: TimeRange) throws(StorageError) -> [Labels] {
        var all = DistinctStreams()
        for part in try picked(by: matching) {
            let streams = try part.snapshot.streams(matching: part.matching, in: time)
            try StorageError.underBudget { () throws(BudgetError) in
                for labels in streams { try all.insert(isLabelled ? Self.labelled(labels, part.tenant) : labels) }
            }
        }
        return try StorageError.underBudget(all.sorted)
    }

    func collectLabels(into found: inout DistinctLabels, matching: LabelMatching?, in time: TimeRange) throws(StorageError) {
        let isAffected: Bool =
            switch found.scope {
            case .values(let name): name == Self.label || name == Self.originalLabel
            case .names, .pairs: true
            }
        if isLabelled && isAffected { return try found.insert(contentsOf: streams(matching: matching, in: time)) }
        for part in try picked(by: matching) { try part.snapshot.collectLabels(into: &found, matching: part.matching, in: time) }
    }

    func totals(matching: LabelMatching, in time: TimeRange) throws(StorageError) -> IndexTotals {
        var sum = IndexTotals()
        for part in try picked(by: matching) {
            guard let matching = part.matching else { continue }
            let totals = try part.snapshot.totals(matching: matching, in: time)
            sum.streams += totals.streams
            sum.chunks += totals.chunks
            sum.bytes += totals.bytes
            sum.entries += totals.entries
        }
        return sum
    }

    /// Results over several tenants are not cached.
    var history: SnapshotHistory? { nil }

    /// The periods of different tenants need not agree, so their error indexes are read.
    func forEachErrorSummary(
        matching: LabelMatching, within times: [TimeRange], _ body: ErrorSummary.Visitor
    ) throws(StorageError) {}

    func extents(in time: TimeRange) -> [StoredExtent] { parts.flatMap { $0.snapshot.extents(in: time) } }

    /// Streams get a label, their rows are not looked at.
    func scan(_ request: ScanRequest, _ hints: ScanHints) throws(StorageError) -> any LogScan {
        var scans: [(tenant: String, scan: any LogScan)] = []
        for part in try picked(by: request.matching) {
            guard let matching = part.matching else { continue }
            var request = request
            request.matching = matching
            if isLabelled { request.streamLabels.formUnion([Self.label, Self.originalLabel]) }
            scans.append((part.tenant, try part.snapshot.scan(request, hints)))
        }
        return TenantUnionScan(scans, order: request.order, isLabelled: isLabelled)
    }

    static func labelled(_ labels: Labels, _ tenant: String) -> Labels {
        var labels = labels
        if let original = labels[label] { labels[originalLabel] = original }
        labels[label] = tenant
        return labels
    }

    /// The tenants that matchers on `__tenant_id__` leave, each with the other matchers.
    private func picked(
        by matching: LabelMatching?
    ) throws(StorageError) -> [(tenant: String, snapshot: any LogSnapshot, matching: LabelMatching?)] {
        guard let matching else { return parts.map { ($0.tenant, $0.snapshot, nil) } }
        let onTenant = matching.matchers.indices.filter { matching.matchers[$0].name == Self.label }
        var rest = matching
        if !onTenant.isEmpty {
            do throws(RegexError) { rest = try LabelMatching(matching.matchers.filter { $0.name != Self.label }) } catch {
                throw StorageError(.unavailable, error.description)
            }
        }
        return parts.filter { part in onTenant.allSatisfy { matching.holds($0, part.tenant) } }.map { ($0.tenant, $0.snapshot, rest) }
    }
}

/// The scans of several tenants behind one another.
private struct TenantUnionScan: LogScan {
    let streams: StreamList
    let units: [ScanUnit]
    let indexedErrors: [ErrorIndex]
    let summarizedOutcomes: [OutcomeSummary]
    private let scans: [any LogScan]
    private let order: ScanRequest.Order
    var planning: QueryStatistics {
        var sum = QueryStatistics()
        for scan in scans { sum.add(scan.planning) }
        return sum
    }
    /// Which scan each unit is of, its number there, and where that scan's streams begin.
    private let sources: [(scan: Int, unit: Int, firstStream: Int)]

    init(_ parts: [(tenant: String, scan: any LogScan)], order: ScanRequest.Order, isLabelled: Bool) {
        var starts = [0]
        var found: [(unit: ScanUnit, scan: Int, number: Int, firstStream: Int)] = []
        for (index, part) in parts.enumerated() {
            for (number, unit) in part.scan.units.enumerated() { found.append((unit, index, number, starts[index])) }
            starts.append(starts[index] + part.scan.streams.count)
        }
        switch order {
        case .oldestFirst: found.sort { $0.unit.first < $1.unit.first }
        case .newestFirst: found.sort { $0.unit.last > $1.unit.last }
        }
        streams = StreamList(count: starts[parts.count]) { [starts] stream in
            let part = starts.partition { $0 <= stream } - 1
            let labels = parts[part].scan.streams[stream - starts[part]]
            return isLabelled ? TenantUnion.labelled(labels, parts[part].tenant) : labels
        }
        self.order = order
        units = found.map(\.unit)
        scans = parts.map(\.scan)
        indexedErrors = zip(parts, starts).flatMap { part, start in part.scan.indexedErrors.map { $0.selecting { (start + $0, .all) } } }
        summarizedOutcomes = zip(parts, starts).flatMap { part, start in
            part.scan.summarizedOutcomes.map { $0.selecting { (start + $0, .all) } }
        }
        sources = found.map { ($0.scan, $0.number, $0.firstStream) }
    }

    func read(_ unit: Int, within time: TimeRange, into batch: inout LogBatch, statistics: inout QueryStatistics) throws(StorageError) {
        let source = sources[unit]
        try scans[source.scan].read(source.unit, within: time, into: &batch, statistics: &statistics)
        for run in batch.runs.indices { batch.runs[run].stream += source.firstStream }
    }

    func need(ofEditsIn unit: Int) throws(StorageError) -> PendingEdit.Need? {
        try scans[sources[unit].scan].need(ofEditsIn: sources[unit].unit)
    }

    func readAhead(mayStopEarly: Bool) -> (any UnitReadAhead)? {
        let parts = scans.map { $0.readAhead(mayStopEarly: mayStopEarly) }
        if parts.allSatisfy({ $0 == nil }) { return nil }
        var numbers = scans.map { [Int](repeating: 0, count: $0.units.count) }
        for (unit, source) in sources.enumerated() { numbers[source.scan][source.unit] = unit }
        return ReadAhead(parts: parts, sources: sources, numbers: numbers)
    }

    private struct ReadAhead: UnitReadAhead {
        let parts: [(any UnitReadAhead)?]
        let sources: [(scan: Int, unit: Int, firstStream: Int)]
        /// By scan and its unit, the unit of the union.
        let numbers: [[Int]]

        func prepare(_ unit: Int, isNeeded: (Int) -> Bool) throws(StorageError) -> any Sendable {
            let source = sources[unit]
            return try parts[source.scan]?.prepare(source.unit) { isNeeded(numbers[source.scan][$0]) }
        }
    }

    /// What one tenant alone has enough rows for, all have.
    func time(ofRow rows: Int) throws(StorageError) -> Timestamp? {
        let times = try scans.map { (scan) throws(StorageError) in try scan.time(ofRow: rows) }.compactMap(\.self)
        return order == .oldestFirst ? times.min() : times.max()
    }

    func count(_ demand: CountRequest, _ take: (CountedRows) throws -> Void) throws -> [Bool] {
        var firstStream = 0
        var isCounted: [[Bool]] = []
        for scan in scans {
            let ofScan = try scan.count(demand) { part in
                var shifted = part
                for run in part.kinds.runs.indices { shifted.kinds.runs[run].stream += firstStream }
                try take(shifted)
            }
            isCounted.append(ofScan)
            firstStream += scan.streams.count
        }
        return sources.map { isCounted[$0.scan][$0.unit] }
    }

    func knownVolumes(_ buckets: TimeBuckets) throws(StorageError) -> KnownVolumes {
        let known = try scans.map { (scan) throws(StorageError) in try scan.knownVolumes(buckets) }
        var all = KnownVolumes()
        var firstStreams = scans.map { _ in 0 }
        for index in scans.indices.dropFirst() { firstStreams[index] = firstStreams[index - 1] + scans[index - 1].streams.count }
        for (index, part) in known.enumerated() {
            for var volume in part.volumes {
                volume.stream += firstStreams[index]
                all.volumes.append(volume)
            }
        }
        for (unit, source) in sources.enumerated() {
            guard let wanted = known[source.scan].unitsToRead[source.unit] else { continue }
            all.unitsToRead[unit] = Set(wanted.map { $0 + source.firstStream })
        }
        return all
    }
}
