import LogModel
import Synchronization

/// Moves entries with coarse timestamps apart, so that deduplication keeps equal lines that arrive in different requests (decision 0057).
///
/// An entry moves by a nanosecond for each microsecond that it arrives late, and stays within its second or millisecond. So entries keep the
/// order of their arrival, also on different nodes.
public final class ArrivalOffsets: Sendable {
    /// The earliest microsecond that no entry has taken.
    private let nextArrival = Mutex(Int64.min)

    private static let millisecond: Int64 = 1_000_000
    /// Keeps the order of a sender whose clock is ahead by up to a second.
    private static let leadMicroseconds: Int64 = 1_000_000
    private static let observedTimeName = Array("observed_timestamp".utf8)

    public init() {}

    /// Moves the entries without an ID whose timestamp is a whole second. A whole millisecond counts only if the push has no other entry:
    /// a client that sends each line on its own splits every repetition, but one that sends batches hardly ever does.
    public func apply(to push: inout DecodedPush, now: Timestamp) {
        guard push.movesCoarseTimes else { return }
        var columns = push.entries.columns
        let all = columns.timestamps.indices
        let isOneEntry = all.allSatisfy { columns.timestamps[$0] == columns.timestamps[0] && columns.sameContent(0, $0) }
        let finestStep = isOneEntry ? Self.millisecond : .nanosecondsPerSecond
        let rows = all.filter { Self.isAmbiguous($0, of: columns, step: finestStep, identifierName: push.identifierName) }
        if rows.isEmpty { return }
        var arrival = nextArrival.withLock { next in
            let first = max(next, now / 1000)
            next = first + Int64(rows.count)
            return first
        }
        for row in rows {
            let time = columns.timestamps[row]
            let step = time.isMultiple(of: .nanosecondsPerSecond) ? Timestamp.nanosecondsPerSecond : Self.millisecond
            let delay = arrival - time / 1000 + Self.leadMicroseconds
            columns.timestamps[row] = time.saturatingAdd((delay % step + step) % step)
            arrival += 1
        }
        push.entries = PushedEntries(streams: push.entries.streams, columns: columns)
    }

    /// Whether nothing tells a retry of the entry from a repetition.
    private static func isAmbiguous(_ row: Int, of columns: EntryColumns, step: Int64, identifierName: [UInt8]) -> Bool {
        guard columns.timestamps[row].isMultiple(of: step), columns.metadataValue(identifierName, of: row) == nil else { return false }
        // It needs the timestamp of the stored entry that it replaces.
        if columns.withMetadata(of: row..<row + 1, JoinTag.mayReplace) { return false }
        guard let observed = columns.metadataValue(observedTimeName, of: row) else { return true }
        return observed.withUnsafeBytes(DecimalTime.inAnyUnit)?.isMultiple(of: step) ?? true
    }
}

extension DecodedPush {
    /// Whether ``ArrivalOffsets`` apply to its protocol.
    public var movesCoarseTimes: Bool { keepsDuplicates }
}
