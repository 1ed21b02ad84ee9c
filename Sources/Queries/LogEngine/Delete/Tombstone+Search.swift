import LogModel
import LogScan

/// Finds the covered entries with the indexes and pushdowns of a query. All calls block.
extension Tombstone {
    /// Returns the units that have covered entries.
    public func units(in snapshot: any LogSnapshot) throws -> [ScanUnit] {
        let scan = try snapshot.scan(plan.request(time), plan.scanHints)
        if !needsRows { return scan.units }
        var pipeline = RowPipeline(plan)
        var units: [ScanUnit] = []
        try scan.forEachBatch { batch, unit in
            if try !covered(batch, scan.streams, &pipeline).isEmpty { units.append(unit) }
            return true
        }
        return units
    }

    /// Passes the covered entries of each unit as they are stored, until `body` returns false.
    public func forEachEntries(
        in snapshot: any LogSnapshot, within range: TimeRange,
        _ body: (PushedEntries) throws -> Bool
    ) throws {
        let range = time.intersection(range)
        if range.isEmpty { return }
        var pipeline = RowPipeline(plan)
        try snapshot.forEachBatch(plan.request(range), .none) { batch, streams in
            let rows = try covered(batch, streams, &pipeline)
            return try body(rows.isEmpty ? PushedEntries() : batch.entries(rows, streams))
        }
    }

    private func covered(
        _ batch: LogBatch, _ streams: StreamList, _ pipeline: inout RowPipeline
    ) throws(QueryError) -> [UInt32] {
        if batch.runs.isEmpty { return [] }
        var sink = CoveredRows(takesFailedRows: takesFailedRows)
        try Regex2.allowingSlowMatches { () throws(QueryError) in
            try pipeline.run(batch, streams: streams, into: &sink)
        }
        return sink.rows
    }
}

extension LogBatch {
    /// - Parameter sets: its metadata sets, encoded.
    func append(_ row: Int, to columns: inout EntryColumns, sets: [[UInt8]]) {
        lines[lineRange(row)].withUnsafeBytes { line in
            sets[metadataCode(row)].withUnsafeBytes {
                columns.append(time: timestamps[row], line: line, metadata: $0)
            }
        }
    }

    /// - Parameter rows: ascending.
    func entries(_ rows: [UInt32], _ streams: StreamList) -> PushedEntries {
        let sets = metadataSets.map { MetadataCodec.encode($0) }
        var columns = EntryColumns()
        var result: [PushedEntries.Stream] = []
        var rest = rows[...]
        for run in runs {
            let start = columns.count
            while let row = rest.first.map({ Int($0) }), row < run.rows.upperBound {
                rest.removeFirst()
                append(row, to: &columns, sets: sets)
            }
            if columns.count == start { continue }
            result.append(.init(labels: streams[run.stream], rows: start..<columns.count))
        }
        return PushedEntries(streams: result, columns: columns)
    }
}
