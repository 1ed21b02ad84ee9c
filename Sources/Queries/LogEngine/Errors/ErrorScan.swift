import LogModel
import LogQL
import LogScan

/// A group of errors: one fingerprint in one service.
public struct ErrorKey: Hashable, Sendable {
    public var service: String
    public var fingerprint: String

    public init(service: String, fingerprint: String) {
        self.service = service
        self.fingerprint = fingerprint
    }
}

/// Returns when users have resolved groups.
public typealias ErrorResolutions = @Sendable () -> [ErrorKey: Timestamp]

/// When a group has occurred in some time.
public struct ErrorSpan: Sendable {
    public var first = Timestamp.max
    public var last = Timestamp.min
    /// Of the first occurrence that has one; of several at that time, the least.
    public var version = ""
    private var versionTime = Timestamp.max

    init() {}

    init(_ times: ArraySlice<Timestamp>, version: String) {
        first = times.first ?? .max
        last = times.last ?? .min
        self.version = version
        versionTime = version.isEmpty ? .max : first
    }

    mutating func merge(_ other: ErrorSpan) {
        first = min(first, other.first)
        last = max(last, other.last)
        if (other.versionTime, other.version) < (versionTime, version) {
            versionTime = other.versionTime
            version = other.version
        }
    }
}

/// Reads the errors of a log query from the error indexes, and from the lines that those do not cover.
struct ErrorScan {
    private let plan: PipelinePlan
    private let indexed: IndexedErrors?
    private let context: QueryContext

    init(_ query: LogQuery, context: QueryContext) throws(QueryError) {
        let errors = query.withoutSort.errors
        plan = try PipelinePlan(errors, for: ErrorSink.demand, passes: context.passes)
        indexed = try IndexedErrors(
            errors, reading: [], for: .rows(readsLine: false), passes: context.passes)
        self.context = context
    }

    /// Calls `body` with all occurrences, some of one group and version at a time.
    func forEach(
        in time: TimeRange,
        _ body: (ErrorKey, _ title: String, _ version: String, ArraySlice<Timestamp>)
            throws(QueryError) -> Void
    ) async throws(QueryError) {
        let plan = try await context.resolved(plan, in: time)
        var hints = plan.scanHints
        hints.usesErrorIndex = indexed?.accepts
        var scans = SliceScans(time, of: context.snapshot, context)
        while let (_, scan) = try scans.next(plan, hints) {
            func visit(_ index: ErrorIndex) throws(QueryError) {
                var service = (stream: -1, name: "")
                for entry in index.entries {
                    if entry.stream != service.stream {
                        service = (
                            entry.stream, scan.streams[entry.stream][ErrorLabel.service] ?? ""
                        )
                    }
                    let group = index.groups[entry.group]
                    let key = ErrorKey(service: service.name, fingerprint: group.fingerprint)
                    try body(key, group.title, index.versions[entry.version], entry.times)
                }
                try context.check()
            }
            for index in scan.indexedErrors {
                try visit(try indexed?.passing(index, in: scan.streams) ?? index)
            }
            if scan.units.isEmpty { continue }
            for worker in try await read(scan, plan) {
                context.add(worker.pipeline, passed: worker.state.passed)
                try visit(worker.state.builder.finish())
                context.release(worker.state.builder.memoryBytes)
            }
        }
    }

    private func read(
        _ scan: any LogScan, _ plan: PipelinePlan
    ) async throws(QueryError) -> [PipelineWorker<ErrorSink>] {
        try await context.forEachUnit(
            scan,
            make: { (isFirst) throws(QueryError) in
                var own = isFirst ? plan : try plan.recompiled()
                let sink = ErrorSink(names: &own.names)
                return PipelineWorker(own, state: sink)
            },
            body: { [context] (worker, _, batch) throws(QueryError) in
                let before = worker.state.builder.memoryBytes
                try worker.pipeline.run(batch, streams: scan.streams, into: &worker.state)
                try context.reserve(worker.state.builder.memoryBytes - before)
            })
    }
}
