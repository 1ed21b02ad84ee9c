import LogModel
import LogScan
import LogSegments

/// Entries in the order in which they count, told without copying one.
extension HeadColumns {
    private struct Place {
        var time: Timestamp
        /// Of arrival.
        var order: UInt32
        var chunk: UInt32
        var row: UInt32
    }

    /// Calls `body` with runs of the stream's entries in `time`: ascending by it, those of one time in arrival order, exact duplicates once.
    public func forEachSortedRun(of stream: Int, in time: TimeRange, _ body: (Run) -> Void) {
        if streams[stream].isAscending {
            return forEachRun(of: stream, near: time) { run in
                let rows = chunks[run.chunk].timestamps.rows(in: time, of: run.rows)
                if !rows.isEmpty { body(Run(chunk: run.chunk, rows: rows)) }
            }
        }
        let places = places(of: stream, in: time)
        var open: Run?
        func take(_ place: Place) {
            let (chunk, row) = (Int(place.chunk), Int(place.row))
            if let run = open {
                if run.chunk == chunk && run.rows.upperBound == row {
                    open!.rows = run.rows.lowerBound..<row + 1
                    return
                }
                body(run)
            }
            open = Run(chunk: chunk, rows: row..<row + 1)
        }
        var at = 0
        while at < places.count {
            var end = at + 1
            while end < places.count && places[end].time == places[at].time { end += 1 }
            if end == at + 1 { take(places[at]) } else { distinct(places[at..<end], of: stream).forEach(take) }
            at = end
        }
        if let open { body(open) }
    }

    /// Distinct times of a stream's entries, ascending.
    public func times(of stream: Int, in time: TimeRange) -> [Timestamp] {
        var times: [Timestamp] = []
        for place in places(of: stream, in: time) where place.time != times.last { times.append(place.time) }
        return times
    }

    private func places(of stream: Int, in time: TimeRange) -> [Place] {
        var places: [Place] = []
        var isAscending = true
        forEachRun(of: stream, near: time) { run in
            chunks[run.chunk].timestamps.withUnsafeBufferPointer { times in
                for row in run.rows {
                    let at = times[row]
                    // The last nanosecond of all belongs to a range without end.
                    guard at >= time.start, at < time.end || time.end == .max else { continue }
                    if let last = places.last, at < last.time { isAscending = false }
                    places.append(Place(time: at, order: UInt32(places.count), chunk: UInt32(run.chunk), row: UInt32(row)))
                }
            }
        }
        if !isAscending { places.sort { $0.time != $1.time ? $0.time < $1.time : $0.order < $1.order } }
        return places
    }

    /// Rows of one time without later copies of earlier ones, and without those that another replaces.
    private func distinct(_ places: ArraySlice<Place>, of stream: Int) -> [Place] {
        // A few entries that are as they were sent are compared without copying them.
        if places.count <= 8 && !places.contains(where: { withContent($0) { EntryTag.mayBeRewritten($1) } }) {
            var kept: [Place] = []
            for place in places where !kept.contains(where: { isSame($0, place) }) { kept.append(place) }
            return kept
        }
        var seen = DistinctEntries(at: places[places.startIndex].time, in: streams[stream].labels, key: tagKey)
        let current = streams[stream].mayReplaceEntries ? withoutReplaced(places) : places
        return current.filter { seen.insert(Int($0.row), of: chunks[Int($0.chunk)]) }
    }

    private func withoutReplaced(_ places: ArraySlice<Place>) -> ArraySlice<Place> {
        guard places.contains(where: { withContent($0) { JoinTag.mayReplace($1) } }) else { return places }
        let entries = places.map { Replacements.Entry(Int($0.row), of: chunks[Int($0.chunk)], isDigested: isDigested) }
        let replacements = Replacements(among: entries)
        return places.enumerated().filter { !replacements.removes($0.offset) }.map(\.element)[...]
    }

    private func isSame(_ a: Place, _ b: Place) -> Bool {
        withContent(a) { line, metadata in
            withContent(b) { ByteOrder.areEqual(line, $0) && ByteOrder.areEqual(metadata, $1) }
        }
    }

    @inline(__always)
    private func withContent<T>(_ place: Place, _ body: (_ line: UnsafeRawBufferPointer, _ metadata: UnsafeRawBufferPointer) -> T) -> T {
        let (chunk, row) = (Int(place.chunk), Int(place.row))
        return chunks[chunk].lines.withUnsafeBytes { lines in
            chunks[chunk].metadata.withUnsafeBytes { metadata in
                body(
                    UnsafeRawBufferPointer(rebasing: lines[chunks[chunk].lineRange(row)]),
                    UnsafeRawBufferPointer(rebasing: metadata[chunks[chunk].metadataRange(row)]))
            }
        }
    }
}

extension [Timestamp] {
    /// Of ascending rows those with times in the range.
    public func rows(in time: TimeRange, of rows: Range<Int>) -> Range<Int> {
        let slice = self[rows]
        if let first = slice.first, let last = slice.last, first >= time.start, last < time.end { return rows }
        let start = slice.partition { $0 < time.start }
        let end = time.end == .max ? rows.upperBound : slice.partition { $0 < time.end }
        return start..<Swift.max(start, end)
    }
}
