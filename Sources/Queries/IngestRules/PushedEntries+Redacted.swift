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

    public func rows(missingFrom other: PushedEntries) -> Set<UInt32> {
        var present = Set<Identity>()
        for stream in other.streams {
            for row in stream.rows { present.insert(other.identity(ofRow: row, in: stream)) }
        }
        return rows { !present.contains(identity(ofRow: $0, in: $1)) }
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
