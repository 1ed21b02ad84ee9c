import IngestRules
import LogEngine
import LogModel
import LogScan

/// The stored lines that a request removes or changes, for one search.
final class OwnLines {
    private static let cachedBytesMax = 32 << 20

    private let filter: Tombstone
    /// Of a pattern, whose filter also covers the lines without a match.
    private let rewrite: Rewrite?
    /// All matches of the pattern, once it has been tried on every line, unless they are many.
    private var cached: [PushedEntries]?
    private let memory = Budget.reservation()

    /// Nil if it has no work, or is a pattern that removes entries of alert history.
    init?(of request: DeleteRequests.Known) {
        let redaction = request.redaction?.pending
        guard let filter = request.tombstone ?? redaction?.hiding else { return nil }
        self.filter = filter
        rewrite = redaction?.settings["text"] == nil ? redaction?.rewrite : nil
    }

    /// Returns a range that has all of them, or nil if there are none. Blocks.
    func span(in snapshot: any LogSnapshot) throws -> TimeRange? {
        if cached?.isEmpty == true { return nil }
        let units = try filter.units(in: snapshot)
        guard let first = units.map(\.first).min(), let last = units.map(\.last).max() else {
            return nil
        }
        return TimeRange(first: first, last: last).intersection(filter.time)
    }

    /// Passes them as they are stored, until `body` returns false. Blocks.
    ///
    /// - Parameter time: has all of them.
    func forEachPart(
        in snapshot: any LogSnapshot, within time: TimeRange, isStopping: () -> Bool,
        _ body: (PushedEntries) throws -> Bool
    ) throws {
        if let cached {
            for part in cached {
                if isStopping() { throw BudgetError.cancelled }
                if try !body(part) { return }
            }
            return
        }
        var parts: [PushedEntries]? = rewrite == nil ? nil : []
        var bytes = 0
        try filter.forEachPart(in: snapshot, within: time, isStopping: isStopping) { entries in
            let part = try changed(in: entries)
            if part.isEmpty { return true }
            let wantsMore = try body(part)
            bytes += part.memoryBytes
            let fits =
                parts != nil && bytes <= Self.cachedBytesMax
                && memory.reserveIfPossible(part.memoryBytes)
            if wantsMore && fits { parts?.append(part) } else { parts = nil }
            return wantsMore
        }
        cached = parts
    }

    private func changed(in entries: PushedEntries) throws -> PushedEntries {
        guard let rewrite else { return entries }
        let rows = try Budget.forOneBlock {
            var masked = entries
            return try rewrite.apply(to: &masked, tag: RedactionTag(key: [0])).masked
        }
        return entries.only(rows.sorted())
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
