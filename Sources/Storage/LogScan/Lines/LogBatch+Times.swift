import LogModel

extension LogBatch {
    /// Returns the selected rows whose timestamp is one of these ascending ones.
    public func rows(at times: [Timestamp]) -> [UInt32] {
        var found: [UInt32] = []
        for run in runs {
            var next = 0
            for row in run.rows {
                let time = timestamps[row]
                if next < times.count && times[next] < time { next = times[next...].partition { $0 < time } }
                if next == times.count { break }
                if times[next] == time { found.append(UInt32(row)) }
            }
        }
        return selection.map { RowLists.intersection($0, found) } ?? found
    }
}
