import CShims
import LogModel

/// Searches over all lines of a batch at once; hits are mapped to rows afterwards, which is many times quicker than line by line.
public enum LineSearch {
    /// Rows whose lines hold the needle, ascending.
    public static func rows(_ batch: LogBatch, holding needle: LineNeedle) -> [UInt32] {
        let found = rows(batch, containing: needle.bytes, folded: needle.isFolded)
        guard needle.meetsSigns else { return found }
        // Hardly ever: letters beyond ASCII that fold to k or s. Rows with one are looked at singly.
        var odd: [UInt32] = []
        for sign in LineNeedle.foldingSigns { odd = RowLists.union(odd, rows(batch, containing: sign, folded: false)) }
        if odd.isEmpty { return found }
        return RowLists.union(found, holding(.needle(needle), batch, of: odd))
    }

    private static func rows(_ batch: LogBatch, containing needle: [UInt8], folded: Bool) -> [UInt32] {
        [UInt32](unsafeUninitializedCapacity: batch.count) { out, count in
            count = batch.lines.withUnsafeBytes { lines in
                batch.lineEnds.withUnsafeBufferPointer { ends in
                    needle.withUnsafeBytes { needle in
                        folded
                            ? shim_rows_containing_folded(
                                lines.baseAddress, ends.baseAddress, ends.count, needle.baseAddress, needle.count, out.baseAddress)
                            : shim_rows_containing(
                                lines.baseAddress, ends.baseAddress, ends.count, needle.baseAddress, needle.count, out.baseAddress)
                    }
                }
            }
        }
    }

    /// Of `rows` (nil: all) those whose lines hold the factors, ascending; nil: all of them.
    public static func rows(_ batch: LogBatch, holding factors: LineFactors, of rows: [UInt32]?) -> [UInt32]? {
        if factors == .anything { return rows }
        // Few rows left: look at them; many: one pass over the block beats a call per line.
        if let rows, rows.count * 16 < batch.count { return holding(factors, batch, of: rows) }
        return search(batch, factors, of: rows)
    }

    private static func search(_ batch: LogBatch, _ factors: LineFactors, of rows: [UInt32]?) -> [UInt32]? {
        switch factors {
        case .anything: return rows
        case .needle(let needle):
            // A query may have thousands of needles.
            if Budget.isExhausted { return [] }
            let found = self.rows(batch, holding: needle)
            return rows.map { RowLists.intersection($0, found) } ?? found
        case .all(let factors):
            var left = rows
            for factor in factors { left = self.rows(batch, holding: factor, of: left) }
            return left
        case .any(let factors):
            var found: [UInt32] = []
            for factor in factors {
                guard let more = search(batch, factor, of: rows) else { return rows }
                found = RowLists.union(found, more)
            }
            return found
        }
    }

    private static func holding(_ factors: LineFactors, _ batch: LogBatch, of rows: [UInt32]) -> [UInt32] {
        batch.lines.withUnsafeBytes { lines in
            rows.filter { holds(factors, UnsafeRawBufferPointer(rebasing: lines[batch.lineRange(Int($0))])) }
        }
    }

    /// Whether the factors hold for one line.
    public static func holds(_ factors: LineFactors, _ line: UnsafeRawBufferPointer) -> Bool {
        switch factors {
        case .anything: true
        case .needle(let needle):
            contains(needle.bytes, folded: needle.isFolded, line) || needle.meetsSigns && hasFoldingSign(line) && needle.isFound(in: line)
        case .all(let factors): factors.allSatisfy { holds($0, line) }
        case .any(let factors): factors.contains { holds($0, line) }
        }
    }

    /// Whether a text has a character beyond ASCII that folds to an ASCII letter.
    public static func hasFoldingSign(_ text: UnsafeRawBufferPointer) -> Bool {
        LineNeedle.foldingSigns.contains { contains($0, folded: false, text) }
    }

    private static func contains(_ needle: [UInt8], folded: Bool, _ text: UnsafeRawBufferPointer) -> Bool {
        needle.withUnsafeBytes { (folded ? shim_find_folded : shim_find)(text.baseAddress, text.count, 0, $0.baseAddress, $0.count) >= 0 }
    }

    /// Takes the rows of the batch's selection out for which a condition fails, and notes which rows are open.
    ///
    /// - Returns: how many rows it has taken out.
    @discardableResult
    public static func apply(_ conditions: [LineCondition], to batch: inout LogBatch) -> Int {
        if conditions.isEmpty { return 0 }
        let before = batch.selection?.count ?? batch.count
        var passing = batch.selection
        var open: [UInt32] = []
        var isAllOpen = false
        for condition in conditions {
            let found = rows(batch, holding: condition.factors, of: passing)
            switch (condition.isNegative, condition.isExact) {
            case (false, true): passing = found
            case (true, true): passing = RowLists.difference(passing, found ?? allRows(batch), count: batch.count)
            case (false, false):
                passing = found
                isAllOpen = true
            case (true, false):
                if let found { open = RowLists.union(open, found) } else { isAllOpen = true }
            }
        }
        batch.selection = passing
        if isAllOpen {
            batch.openRows = .all
        } else {
            // A later condition may have taken out rows that an earlier one left open.
            let left = passing.map { open.isEmpty ? [] : RowLists.intersection($0, open) } ?? open
            batch.openRows = left.isEmpty ? .none : .listed(left)
        }
        return before - (passing?.count ?? batch.count)
    }

    private static func allRows(_ batch: LogBatch) -> [UInt32] { (0..<UInt32(batch.count)).map { $0 } }
}
