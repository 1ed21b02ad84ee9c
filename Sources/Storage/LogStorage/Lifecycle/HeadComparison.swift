import LogCatalog
import LogHead
import LogModel
import LogSegments
import ObjectStores

/// Compares the entries of a replayed WAL with those of segments, byte for byte. A crash during a
/// flush leaves both, and one may be deleted only if the other has all of it. All calls block.
struct HeadComparison {
    private struct Entry: Hashable {
        var time: Timestamp
        var line: ArraySlice<UInt8>
        var metadata: ArraySlice<UInt8>

        init(_ entries: EntryColumns, _ row: Int, line: ArraySlice<UInt8>) {
            time = entries.timestamps[row]
            metadata = entries.metadata[entries.metadataRange(row)]
            self.line = line
        }
    }

    /// By stream, whether each of its distinct entries was found in a segment.
    private typealias Matches = [Labels: [Bool]]

    private let heads: [Head]
    private let objects: any ObjectStore

    init(_ heads: [Head], objects: any ObjectStore) {
        self.heads = heads
        self.objects = objects
    }

    /// Returns whether the heads hold every entry of a segment.
    func containsEntries(of record: SegmentRecord) throws(StorageError) -> Bool {
        var matches = Matches()
        return try match(record, &matches)
    }

    /// Returns whether the flushed segments of an index hold every entry of the heads.
    func isContained(in index: SegmentIndex) throws(StorageError) -> Bool {
        for tenant in Set(heads.flatMap(\.tenants.keys)) {
            let streams = heads.flatMap { $0.tenants[tenant]?.streams ?? [] }
            let first = streams.map(\.first).min() ?? .max
            let last = streams.map(\.last).max() ?? .min
            let extent = Extent(tenant: tenant, first: first, last: last)
            var matches = Matches()
            for record in index.segments(overlapping: extent) where record.isFlushed {
                _ = try match(record, &matches, stopsAtDifference: false)
            }
            let isComplete = streams.allSatisfy { matches[$0.labels]?.contains(false) == false }
            guard isComplete else { return false }
        }
        return true
    }

    /// Marks the entries of the heads that a segment holds.
    ///
    /// - Returns: false if the segment has others too, or is corrupt or missing.
    private func match(
        _ record: SegmentRecord, _ matches: inout Matches, stopsAtDifference: Bool = true
    ) throws(StorageError) -> Bool {
        let columns = heads.compactMap { $0.tenants[record.tenant] }
        if columns.isEmpty { return false }
        var isSubset = true
        do {
            let segment = LiveSegment(record, in: SegmentObjects(objects))
            let cursor = try SegmentCursor(segment.open(Scratch()))
            while !cursor.atEnd && (isSubset || !stopsAtDifference) {
                let labels = cursor.labels
                let places = Self.distinctEntries(of: labels, in: columns)
                var isFound = matches[labels] ?? Array(repeating: false, count: places.count)
                while !cursor.atEnd && cursor.labels == labels {
                    for row in cursor.rows {
                        let entry = Entry(cursor.entries, row, line: try cursor.line(row))
                        if let place = places[entry] {
                            isFound[place] = true
                        } else {
                            isSubset = false
                        }
                    }
                    try cursor.pass(cursor.rows)
                }
                matches[labels] = isFound
            }
        } catch let error as StorageError where error.kind == .unavailable {
            throw error
        } catch {
            return false
        }
        return isSubset
    }

    /// Numbers the entries of one stream, in the same order at every call.
    private static func distinctEntries(
        of labels: Labels, in columns: [HeadColumns]
    ) -> [Entry: Int] {
        var entries = EntryColumns()
        for head in columns {
            guard let stream = head.number(of: labels, hash: labels.hashValue) else { continue }
            head.appendSorted(stream, to: &entries)
        }
        var places: [Entry: Int] = [:]
        for row in 0..<entries.count {
            let entry = Entry(entries, row, line: entries.lines[entries.lineRange(row)])
            if places[entry] == nil { places[entry] = places.count }
        }
        return places
    }
}
