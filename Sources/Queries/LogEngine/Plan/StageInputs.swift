import LogModel
import LogQL
import LogScan

/// What earlier scans of the same time range have found for the `in` and `distinct` stages of a pipeline.
struct StageInputs: Sendable {
    /// One for each `in`, in the order of the stages.
    var sets: [ValueSet] = []
    /// What the last `distinct` has left; nil: there is none.
    var chosen: ChosenEntries?
}

/// The entries that `distinct` keeps. The pipeline then runs without that stage, on these entries alone.
struct ChosenEntries: Sendable {
    /// Ascending, with a timestamp for each entry.
    let times: [Timestamp]
    /// Ascending within a timestamp.
    private let ids: [UInt64]

    init(_ entries: [(time: Timestamp, id: UInt64)]) {
        let sorted = entries.sorted(by: <)
        (times, ids) = (sorted.map(\.time), sorted.map(\.id))
    }

    var byteCount: Int { times.count * (MemoryLayout<Timestamp>.stride + MemoryLayout<UInt64>.stride) }

    /// The batch must have whole rows.
    func rows(of batch: LogBatch, streams: StreamList) -> [UInt32] {
        batch.rows(at: times).filter { row in
            let entry = (batch.timestamps[Int(row)], EntryID.of(row: Int(row), in: batch, streams: streams))
            let place = times.indices.partition { (times[$0], ids[$0]) < entry }
            return place < times.count && (times[place], ids[place]) == entry
        }
    }
}
