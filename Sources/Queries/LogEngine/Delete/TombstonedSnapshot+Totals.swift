import LogModel
import LogScan

extension TombstonedSnapshot {
    /// Tombstones that may cover the same entries.
    private struct Group {
        var tombstones: [Tombstone]
        var streams: Set<Labels>
        var time: TimeRange

        func mayShareEntries(with other: Group) -> Bool {
            !time.intersection(other.time).isEmpty && !streams.isDisjoint(with: other.streams)
        }

        mutating func join(_ other: Group) {
            tombstones += other.tombstones
            streams.formUnion(other.streams)
            time = TimeRange(start: min(time.start, other.time.start), end: max(time.end, other.time.end))
        }
    }

    /// What is covered is taken off, once however many tombstones cover it.
    public func totals(matching: LabelMatching, in time: TimeRange) throws(StorageError) -> IndexTotals {
        var totals = try inner.totals(matching: matching, in: time)
        let groups = try groups(matching, time)
        for group in groups {
            let covered = try covered(group, matching)
            totals.entries = max(0, totals.entries - covered.entries)
            totals.bytes = max(0, totals.bytes - covered.bytes)
        }
        if groups.contains(where: { $0.tombstones.contains { !$0.needsRows } }) {
            totals.streams = min(totals.streams, try streams(matching: matching, in: time).count)
        }
        return totals
    }

    private func groups(_ matching: LabelMatching, _ time: TimeRange) throws(StorageError) -> [Group] {
        var groups: [Group] = []
        for tombstone in tombstones {
            let both = time.intersection(tombstone.time)
            if both.isEmpty { continue }
            let streams = try inner.streams(matching: Self.both(matching, tombstone.matching), in: both)
            if streams.isEmpty { continue }
            var group = Group(tombstones: [tombstone], streams: Set(streams), time: both)
            for index in groups.indices.reversed() where groups[index].mayShareEntries(with: group) { group.join(groups.remove(at: index)) }
            groups.append(group)
        }
        return groups
    }

    /// Tombstone by tombstone, each without what those before it cover.
    private func covered(_ group: Group, _ matching: LabelMatching) throws(StorageError) -> IndexTotals {
        var totals = IndexTotals()
        for (number, tombstone) in group.tombstones.enumerated() {
            var request = ScanRequest(
                matching: try Self.both(matching, tombstone.matching), time: group.time.intersection(tombstone.time))
            if number == 0 && !tombstone.needsRows {
                // Directories know.
                totals = try inner.totals(matching: request.matching, in: request.time)
                continue
            }
            request.predicate = RowPredicate(tombstone.plan.conditions)
            let scan = try inner.scan(request)
            var own = try Self.eraser([tombstone], scan.streams)
            var earlier = try Self.eraser(Array(group.tombstones[..<number]), scan.streams)
            var batch = LogBatch()
            var statistics = QueryStatistics()
            let readAhead = scan.readAhead(mayStopEarly: false)
            for unit in scan.units.indices {
                let held = try readAhead?.prepare(unit) { _ in true }
                defer { withExtendedLifetime(held) {} }
                try scan.read(unit, into: &batch, statistics: &statistics)
                let metadataBytes = batch.metadataSets.map { MetadataCodec.encode($0).count }
                let counted = try TombstonedScan.covered(&earlier, batch)
                for row in RowLists.difference(try TombstonedScan.covered(&own, batch), counted, count: batch.count) {
                    totals.entries += 1
                    totals.bytes += batch.lineRange(Int(row)).count + metadataBytes[batch.metadataCode(Int(row))]
                }
            }
        }
        return totals
    }
}
