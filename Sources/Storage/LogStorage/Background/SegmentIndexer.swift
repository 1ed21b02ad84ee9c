import LogCatalog
import LogHead
import LogModel
import LogScan
import LogSegments
import ObjectStores

/// Gives uncommitted segments their ``ErrorIndex`` and ``OutcomeSummary`` from what they were made
/// of, which costs less than reading them (decision 0067). The ``DerivedWriter`` builds whatever
/// fails here.
final class SegmentIndexer: Sendable {
    private static let flushDelayMax = 10 * Timestamp.nanosecondsPerSecond

    private let catalog: CatalogWriter
    private let derived: DerivedWriter
    private let options: StorageOptions
    /// Its own, so that it displaces nothing that queries use.
    private let cache: SegmentCache

    init(catalog: CatalogWriter, derived: DerivedWriter, options: StorageOptions) {
        self.catalog = catalog
        self.derived = derived
        self.options = options
        cache = SegmentCache(bytesMax: 0, blockBytesMax: 0, memory: options.readMemory)
    }

    /// Skips segments that share an object, so that a flush waits for no write per small tenant.
    func index(_ records: [SegmentRecord], flushedFrom head: Head) throws {
        guard options.indexErrors != nil || options.summarizeOutcomes != nil,
            try catalog.objects.freeBytes() >= options.diskReserveBytes
        else { return }
        let own = records.filter { $0.place == nil }
        let budget = Budget(
            pool: options.maintenanceMemory, timeout: Self.flushDelayMax, isEssential: true)
        try Budget.$current.withValue(budget) {
            if let build = options.indexErrors { try index(own, from: head, with: build) }
            guard let build = options.summarizeOutcomes else { return }
            try meteringOutcomes { try index(own, from: head, with: build) }
        }
    }

    /// Joins the objects of a merge's sources, if a new segment has exactly their rows.
    func join(_ sources: [LiveSegment], into merged: [SegmentRecord]) throws {
        let totals = SegmentIndex(sources.map(\.record)).totals
        let first = sources.map(\.record.firstTime).min()
        let successor = merged.first {
            ($0.tenant, $0.rows, $0.rawBytes) == (
                sources[0].record.tenant, totals.rows, totals.rawBytes
            ) && $0.firstTime == first
        }
        guard let successor else { return }
        try copy(ErrorIndex.self, of: sources, to: successor)
        try meteringOutcomes { try copy(OutcomeSummary.self, of: sources, to: successor) }
    }

    /// Indexes a segment for which exactly the contents of its sources hold, if all have them.
    func copy<Contents: SegmentContents>(
        _: Contents.Type, of sources: [LiveSegment], to successor: SegmentRecord
    ) throws {
        let records = sources.map(\.record) + [successor]
        guard records.allSatisfy({ isWanted(Contents.kind, $0) }) else { return }
        var parts: [Int: Contents] = [:]
        var bytes = 0
        defer { _ = cache.derived.takeFailures() }
        try cache.derived.forEach(Contents.kind, of: sources) { number, contents in
            guard let part = Contents(contents) else { return }
            bytes += part.memoryBytes
            if bytes <= bytesMax(of: Contents.self) { parts[number] = part }
        }
        try write(Contents.self, to: successor, parts: sources.count) { number in
            guard let part = parts.removeValue(forKey: number) else { return nil }
            let streams = try catalog.cache.reader(sources[number]).directory.streams
            return (part, { streams.labels($0) })
        }
    }

    private func bytesMax(of type: (some SegmentContents).Type) -> Int {
        options.readMemory.derivedBytesMax(atMost: type.memoryBytesMax)
    }

    private func meteringOutcomes(_ body: () throws -> Void) rethrows {
        let start = WallClock.threadCPUTime
        defer {
            let seconds = Double(WallClock.threadCPUTime - start) / 1e9
            catalog.state.withLock { $0.metrics.outcomeSummarySeconds += seconds }
        }
        try body()
    }

    private func isWanted(_ kind: DerivedObject.Kind, _ record: SegmentRecord) -> Bool {
        derived.isWanted(DerivedObject(kind, of: record))
    }

    private func index<Contents: SegmentContents>(
        _ records: [SegmentRecord], from head: Head, with build: (TenantView) throws -> Contents?
    ) throws {
        let wanted = records.filter { isWanted(Contents.kind, $0) }
        for (tenant, records) in Dictionary(grouping: wanted, by: \.tenant) {
            guard var entries = head.tenants[tenant] else { continue }
            entries.tagKey = catalog.cache.tagKey(of: tenant)
            let none = TenantSegments(days: [], objects: catalog.segmentObjects)
            var view = TenantView(tenant: tenant, segments: none, cache: cache)
            view.heads = [entries]
            guard let all = try build(view) else { continue }
            for record in records {
                try Budget.check()
                try write(Contents.self, to: record, parts: 1) { _ in
                    (all.selecting { ($0, record.time) }, { entries.streams[$0].labels })
                }
            }
        }
    }

    /// Joins parts that number their streams differently. Writes nothing if one is missing.
    private func write<Contents: SegmentContents>(
        _: Contents.Type, to record: SegmentRecord, parts: Int,
        _ part: (Int) throws -> (contents: Contents, labels: (Int) -> Labels)?
    ) throws {
        defer { cache.forget(record.id) }
        let object = DerivedObject(Contents.kind, of: record)
        let segment = LiveSegment(record, in: catalog.segmentObjects)
        let streams = try cache.reader(segment).directory.streams
        var builder = Contents.Builder()
        for number in 0..<parts {
            guard let (contents, labelsOfStream) = try part(number) else { return }
            var numbers: [Int: Int] = [:]
            for stream in contents.streams {
                let labels = labelsOfStream(stream)
                let own = (0..<streams.count).partition { streams.labels($0) < labels }
                guard own < streams.count, streams.labels(own) == labels else { return }
                numbers[stream] = own
            }
            builder.add(contents.selecting { numbers[$0].map { ($0, .all) } })
            if builder.memoryBytes > bytesMax(of: Contents.self) {
                return try derived.write(.omitted, as: object)
            }
        }
        try derived.write(builder.finish().contents, as: object)
    }
}
