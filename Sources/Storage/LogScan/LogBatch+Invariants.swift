import LogModel

extension LogBatch {
    /// Checks what the engine relies on when it indexes a batch. The checks that visit every row run only in debug builds.
    public func checkInvariants(streamCount: Int) {
        if runs.isEmpty { return }
        for length in [lineEnds.count, metadataCodes.count, lineCodes.count, storedLineEnds.count] {
            precondition(length == 0 || length == count, "a column of a batch must be empty or have a value for each row")
        }
        precondition(lineValues.count.isMultiple(of: count), "a measure must have a value for each row")
        precondition(Int(lineEnds.last ?? 0) <= lines.count, "the lines of a batch must lie within its buffer")
        for key in keyColumns {
            precondition(key.ends.count == count && lineCodes.count == count, "a key column needs a value and a line code for each row")
            precondition(Int(key.ends.last ?? 0) <= key.bytes.count, "the values of a key column must lie within its buffer")
        }
        var end = 0
        for run in runs {
            precondition(run.rows.lowerBound >= end && run.rows.upperBound <= count, "runs must ascend within their batch")
            precondition((0..<streamCount).contains(run.stream), "a run must belong to a stream of the scan")
            end = run.rows.upperBound
        }
        assert(hasValidRows, "selected rows must ascend, include the open rows and have valid codes")
    }

    private var hasValidRows: Bool {
        let rows = selection ?? RowLists.all(0..<count)
        if case .listed(let open) = openRows, RowLists.intersection(rows, open) != open { return false }
        var previous = -1
        for selected in rows {
            let row = Int(selected)
            guard row > previous, row < count, metadataCode(row) < metadataSets.count else { return false }
            previous = row
            if lineCodes.isEmpty { continue }
            let code = Int(lineCodes[row])
            guard code < lineRows.count, Int(lineRows[code]) < count else { return false }
        }
        return true
    }
}
