import LogHead
import LogModel
import LogScan
import LogSegments

extension StoreScan {
    /// Looks at times only, and at no more of them than it must.
    func time(ofRow rows: Int) throws(StorageError) -> Timestamp? {
        let isNewestFirst = request.order == .newestFirst
        // Times in the order of the request: the smallest first.
        var best: [Timestamp] = []
        var last: Timestamp?
        var batch = LogBatch()
        var statistics = QueryStatistics()
        func isNeeded(_ unit: Int) -> Bool { (isNewestFirst ? ~units[unit].last : units[unit].first) <= last ?? .max }
        let readAhead = BlockReadAhead(self, readsRows: false, mayStopEarly: true)
        for (unit, part) in parts.enumerated() {
            guard isNeeded(unit) else { break }
            let held = try readAhead?.prepare(unit, isNeeded: isNeeded)
            defer { withExtendedLifetime(held) {} }
            if try need(ofEditsIn: unit) != nil { continue }
            let within =
                last.map { isNewestFirst ? TimeRange(start: ~$0, end: .max) : TimeRange(start: .min, end: $0 == .max ? .max : $0 + 1) }
                ?? .all
            switch part {
            case .head(let source, let slices): batch.timestamps = timesInMemory(source, slices, within)
            case .block(let source, let number):
                try cache.scratch.with { (scratch) throws(StorageError) in
                    _ = try readers[source].readTimes(number, into: &batch, scratch: scratch)
                }
                try select(source, number, streamClasses[unit], within, in: &batch, &statistics)
                if batch.runs.isEmpty { continue }
            }
            if case .block = part, let selection = batch.selection {
                for row in selection { best.append(isNewestFirst ? ~batch.timestamps[Int(row)] : batch.timestamps[Int(row)]) }
            } else {
                best += isNewestFirst ? batch.timestamps.map { ~$0 } : batch.timestamps
            }
            if best.count >= rows {
                best.sort()
                best.removeLast(best.count - rows)
                last = best[rows - 1]
            }
        }
        return last.map { isNewestFirst ? ~$0 : $0 }
    }

    /// Of rows that certainly count: one of each time, and none that an earlier source may have too.
    private func timesInMemory(_ source: Int, _ slices: [HeadSlice], _ within: TimeRange) -> [Timestamp] {
        var times: [Timestamp] = []
        let head = heads[source - readers.count]
        for slice in slices {
            let stream = Int(numbers[source][slice.stream])
            if duplicates.mayRepeat(stream, in: source) { continue }
            let wanted = time(of: stream).intersection(within)
            guard let runs = slice.runs else {
                times += head.times(of: slice.stream, in: wanted)
                continue
            }
            for run in runs { times += head.chunks[run.chunk].timestamps[head.chunks[run.chunk].timestamps.rows(in: wanted, of: run.rows)] }
        }
        return times
    }
}
