import LogColumns
import LogHead
import LogModel
import LogScan
import LogSegments

/// One task: the rows of some streams, of all sources that have them.
extension DuplicateFinder {
    /// What one stream has in one source.
    private struct Rows {
        var source: Int
        /// Of the first one among all that the stream has there.
        var first: Int
        var times: [Timestamp] = []
        /// Those whose time another source has, too.
        var shared: [Int] = []
        /// Of their lines and metadata. Keyed anew in each process: nobody can make two that are alike.
        var hashes: [Int] = []
        /// By place in `shared`: the hashes of a row's tag, or the one that a mask would give it.
        var tags: [Int: [Int]] = [:]
        var wouldBeTags: [Int: Int] = [:]
        /// Whether a shared row may replace another.
        var mayReplace = false
        /// By place in `shared`; nil unless a source of the stream may replace a row.
        var entries: [Replacements.Entry]?

        func hasShared(in rows: Range<Int>) -> Bool {
            let at = shared.partition { $0 + first < rows.lowerBound }
            return at < shared.count && shared[at] + first < rows.upperBound
        }

        /// - Parameters:
        ///   - shift: what makes a number in the source of one in the columns.
        ///   - digests: lines are compared as their ``LineDigest``, which another source has in their place.
        ///   - isDigested: the columns have digests in the place of lines.
        ///   - tagging: set if the stream has masked rows.
        mutating func hash(
            _ columns: EntryColumns, _ rows: Range<Int>, shift: Int, digests: Bool, isDigested: Bool, tagging: (Labels, key: [UInt8])?
        ) {
            mayReplace = mayReplace || columns.withMetadata(of: rows, JoinTag.mayReplace)
            var content: [UInt8] = []
            while hashes.count < shared.count {
                let row = shared[hashes.count] + first - shift
                guard rows.contains(row) else { return }
                entries?.append(Replacements.Entry(row, of: columns, isDigested: isDigested))
                let tag = EntryTag.content(ofRow: row, in: columns, into: &content)
                if !tag.isEmpty {
                    tags[hashes.count] = tag.map(\.hashValue)
                } else if let (labels, key) = tagging {
                    wouldBeTags[hashes.count] = EntryTag.hash(of: content, at: columns.timestamps[row], in: labels, key: key).hashValue
                }
                if digests {
                    content.removeLast(columns.lineRange(row).count)
                    columns.lines[columns.lineRange(row)].withUnsafeBytes { LineDigest.with($0) { content += $0 } }
                }
                var hasher = Hasher()
                content.withUnsafeBytes { hasher.combine(bytes: $0) }
                hashes.append(hasher.finalize())
            }
        }

        func isAmong(_ known: Set<Int>, _ row: Int) -> Bool {
            if let tag = tags[row] { return tag.contains(where: known.contains) }
            return known.contains(hashes[row]) || wouldBeTags[row].map(known.contains) == true
        }

        func identities(of rows: Range<Int>) -> Set<Int> {
            if tags.isEmpty && wouldBeTags.isEmpty { return Set(hashes[rows]) }
            return Set(hashes[rows] + rows.flatMap { tags[$0] ?? [] } + rows.compactMap { wouldBeTags[$0] })
        }
    }

