import LogCatalog
import LogColumns
import LogModel
import LogRetention
import LogScan
import LogSegments
import LogStorage
import ObjectStores

/// The segments of a snapshot that a request has to look into: they have a matching stream, and their summary does not rule them out.
struct SelectedSegments {
    struct Segment {
        /// Its place among all sources in the time range.
        var place: Int
        var source: ScanSource
        var reader: SegmentReader
        /// By stream; nil: all match.
        var matching: [Bool]?
        /// A small segment as a whole, where no page cache has it.
        var prefetch: Prefetch?
        /// The reader's memory when it was opened.
        var sharedBytes: Int
    }

    /// So many segments' lookups are requested from a bucket at once.
    private static let lookupsAhead = 128

    private(set) var segments: [Segment] = []
    /// The blocks of the other segments, and the rows and bytes that count as processed although they were pruned.
    private(set) var skipped = QueryStatistics()
    private let masks: [PendingEdit]

    /// The memory of the selected readers, which is counted as shared in the current budget.
    private(set) var sharedBytes = 0

    init(_ snapshot: StoreSnapshot, _ request: ScanRequest, probe: SummaryProbe?) throws(StorageError) {
        let sources = snapshot.sources(in: request.time)
        masks = request.edits.filter { $0.need == .unfilteredRows }
        var unchecked: [Segment] = []
        try snapshot.view.cache.forEachReader(of: sources.map(\.segment)) { place, reader, prefetch throws(StorageError) in
            if sharedBytes > request.directoryBytesMax {
                share(-sharedBytes)
                throw .sliceTooLarge
            }
            try StorageError.underBudget(Budget.check)
            let matching = reader.directory.streams.select(request.matching)
            if matching?.contains(true) == false {
                for block in reader.directory.blocks where sources[place].part?.owned.contains(0) != false {
                    skipped.skips[request.time.overlaps(first: block.first, last: block.last) ? .stream : .time] += 1
                }
                return
            }
            let bytes = reader.memory?.bytes ?? 0
            share(bytes)
            let whole = reader.remote?.isCached(reader.tail) == nil ? prefetch : nil
            unchecked.append(
                Segment(place: place, source: sources[place], reader: reader, matching: matching, prefetch: whole, sharedBytes: bytes))
            if reader.remote == nil || unchecked.count == Self.lookupsAhead {
                try admit(exchange(&unchecked, with: []), by: probe, request.time, snapshot.view)
            }
        }
        try admit(unchecked, by: probe, request.time, snapshot.view)
    }

    private mutating func share(_ bytes: Int) {
        Budget.current?.countShared(bytes)
        sharedBytes += bytes
    }

    private mutating func admit(_ opened: [Segment], by probe: SummaryProbe?, _ time: TimeRange, _ view: TenantView) throws(StorageError) {
        guard let probe else {
            segments += opened
            return
        }
        var held: [Prefetch] = []
        defer { withExtendedLifetime(held) {} }
        func searches(in segment: Segment) -> [EditSearch] {
            masks.map { EditSearch($0, in: segment.reader, segment: segment.source.segment.record.id, cache: view.cache) }
        }
        for segment in opened {
            held += try segment.reader.prefetchLookups(for: probe, in: time)
            for search in searches(in: segment) { held += try search.prefetchSummary() }
        }
        for segment in opened {
            let names = segment.reader.directory.streams.names
            let bound = probe.given { names.position(of: $0) != nil }
            let candidates = try view.cache.scratch.with { (scratch) throws(StorageError) in
                try segment.reader.candidates(for: bound, in: time, scratch: scratch)
            }
            // A masked entry hides its later original, even from a search that only the original matches.
            var isPruned = candidates?.isEmpty == true && !segment.reader.mayHaveTags
            for search in searches(in: segment) where isPruned { isPruned = try search.candidates().isEmpty }
            if isPruned {
                countPruned(segment, time, view.horizon)
                share(-segment.sharedBytes)
            } else {
                segments.append(segment)
            }
        }
    }

    /// Counts the blocks of a segment as a scan would that prunes each of them.
    private mutating func countPruned(_ segment: Segment, _ time: TimeRange, _ horizon: RetentionHorizon) {
        let table = segment.reader.directory.streams
        let owned = segment.source.ownedStreams(of: table)
        let keptSince = horizon.isOff ? .min : horizon.lastStart
        func isWanted(_ stream: Int) -> Bool {
            let last = table.lasts[stream]
            return segment.matching?[stream] != false && owned?[stream] != false
                && (last >= keptSince || !horizon.hasExpired(table.labels(stream), last: last))
        }
        var (outside, unmatched, pruned) = (0, 0, 0)
        for block in segment.reader.directory.blocks {
            if let owned, !block.runs.contains(where: { owned[$0.stream] }) { continue }
            guard time.overlaps(first: block.first, last: block.last) else {
                outside += 1
                continue
            }
            var rows = 0
            for run in block.runs where time.overlaps(first: run.first, last: run.last) && isWanted(run.stream) { rows += run.rows }
            if rows == 0 { unmatched += 1 } else { pruned += 1 }
            skipped.linesProcessed += rows
            skipped.bytesProcessed += block[.lines].rawBytes * rows / max(1, block.rows)
        }
        skipped.skips[.time] += outside
        skipped.skips[.stream] += unmatched
        skipped.skips[.filter] += pruned
    }
}

extension ScanSource {
    /// For each stream whether it is in the snapshot's share; nil: all are.
    func ownedStreams(of table: StreamTable) -> [Bool]? {
        part.flatMap { $0.owned.count == $0.pieces ? nil : $0.ownedStreams(of: table) }
    }
}
