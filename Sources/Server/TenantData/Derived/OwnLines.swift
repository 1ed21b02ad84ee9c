import IngestRules
import LogEngine
import LogModel
import LogScan

/// The stored lines that a request removes or changes.
struct OwnLines {
    private let filter: Tombstone
    /// Of a redaction, whose filter also covers lines without a match.
    private var rewrite: Rewrite?

    init(deletedBy tombstone: Tombstone) { filter = tombstone }

    /// Nil for a pattern's copy in the alert history, which has no filter.
    init?(maskedBy redaction: Redaction) {
        guard let hiding = redaction.hiding else { return nil }
        filter = hiding
        rewrite = redaction.rewrite
    }

    /// Returns a range that has all of them, or nil if there are none. Blocks.
    func span(in snapshot: any LogSnapshot) throws -> TimeRange? {
        let units = try filter.units(in: snapshot)
        guard let first = units.map(\.first).min(), let last = units.map(\.last).max() else {
            return nil
        }
        return TimeRange(first: first, last: last).intersection(filter.time)
    }

    /// Passes them as they are stored, until `body` returns false. Blocks.
    func forEachPart(
        in snapshot: any LogSnapshot, within time: TimeRange, isStopping: () -> Bool,
        _ body: (PushedEntries) throws -> Bool
    ) throws {
        try filter.forEachPart(in: snapshot, within: time, isStopping: isStopping) { entries in
            guard let rewrite else { return try body(entries) }
            let rows = try Budget.forOneBlock {
                var masked = entries
                return try rewrite.apply(to: &masked, tag: RedactionTag(key: [0])).masked
            }
            if rows.isEmpty { return true }
            return try body(entries.only(rows.sorted()))
        }
    }
}

extension Tombstone {
    /// Passes the covered entries, the newest day first, until `body` returns false. Blocks.
    func forEachPart(
        in snapshot: any LogSnapshot, within time: TimeRange, isStopping: () -> Bool,
        _ body: (PushedEntries) throws -> Bool
    ) throws {
        var wantsMore = true
        for day in snapshot.days(in: time) where wantsMore {
            try forEachEntries(in: snapshot, within: day) { entries in
                if isStopping() { throw BudgetError.cancelled }
                if !entries.isEmpty { wantsMore = try body(entries) }
                return wantsMore
            }
        }
    }
}

extension PushedEntries {
    /// - Parameter rows: ascending.
    func only(_ rows: [Int]) -> PushedEntries {
        var kept: [PushedEntries.Stream] = []
        var keptColumns = EntryColumns()
        var rest = rows[...]
        for var stream in streams {
            let start = keptColumns.count
            while let row = rest.first, row < stream.rows.upperBound {
                rest.removeFirst()
                keptColumns.append(columns, rows: row..<row + 1)
            }
            stream.rows = start..<keptColumns.count
            if !stream.rows.isEmpty { kept.append(stream) }
        }
        return PushedEntries(streams: kept, columns: keptColumns)
    }
}
