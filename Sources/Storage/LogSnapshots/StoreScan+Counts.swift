import LogColumns
import LogModel
import LogScan
import LogSegments

extension StoreScan {
    func knownCounts(_ uses: MinuteUses, names: Set<String>?, groups: [Int?]) throws(StorageError) -> KnownCounts {
        var known = KnownCounts(units: units.indices)
        if request.isPlain { return known }
        try duplicates.findAll()
        var bySource: [MinuteCounts?] = []
        try cache.scratch.with { (scratch) throws(StorageError) in
            let isUsed = readers.indices.map { source in
                let hasMetadata = readers[source].directory.hasMetadata
                return numbers[source].contains { $0 >= 0 && groups[Int($0)] != nil && (!hasMetadata || has(names, Int($0))) }
            }
            let held = zip(readers, isUsed).map { $1 ? $0.prefetch([$0.unloadedCounts]) : [] }
            for (reader, isUsed) in zip(readers, isUsed) { bySource.append(isUsed ? try reader.minuteCounts(scratch) : nil) }
            withExtendedLifetime(held) {}
        }
        let size = (1 + (groups.lazy.compactMap(\.self).max() ?? -1)) * uses.paneCount
        (known.rows, known.bytes) = ([Int](repeating: 0, count: size), [Int](repeating: 0, count: size))
        let countable = readers.indices.map { countableGroups(of: $0, names, groups) }
        let isKnown = readers.indices.map { take(bySource[$0], of: $0, countable[$0], uses, into: &known) }
        let sources = parts.map { part in if case .block(let source, _) = part { source } else { -1 } }
        known.uses = { unit, stream in sources[unit] >= 0 && isKnown[sources[unit]][stream] ? uses : nil }
        let spans = MinuteSpans(uses)
        var wholeRuns: [(place: Int, rows: Int)] = []
        for (unit, part) in parts.enumerated() {
            guard case .block(let source, let block) = part else { continue }
            wholeRuns.removeAll(keepingCapacity: true)
            let isCounted = readers[source].directory.blocks[block].runs.allSatisfy { run in
                let stream = Int(numbers[source][run.stream])
                if stream < 0 || !request.time.overlaps(first: run.first, last: run.last) { return true }
                if isKnown[source][stream] { return !spans.isCut(from: run.first, to: run.last) }
                // Without per-minute counts, the segment index still has the rows of a run that lies within one pane.
                guard !uses.countsBytes, let group = countable[source][run.stream], let pane = spans.pane(from: run.first, to: run.last)
                else { return false }
                wholeRuns.append((group * uses.paneCount + pane, run.rows))
                return true
            }
            guard isCounted else { continue }
            known.unitsToRead.remove(unit)
            for run in wholeRuns { known.rows[run.place] += run.rows }
        }
        return known
    }

    /// A label that the stream does not have may be one of the metadata.
    private func has(_ names: Set<String>?, _ stream: Int) -> Bool { names?.allSatisfy(streams[stream].has) == true }

    /// For each stream of a segment its group, if all of its stored rows count for that group.
    private func countableGroups(of source: Int, _ names: Set<String>?, _ groups: [Int?]) -> [Int?] {
        let directory = readers[source].directory
        let hasMetadata = directory.hasMetadata
        let edited = editedStreams(of: source)
        return numbers[source].enumerated().map { local, number in
            let stream = Int(number)
            guard stream >= 0, !hasMetadata || has(names, stream), !duplicates.mayRepeat(stream, in: source),
                starts[stream] <= directory.streams.firsts[local], !edited.contains(local)
            else { return nil }
            return groups[stream]
        }
    }

    /// Adds the per-minute counts of a segment, and returns of which streams it has added them.
    private func take(_ counts: MinuteCounts?, of source: Int, _ groups: [Int?], _ uses: MinuteUses, into known: inout KnownCounts)
        -> [Bool]
    {
        var isKnown = [Bool](repeating: false, count: streams.count)
        guard let counts else { return isKnown }
        for (local, group) in groups.enumerated() {
            guard let group else { continue }
            isKnown[Int(numbers[source][local])] = true
            for place in counts.places(of: local) {
                guard case .whole(let pane) = uses[counts.minutes[place]] else { continue }
                known.rows[group * uses.paneCount + pane] += Int(counts.rows[place])
                known.bytes[group * uses.paneCount + pane] += counts.bytes[place]
            }
        }
        return isKnown
    }
}

extension SegmentDirectory {
    fileprivate var hasMetadata: Bool { blocks.contains { $0[.metadata].rawBytes > 0 } }
}

/// What a query makes of the minutes from one time to another, both included.
private struct MinuteSpans {
    private let uses: MinuteUses
    /// For each minute how many are split before it.
    private var before = [0]

    init(_ uses: MinuteUses) {
        self.uses = uses
        for use in uses.uses { before.append(before[before.count - 1] + (use == .split ? 1 : 0)) }
    }

    func isCut(from: Timestamp, to: Timestamp) -> Bool {
        func place(_ minute: Int64) -> Int { Int(max(0, min(minute - uses.first, Int64(before.count - 1)))) }
        return before[place(Minute.number(of: to) + 1)] > before[place(Minute.number(of: from))]
    }

    /// The pane that holds all of them. A pane has no gaps, so its first and last minute decide.
    func pane(from: Timestamp, to: Timestamp) -> Int? {
        guard case .whole(let pane) = uses[Minute.number(of: from)], uses[Minute.number(of: to)] == .whole(pane: pane) else { return nil }
        return pane
    }
}