    func find(_ task: Int) throws(StorageError) -> Found {
        var streams: [Int: [Rows]] = [:]
        let runs = heads.indices.map { self.runs(ofHead: $0, task) }
        var held = prefetch([.times]) { stream, _, _, run in time(of: stream, in: task).overlaps(first: run.first, last: run.last) }
        defer { withExtendedLifetime(held) {} }
        for source in numbers.indices {
            let take = { (stream: Int, shift: Int, columns: EntryColumns, rows: Range<Int>) in
                if rows.isEmpty { return }
                if streams[stream]?.last?.source != source {
                    streams[stream, default: []].append(Rows(source: source, first: shift + rows.lowerBound))
                }
                streams[stream]![streams[stream]!.count - 1].times += columns.timestamps[rows]
            }
            try forEachRun(of: source, task, columns: .times, runs, where: { _, _ in true }, take)
        }
        for stream in Array(streams.keys) {
            SharedTimes.forEach(streams[stream]!.map(\.times)) { parts in
                for part in parts { streams[stream]![part.list].shared += part.rows }
            }
            if streams[stream]!.allSatisfy(\.shared.isEmpty) { streams[stream] = nil }
        }
        if !streams.isEmpty {
            held += prefetch(SegmentFormat.Column.allCases) { stream, source, rows, _ in
                streams[stream]?.first { $0.source == source }?.hasShared(in: rows) == true
            }
        }
        let unhashed = streams
        try hash(&streams, task, runs, key: nil)
        // Keyed hashes are costly, and few streams need them.
        var masked = unhashed.filter { streams[$0.key]!.contains { !$0.tags.isEmpty } }
        masked = masked.filter { streams[$0.key]!.contains { $0.tags.count < $0.shared.count } }
        if !masked.isEmpty { try hash(&masked, task, runs, key: tagKey()) }
        streams.merge(masked) { $1 }
        // The same holds for references.
        var replacing = unhashed.filter { streams[$0.key]!.contains(where: \.mayReplace) }
        for (stream, sources) in replacing {
            for index in sources.indices { replacing[stream]![index].entries = [] }
        }
        if !replacing.isEmpty { try hash(&replacing, task, runs, key: nil) }
        for (stream, sources) in replacing {
            for index in sources.indices { streams[stream]![index].entries = sources[index].entries }
        }
        var found = Found()
        for (stream, sources) in streams { Self.compare(sources, of: stream, readers.count, into: &found) }
        return found
    }

    private func hash(_ all: inout [Int: [Rows]], _ task: Int, _ runs: [[Int: [HeadColumns.Run]]], key: [UInt8]?) throws(StorageError) {
        var streams = all
        let hasDigests = heads.contains(where: \.isDigested)
        for source in numbers.indices where streams.values.contains(where: { $0.contains { $0.source == source } }) {
            let isDigested = source >= readers.count && heads[source - readers.count].isDigested
            let digests = hasDigests && !isDigested
            let place = streams.mapValues { rows in rows.firstIndex { $0.source == source } }
            let isWanted = { (stream: Int, rows: Range<Int>) in
                if let place = place[stream] ?? nil { streams[stream]![place].hasShared(in: rows) } else { false }
            }
            let take = { (stream: Int, shift: Int, columns: EntryColumns, rows: Range<Int>) in
                guard let place = place[stream] ?? nil else { return }
                let tagging = key.map { (self.places.labels(stream), key: $0) }
                streams[stream]![place].hash(columns, rows, shift: shift, digests: digests, isDigested: isDigested, tagging: tagging)
            }
            try forEachRun(of: source, task, columns: .all, runs, where: isWanted, take)
        }
        all = streams
    }

    /// - Parameter segments: so many of the sources are.
    private static func compare(_ sources: [Rows], of stream: Int, _ segments: Int, into found: inout Found) {
        SharedTimes.forEach(sources.map { rows in rows.shared.map { rows.times[$0] } }) { parts in
            var seen: [(source: Int, hashes: Set<Int>)] = []
            let replacing = replacingSources(of: parts, sources)
            for (position, part) in parts.enumerated() {
                let rows = sources[part.list]
                let place = Place(source: rows.source, stream: stream)
                for (number, row) in part.rows.enumerated() {
                    var others = replacing.isEmpty ? [] : replacing[position][row] ?? []
                    for earlier in seen where rows.isAmong(earlier.hashes, row) && !others.contains(earlier.source) {
                        others.append(earlier.source)
                    }
                    if others.isEmpty { continue }
                    if rows.source < segments {
                        for other in others {
                            found.shared[place, default: [:]][other, default: []].append(UInt32(rows.first + rows.shared[row]))
                        }
                        found.rows[place, default: []].append(UInt32(rows.first + rows.shared[row]))
                    } else {
                        found.copies[place, default: []].append(Copy(time: rows.times[rows.shared[row]], ofTime: number))
                    }
                }
                seen.append((rows.source, rows.identities(of: part.rows)))
            }
        }
    }

