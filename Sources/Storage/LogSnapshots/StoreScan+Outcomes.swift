import LogHead
import LogModel
import LogScan
import LogSegments

/// How a scan for outcomes avoids the rows that summaries have.
extension StoreScan {
    /// Fills `summarizedOutcomes` and `unsummarizedTimes`, if the hints ask for them.
    mutating func readOutcomeSummaries() throws(StorageError) {
        guard !request.isPlain, let wanted = hints.outcomes else { return }
        try duplicates.findAll()
        let sources = readers.indices.filter { numbers[$0].contains { $0 >= 0 } }
        try cache.derived.forEach(.outcomeSummary, of: sources.map { plan.segments[$0] }) {
            (number, contents) throws(StorageError) in
            guard case .outcomeSummary(let summary) = contents else { return }
            let source = sources[number]
            let covered = coveredStreams(of: source, where: wanted.accepts)
            let (served, unserved) = wanted.divide(summary, streams: covered)
            let bytes = unserved.values.reduce(served.memoryBytes) { $0 + 64 + 16 * $1.count }
            if indexMemory.bytes + bytes > TimeSlicing.memoryBytesDefault {
                if request.directoryBytesMax < .max && indexMemory.bytes > 0 {
                    throw .sliceTooLarge
                }
                // The slice cannot be shorter, and the rows themselves need less memory.
                return cache.derived.count(.memory)
            }
            for local in covered.indices where covered[local] != nil && unserved[local] == nil {
                leaveOut(local, of: source)
            }
            summarizedOutcomes.append(served)
            if !unserved.isEmpty { unsummarizedTimes[source] = unserved }
            try StorageError.underBudget { [indexMemory] () throws(BudgetError) in
                try indexMemory.reserve(bytes)
            }
        }
    }

    /// Whether `summarizedOutcomes` has all that the request needs of a run.
    func isSummarized(_ run: SegmentDirectory.Run, in source: Int) -> Bool {
        guard let times = unsummarizedTimes[source]?[run.stream] else { return false }
        let place = times.partition { $0.end <= run.first }
        return place == times.count || times[place].start > run.last
    }

    /// Returns the parts of some rows of one stream that `summarizedOutcomes` lacks; nil if it
    /// does not have the stream.
    func unsummarized(
        _ rows: Range<Int>, of local: Int, in source: Int, _ timestamps: [Timestamp]
    ) -> [Range<Int>]? {
        guard let times = unsummarizedTimes[source]?[local] else { return nil }
        let later = times[times.partition { $0.end <= timestamps[rows.lowerBound] }...]
        let overlapping = later.prefix { $0.start <= timestamps[rows.upperBound - 1] }
        return overlapping.map { timestamps.rows(in: $0, of: rows) }.filter { !$0.isEmpty }
    }
}
