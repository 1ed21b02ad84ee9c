import LogModel
import LogSegments

extension HeadColumns {
    /// Hands the entries in `time` to a segment, stream by stream.
    ///
    /// - Parameter check: called now and then; it may end the work.
    func write(time: TimeRange, to writer: SegmentWriter, check: () throws -> Void = {}) throws {
        for number in Labels.order(of: streams.lazy.map(\.labels))
        where time.overlaps(first: streams[number].first, last: streams[number].last) {
            let stream = streams[number]
            if stream.isAscending && time.contains(stream.first) && time.contains(stream.last) {
                writer.begin(stream.labels)
                try forEachRun(of: number) { run in
                    try writer.append(chunks[run.chunk], rows: run.rows)
                    try check()
                }
                continue
            }
            var entries = EntryColumns()
            appendSorted(number, in: time, to: &entries)
            if entries.isEmpty { continue }
            writer.begin(stream.labels)
            try writer.append(entries, rows: 0..<entries.count)
            try check()
        }
    }
}
