import LogModel
import LokiAPI

extension PushedEntries {
    private struct Identity: Hashable {
        var labels: Labels
        var time: Timestamp
        var line: ArraySlice<UInt8>
        var metadata: ArraySlice<UInt8>
    }

    /// Moves entries that redaction has made equal a nanosecond apart, so that deduplication loses none.
    ///
    /// - Parameter received: the same rows before redaction.
    mutating func separateEntries(thatDifferedIn received: PushedEntries) {
        if timesSeparatingDuplicates() == nil { return }
        // Entries that were received as duplicates still count once: each gets the time of the first.
        let source = received.columns
        var originals = Array(source.timestamps.indices)
        var firstRows: [Identity: Int] = [:]
        for stream in received.streams {
            for row in stream.rows {
                let identity = Identity(
                    labels: stream.labels, time: source.timestamps[row], line: source.lines[source.lineRange(row)],
                    metadata: source.metadata[source.metadataRange(row)])
                originals[row] = firstRows[identity] ?? row
                firstRows[identity] = originals[row]
            }
        }
        guard let times = timesSeparatingDuplicates(except: { originals[$0] != $0 }) else { return }
        setTimestamps(originals.map { times[$0] })
    }
}
