import LineRules
import LogModel
import LokiAPI

extension PushedEntries {
    private struct Identity: Hashable {
        var labels: Labels
        var time: Timestamp
        var line: ArraySlice<UInt8>
        var metadata: ArraySlice<UInt8>
    }

    private func identity(ofRow row: Int, in stream: Stream) -> Identity {
        Identity(
            labels: stream.labels, time: columns.timestamps[row],
            line: columns.lines[columns.lineRange(row)],
            metadata: columns.metadata[columns.metadataRange(row)])
    }

    /// - Parameter replacement: returns nil for a row that stays as it is.
    mutating func replaceRows(
        _ replacement: (_ row: Int, Labels) -> (line: [UInt8], metadata: Labels)?
    ) throws(BudgetError) {
        var result = EntryColumns()
        for stream in streams {
            for row in stream.rows {
                guard let (line, metadata) = replacement(row, stream.labels) else { continue }
                let totalBytes =
                    result.byteCount + columns.byteCount + line.count + metadata.encoded.count
                guard totalBytes < Int(Int32.max) else { throw .columnOverflow }
                if result.count < row { result.append(columns, rows: result.count..<row) }
                line.withUnsafeBytes { line in
                    metadata.encoded.withUnsafeBytes {
                        result.append(time: columns.timestamps[row], line: line, metadata: $0)
                    }
                }
            }
        }
        if result.count < count { result.append(columns, rows: result.count..<count) }
        self = PushedEntries(streams: streams, columns: result)
    }

    public func rows(where isIncluded: (_ row: Int, Stream) -> Bool) -> Set<UInt32> {
        let rows = streams.flatMap { stream in stream.rows.filter { isIncluded($0, stream) } }
        return Set(rows.map { UInt32($0) })
    }

    /// Moves entries that redaction has made equal a nanosecond apart, so that deduplication loses none.
    ///
    /// - Parameter received: the same rows before redaction.
    mutating func separateEntries(thatDifferedIn received: PushedEntries) {
        if timesSeparatingDuplicates() == nil { return }
        // Entries that were received as duplicates still count once: each gets the time of the first.
        var originals = Array(0..<received.count)
        var firstRows: [Identity: Int] = [:]
        for stream in received.streams {
            for row in stream.rows {
                let identity = received.identity(ofRow: row, in: stream)
                originals[row] = firstRows[identity] ?? row
                firstRows[identity] = originals[row]
            }
        }
        guard let times = timesSeparatingDuplicates(except: { originals[$0] != $0 }) else { return }
        setTimestamps(originals.map { times[$0] })
    }
}
