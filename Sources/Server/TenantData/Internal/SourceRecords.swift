import LogModel
import LogScan
import LokiAPI
import Rules

/// The ``SourceRecord``s of some days, which give each entry of a series or of history its sources.
struct SourceRecords {
    /// The entries of one stream that have the same recorded source.
    private struct Record {
        var source: String
        var periods: [TimeRange] = []
    }

    /// By the hash of the result's stream.
    private var records: [String: [Record]] = [:]
    private let rules: [RuleInputs]
    /// The times in which an entry without a record never had one.
    private let complete: TimeRange

    /// Blocks.
    init(
        _ snapshot: any LogSnapshot, for demand: RowDemand, kind: InternalStream,
        rules: [RuleInputs], complete: TimeRange
    ) throws {
        self.rules = rules
        self.complete = complete
        var meter = Meter()
        func reserve(_ bytes: Int) throws(StorageError) {
            try StorageError.underBudget { () throws(BudgetError) in try meter.reserve(bytes) }
        }
        for selection in demand.selections {
            let request = ScanRequest(
                matching: try LabelMatching(selection.matchers), time: demand.time)
            let scan = try snapshot.scan(request, ScanHints(columns: []))
            var found = scan.streams.map { Record(source: $0[SourceRecord.sourceLabel] ?? "") }
            try reserve(found.reduce(0) { $0 + $1.source.utf8.count + 160 })
            var batch = LogBatch()
            var statistics = QueryStatistics()
            for unit in scan.units.indices {
                try scan.read(unit, into: &batch, statistics: &statistics)
                try reserve(batch.count * MemoryLayout<TimeRange>.stride)
                for run in batch.runs {
                    found[run.stream].periods += batch.timestamps[run.rows].map {
                        SourceRecord.period(at: $0, kind: kind)
                    }
                }
            }
            for (labels, record) in zip(scan.streams, found) {
                records[labels[SourceRecord.resultLabel] ?? "", default: []].append(record)
            }
        }
    }

    /// Returns the sources that the entries of a stream have.
    func sources(of stream: Labels) -> [ResultSource] {
        let own = records[SourceRecord.hash(stream.encoded)] ?? []
        let recorded = own.filter { $0.source != SourceRecord.pushed }
        if !recorded.isEmpty { return recorded.map { Self.source(of: $0, stream) } }
        return presumedSources(of: stream, isPushed: !own.isEmpty)
    }

    /// Returns the times, in ascending order, in which a grant covers the entries of a stream.
    func visibleTimes(of stream: Labels, to grant: ReadGrant) -> [TimeRange] {
        func coversPresumed(isPushed: Bool) -> Bool {
            presumedSources(of: stream, isPushed: isPushed).allSatisfy(grant.covers)
        }
        var visible: [TimeRange] = []
        var hidden: [TimeRange] = []
        // A stream with a hidden record may have no other entries, and its labels are secret too.
        var showsUnrecorded = true
        for record in records[SourceRecord.hash(stream.encoded)] ?? [] {
            if record.source == SourceRecord.pushed {
                if coversPresumed(isPushed: true) { visible += record.periods }
            } else if grant.covers(Self.source(of: record, stream)) {
                visible += record.periods
            } else {
                hidden += record.periods
                showsUnrecorded = false
            }
        }
        if showsUnrecorded && coversPresumed(isPushed: false) { visible.append(complete) }
        return TimeRange.all.gaps(between: TimeRange.all.gaps(between: visible) + hidden)
    }

    /// Entries that no rule has recorded are judged by their labels, and by each current rule that
    /// may have written them.
    private func presumedSources(of stream: Labels, isPushed: Bool) -> [ResultSource] {
        let own: ResultSource = isPushed ? .stream(stream) : .streams(having: stream)
        return [own] + rules.compactMap { $0.presumedSource(of: stream) }
    }

    /// A source that this release cannot read is hidden from all restricted readers.
    private static func source(of record: Record, _ stream: Labels) -> ResultSource {
        do throws(FormatError) {
            return try ResultSource(try JSONValue(parsing: record.source), relativeTo: stream)
        } catch { return .everything }
    }
}
