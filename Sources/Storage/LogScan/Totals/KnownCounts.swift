import LogModel

/// How the rows of one minute contribute to a range aggregation.
public enum MinuteUse: Sendable, Equatable {
    /// They lie outside all windows.
    case none
    /// All of them fall into the same pane.
    case whole(pane: Int)
    /// The edge of a pane lies within the minute, so its rows must be read.
    case split
}

/// The ``MinuteUse`` of each minute of a query. ``Minute`` defines their numbers.
public struct MinuteUses: Sendable {
    /// The number of the minute of `uses[0]`.
    public let first: Int64
    public let uses: [MinuteUse]
    public let paneCount: Int
    public let countsBytes: Bool

    public init(first: Int64, _ uses: [MinuteUse], paneCount: Int, countsBytes: Bool) {
        self.first = first
        self.uses = uses
        self.paneCount = paneCount
        self.countsBytes = countsBytes
    }

    public subscript(minute: Int64) -> MinuteUse {
        let place = minute &- first
        return place >= 0 && place < Int64(uses.count) ? uses[Int(place)] : .none
    }
}

/// Rows and bytes of lines by group and pane, as far as the per-minute totals of segments have them.
public struct KnownCounts: Sendable {
    /// Indexed by `group * paneCount + pane`.
    public var rows: [Int] = []
    public var bytes: [Int] = []
    /// Units with rows that the totals do not cover.
    public var unitsToRead: Set<Int>
    /// Returns the uses by which a stream of a unit was counted; nil if it was not.
    public var uses: @Sendable (_ unit: Int, _ stream: Int) -> MinuteUses? = { _, _ in nil }

    /// Nothing is known: everything has to be read.
    public init(units: Range<Int>) { unitsToRead = Set(units) }

    /// The counts of several scans with the same groups and minutes.
    ///
    /// - Parameter sources: for each unit of the joined scan, its part, its number there, and the first stream number of that part.
    public init(joining parts: [KnownCounts], sources: [(scan: Int, unit: Int, firstStream: Int)]) {
        unitsToRead = Set(sources.indices.filter { parts[sources[$0].scan].unitsToRead.contains(sources[$0].unit) })
        let count = parts.map(\.rows.count).max() ?? 0
        (rows, bytes) = (Array(repeating: 0, count: count), Array(repeating: 0, count: count))
        for part in parts {
            for place in part.rows.indices {
                rows[place] += part.rows[place]
                bytes[place] += part.bytes[place]
            }
        }
        let all = parts.map(\.uses)
        uses = { unit, stream in all[sources[unit].scan](sources[unit].unit, stream - sources[unit].firstStream) }
    }

    /// Removes the rows that the totals have counted from the selection.
    public func removeCountedRows(of unit: Int, in batch: inout LogBatch) {
        if batch.runs.allSatisfy({ uses(unit, $0.stream) == nil }) { return }
        var selection: [UInt32] = []
        var next = 0
        for run in batch.runs {
            let uses = uses(unit, run.stream)
            var (minute, isCounted) = (Int64.min, false)
            func take(_ row: Int) {
                if let uses {
                    let number = Minute.number(of: batch.timestamps[row])
                    if number != minute { (minute, isCounted) = (number, uses[number] != .split) }
                    if isCounted { return }
                }
                selection.append(UInt32(row))
            }
            if let selected = batch.selection {
                while next < selected.count && selected[next] < run.rows.lowerBound { next += 1 }
                while next < selected.count && selected[next] < run.rows.upperBound {
                    take(Int(selected[next]))
                    next += 1
                }
            } else {
                for row in run.rows { take(row) }
            }
        }
        batch.selection = selection
    }
}
