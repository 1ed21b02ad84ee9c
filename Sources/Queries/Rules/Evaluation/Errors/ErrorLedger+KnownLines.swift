import LogModel
import LogScan

/// Recognizes a line that was examined before, although its error has no record.
///
/// A mask changes the variant of a line, and an erasure removes its record. But the line keeps its
/// service and timestamp, also when it comes back. The ledger has two timestamps for each group.
extension ErrorLedger {
    /// The ledger keeps the timestamps of this many forgotten lines, the newest ones.
    static let erasedTimesMax = 4_000

    /// Returns the timestamps of a source's known lines within the ranges, in ascending order.
    ///
    /// - Parameter ranges: ascending and disjoint.
    func knownTimes(of source: String, in ranges: [TimeRange]) -> [Timestamp] {
        guard !ranges.isEmpty, let source = sources[source] else { return [] }
        let times = source.erasedTimes.union(source.records.values.lazy.flatMap(\.times))
        return times.filter { ranges.cover(TimeRange(first: $0, last: $0)) }.sorted()
    }

    /// Returns, by source, the timestamps of the known lines that their own group no longer has.
    /// An unknown group with a line at such a time is a known error in another form.
    func timesOfMovedLines(among sightings: [ErrorSighting]) -> [String: Set<Timestamp>] {
        let suspects = sightings.filter { !$0.knownTimes.isEmpty && self[$0.id] == nil }
        if suspects.isEmpty { return [:] }
        let seen = Dictionary(sightings.map { ($0.id, $0.knownTimes) }) { $0.union($1) }
        var moved: [String: Set<Timestamp>] = [:]
        for name in Set(suspects.map(\.id.source)) {
            var times = sources[name]?.erasedTimes ?? []
            for (variant, record) in sources[name]?.records ?? [:] {
                let own = seen[ErrorID(source: name, variant: variant)] ?? []
                times.formUnion(record.times.filter { !own.contains($0) })
            }
            moved[name] = times
        }
        return moved
    }

    /// Keeps the records whose lines are still stored with a mask, because the application goes on
    /// logging the original.
    mutating func confirmMasked(among sightings: [ErrorSighting], in masked: [TimeRange]) {
        let seen = sightings.filter { !$0.knownTimes.isEmpty }.map { ($0.id.source, $0.knownTimes) }
        for (name, times) in Dictionary(seen, uniquingKeysWith: { $0.union($1) }) {
            let isMasked = { (time: Timestamp) in
                times.contains(time) && masked.contains { $0.contains(time) }
            }
            for (variant, record) in sources[name]?.records ?? [:]
            where record.isUnconfirmed && record.times.contains(where: isMasked) {
                sources[name]?.records[variant]?.isUnconfirmed = false
            }
        }
    }

    /// Replaces the records of which a review has found no line by their timestamps.
    mutating func forgetUnconfirmed() {
        for (id, record) in records where record.isUnconfirmed {
            self[id] = nil
            sources[id.source]?.erasedTimes.formUnion(record.times)
        }
        let erased = sources.flatMap { name, source in source.erasedTimes.map { ($0, name) } }
        for (time, name) in erased.sorted(by: >).dropFirst(Self.erasedTimesMax) {
            sources[name]?.erasedTimes.remove(time)
        }
    }
}

extension ErrorLedger.Record {
    fileprivate var times: [Timestamp] { [first, last] }
}
