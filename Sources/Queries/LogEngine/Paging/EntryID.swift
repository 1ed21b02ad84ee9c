import LogModel
import LogScan

/// Identifies a stored entry among those of its timestamp, whatever the query makes of it and wherever it is stored.
///
/// A stream holds equal entries (time, line, metadata, tag) once, so a hash of the stored values is enough. Its upper bits are those of the
/// stream, which gives the streams of one timestamp an order that flushes and merges do not change.
enum EntryID {
    private static let contentBits: UInt64 = 40

    static func stream(of id: UInt64) -> UInt64 { id >> contentBits }

    /// The batch must have whole lines and all metadata.
    static func of(row: Int, in batch: LogBatch, streams: StreamList) -> UInt64 {
        var (low, high) = (0, batch.runs.count - 1)
        while low < high {
            let middle = (low + high) / 2
            if batch.runs[middle].rows.upperBound <= row { low = middle + 1 } else { high = middle }
        }
        let stream = streams[batch.runs[low].stream].encoded.withUnsafeBytes { KeyedHash.stable($0) }
        let tag = batch.tagHashes.isEmpty ? 0 : batch.tagHashes[row]
        let metadata = batch.metadataSets[batch.metadataCode(row)].reduce(stream &+ tag) { sum, pair in
            var (name, value) = (pair.name, pair.value)
            let seed = name.withUTF8 { KeyedHash.stable(UnsafeRawBufferPointer($0)) }
            return sum &+ value.withUTF8 { KeyedHash.stable(UnsafeRawBufferPointer($0), seed: seed) }
        }
        let content = batch.lines.withUnsafeBytes {
            KeyedHash.stable(UnsafeRawBufferPointer(rebasing: $0[batch.lineRange(row)]), seed: metadata)
        }
        // 0 stands for no ID.
        return max(1, stream << contentBits | content >> (64 - contentBits))
    }
}
