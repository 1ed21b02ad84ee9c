import LogModel
import LogQL
import LogScan

/// How a query that reads only errors, their groups, levels and stream labels runs on the entries
/// of an ``ErrorIndex`` instead of lines.
struct IndexedErrors: Sendable {
    private static let partEntries = 32

    /// The query's label filters, which are all that is left to do.
    let filters: PipelinePlan
    private let isFingerprinted: Bool
    private let hasVariants: Bool
    private let readsLevel: Bool
    /// A stream that lacks one of these labels may have it as metadata, so its lines are read.
    private let streamLabels: Set<String>

    /// Nil if the query needs more.
    ///
    /// - Parameter names: the labels that the consumer reads.
    init?(
        _ query: LogQuery, reading names: [String], for demand: PipelinePlan.Demand,
        passes: Set<PlanPass>
    ) throws(QueryError) {
        let stages = query.withoutSort.stages
        let others = stages.filter { $0.filteredNames == nil }
        guard passes.contains(.countFromIndex) else { return nil }
        let made = others.last?.errorLabels ?? []
        isFingerprinted = !made.isEmpty
        hasVariants = made.contains(ErrorLabel.variant)
        guard others.first == .errors, others.count == (made.isEmpty ? 1 : 2) else { return nil }
        let readBefore = stages.prefix { $0.errorLabels.isEmpty }.flatMap { $0.filteredNames ?? [] }
        guard !readBefore.contains(where: made.contains) else { return nil }
        let read = Set(names + stages.flatMap { $0.filteredNames ?? [] })
        readsLevel = read.contains(ErrorIndex.levelName)
        streamLabels = read.subtracting(made + [ErrorIndex.levelName])
        let rest = LogQuery(
            matchers: query.matchers, stages: stages.filter { $0.filteredNames != nil })
        filters = try PipelinePlan(rest, for: demand, passes: passes)
    }

    var accepts: @Sendable (Labels, TimeRange) -> Bool {
        { [streamLabels] stream, _ in streamLabels.allSatisfy(stream.has) }
    }

    /// Divides an index, so that its ``counts(of:in:_:)`` need little memory at a time.
    static func parts(of index: ErrorIndex) -> [ErrorIndex] {
        stride(from: 0, to: index.entries.count, by: partEntries).map { start in
            var part = index
            part.entries = Array(index.entries[start...].prefix(partEntries))
            return part
        }
    }

    /// Returns one row without a line for each entry. Its stream has the labels of its group too.
    private func rows(
        of index: ErrorIndex, in streams: StreamList
    ) -> (batch: LogBatch, streams: StreamList) {
        var batch = LogBatch()
        var labelled: [Labels] = []
        for entry in index.entries {
            var labels = streams[entry.stream]
            if readsLevel, case let level = index.texts[entry.kind.level], !level.isEmpty {
                labels[ErrorIndex.levelName] = level
            }
            if isFingerprinted {
                labels[ErrorLabel.fingerprint] = index.groups[entry.kind.group].fingerprint
                labels[ErrorLabel.title] = index.groups[entry.kind.group].title
            }
            if hasVariants { labels[ErrorLabel.variant] = entry.kind.variantDigits }
            let row = labelled.count
            batch.runs.append(LogBatch.Run(stream: row, rows: row..<row + 1))
            batch.timestamps += entry.times.prefix(1)
            labelled.append(labels)
        }
        return (batch, StreamList(labelled))
    }

    /// Whether the filters decide alike for all rows of an entry in ``counts(of:in:_:)``.
    var isCountable: Bool { filters.isPerValue || filters.steps.isEmpty }

    func counts(
        of index: ErrorIndex, in streams: StreamList, _ request: CountRequest
    ) -> (rows: CountedRows, streams: StreamList) {
        let (kinds, labelled) = rows(of: index, in: streams)
        var counted = CountedRows()
        counted.kinds = kinds
        let stepEnd = { request.pane($0).sameTo }
        for (kind, entry) in index.entries.enumerated() {
            entry.forEachCount(stepEnd: stepEnd) { time, rows in
                guard let pane = request.pane(time).number else { return }
                let total = CountedRows.Total(kind: kind, pane: pane, rows: rows, bytes: 0)
                counted.totals.append(total)
            }
        }
        return (counted, labelled)
    }

    /// Returns the entries that pass the filters.
    func passing(_ index: ErrorIndex, in streams: StreamList) throws(QueryError) -> ErrorIndex {
        if filters.query.stages.isEmpty { return index }
        var passing = index
        let (batch, streams) = rows(of: index, in: streams)
        var pipeline = RowPipeline(filters)
        passing.entries = try pipeline.passingRows(of: batch, streams: streams).map {
            index.entries[Int($0)]
        }
        return passing
    }
}

extension Stage {
    /// Nil unless it is a label filter, or only drops the errors of such filters.
    var filteredNames: [String]? {
        switch self {
        case .labelFilter(let filter): return filter.names
        case .drop(let labels):
            let errorNames = [RowNames.error, RowNames.errorDetails]
            return labels.allSatisfy { errorNames.contains($0.name) } ? [] : nil
        default: return nil
        }
    }
}