    /// Returns, for each part, the sources that replace its rows. It is empty if no row of the stream replaces another.
    private static func replacingSources(of parts: [SharedTimes.Part], _ sources: [Rows]) -> [[Int: [Int]]] {
        guard sources[0].entries != nil else { return [] }
        let places = parts.enumerated().flatMap { position, part in part.rows.map { (part: position, list: part.list, row: $0) } }
        var replacing = [[Int: [Int]]](repeating: [:], count: parts.count)
        for (position, removers) in Replacements(among: places.compactMap { sources[$0.list].entries?[$0.row] }).removers {
            replacing[places[position].part][places[position].row] = Array(Set(removers.map { sources[places[$0].list].source }))
        }
        return replacing
    }

    private enum Columns { case times, all }

    /// By stream its rows in a head, in their order: to find them may take a look at each.
    private func runs(ofHead head: Int, _ task: Int) -> [Int: [HeadColumns.Run]] {
        var runs: [Int: [HeadColumns.Run]] = [:]
        for (id, number) in numbers[readers.count + head].enumerated() where isCompared(Int(number), in: readers.count + head) {
            let stream = Int(number)
            let time = time(of: stream, in: task)
            if !time.isEmpty { heads[head].forEachSortedRun(of: id, in: time) { runs[stream, default: []].append($0) } }
        }
        return runs
    }

    /// Calls `body` with runs of rows that a source has of the task's streams, in their order, and what makes a number in the source of one in the
    /// columns.
    ///
    /// - Parameters:
    ///   - runs: by head.
    ///   - isWanted: asked with a stream and numbers in the source; nothing is read for who does not want it.
    private func forEachRun(
        of source: Int, _ task: Int, columns: Columns, _ runs: [[Int: [HeadColumns.Run]]],
        where isWanted: (_ stream: Int, _ rows: Range<Int>) -> Bool,
        _ body: (_ stream: Int, _ shift: Int, EntryColumns, Range<Int>) -> Void
    ) throws(StorageError) {
        if source >= readers.count {
            let chunks = heads[source - readers.count].chunks
            for (stream, runs) in runs[source - readers.count] {
                var before = 0
                for run in runs {
                    body(stream, before - run.rows.lowerBound, chunks[run.chunk], run.rows)
                    before += run.rows.count
                }
            }
            return
        }
        let reader = readers[source]
        var before: [Int: Int] = [:]
        try scratch.with { (scratch) throws(StorageError) in
            var (entries, times) = (EntryColumns(), LogBatch())
            for (number, block) in reader.directory.blocks.enumerated() {
                var (start, isRead) = (0, false)
                for run in block.runs {
                    let rows = start..<start + run.rows
                    start = rows.upperBound
                    let stream = Int(numbers[source][run.stream])
                    if stream < 0 { continue }
                    let time = time(of: stream, in: task)
                    if time.isEmpty || !isCompared(stream, in: source) { continue }
                    let passed = before[stream] ?? 0
                    before[stream] = passed + run.rows
                    guard time.overlaps(first: run.first, last: run.last), isWanted(stream, passed..<passed + run.rows) else { continue }
                    if !isRead {
                        if columns == .all {
                            try reader.readEntries(number, into: &entries, scratch: scratch)
                        } else {
                            _ = try reader.readTimes(number, into: &times, scratch: scratch)
                            swap(&entries.timestamps, &times.timestamps)
                        }
                        isRead = true
                    }
                    body(stream, passed - rows.lowerBound, entries, entries.timestamps.rows(in: time, of: rows))
                }
            }
        }
    }
}
