import LogEngine
import LogModel
import LogQL

/// Turns the tables of a `stats` query into its sorted and limited rows, and warns of values that were missing or ignored.
struct StatsRows {
    /// Numbers come in the chosen direction, texts after them, and missing values last.
    private struct Rank: BitwiseCopyable {
        /// Nil for a text or a missing value.
        let number: Double?
        let isMissing: Bool
        /// Of the sorted value in the table's keys.
        let start: Int
        let end: Int
        let cell: Int
    }

    /// For a value of the result, until it has been written as JSON.
    private static let valueBytes = 160

    private let request: StatsRequest
    private let context: QueryContext
    private let clause: StatsClause
    /// For each measure, the index of its field in a table.
    private let fieldIndices: [Int?]

    init(_ request: StatsRequest, context: QueryContext) {
        self.request = request
        self.context = context
        clause = request.clause
        fieldIndices = request.clause.measures.map { $0.field.flatMap(request.clause.measuredFields.firstIndex(of:)) }
    }

    /// - Parameter totals: has one cell for each group.
    func result(totals: StatsTable, steps: StatsTable, limit: Int) throws(QueryError) -> StatsResult {
        let cells = try sortedCells(of: totals)
        var rows: [StatsResult.Row] = []
        for cell in cells.prefix(limit) {
            let group = totals.values(ofGroup: totals.cells[cell].group)
            try context.reserve(group.reduce(0) { $0 + Self.valueBytes + 4 * $1.utf8.count })
            rows.append(StatsResult.Row(group: group, values: try values(of: cell, in: totals)))
        }
        if let step = request.step {
            // Both tables number their groups in the order of their first cells.
            let rowOfGroup = Dictionary(uniqueKeysWithValues: cells.prefix(limit).enumerated().map { (totals.cells[$1].group, $0) })
            for (number, cell) in steps.cells.enumerated() {
                guard let row = rowOfGroup[cell.group] else { continue }
                rows[row].points.append((request.origin.saturatingAdd(Int64(cell.step) * step), try values(of: number, in: steps)))
            }
            for row in rows.indices { rows[row].points.sort { $0.start < $1.start } }
        }
        let lineCount = totals.cells.reduce(0) { $0 + $1.lines }
        if lineCount > 0 { warn(of: totals) }
        let units = zip(clause.measures, fieldIndices).map { measure, field -> StatsUnit in
            guard let field, measure.function.readsNumbers else { return .number }
            return totals.fields[field].unit
        }
        return StatsResult(units: units, rows: rows, groupCount: cells.count, lineCount: lineCount, limit: limit, step: request.step)
    }

    private func values(of cell: Int, in table: StatsTable) throws(QueryError) -> [Double?] {
        try context.check()
        try context.reserve(Self.valueBytes * (1 + clause.measures.count))
        var summaries: [Int: NumberSummary] = [:]
        return clause.measures.indices.map { value(of: $0, cell, in: table, &summaries) }
    }

    /// - Parameter summaries: of this cell by field, so that the measures of a field share one.
    private func value(of measure: Int, _ cell: Int, in table: StatsTable, _ summaries: inout [Int: NumberSummary]) -> Double? {
        guard let index = fieldIndices[measure] else { return Double(table.cells[cell].lines) }
        let field = table.fields[index]
        let function = clause.measures[measure].function
        if function == .count { return Double(field.valueCount(in: cell)) }
        if function == .distinctCount { return field.distinctCount(in: cell) }
        let summary = summaries[index] ?? field.summary(of: cell)
        summaries[index] = summary
        if summary.isApproximate { context.warn("percentiles of so many lines are approximate, within 1 %") }
        guard let value = summary.value(of: function), value.isFinite else { return nil }
        return field.unit == .seconds ? value / 1e9 : value
    }

    /// Leaves out groups in which no measure has a value.
    private func sortedCells(of table: StatsTable) throws(QueryError) -> [Int] {
        try context.reserve(table.cells.count * (MemoryLayout<Rank>.stride + 24))
        let hasCounts = clause.measures.contains { !$0.function.readsNumbers }
        var ranks: [Rank] = []
        for cell in table.cells.indices where hasCounts || table.fields.contains(where: { $0.hasNumbers(in: cell) }) {
            if cell % 256 == 0 { try context.check() }
            ranks.append(rank(of: cell, in: table))
        }
        let keys = table.groups.texts
        let isDescending = clause.isDescending
        let order = try context.order(of: ranks) { a, b in
            if a.isMissing != b.isMissing { return b.isMissing }
            if (a.number == nil) != (b.number == nil) { return b.number == nil }
            if let first = a.number, let second = b.number, first != second { return (first < second) != isDescending }
            let (first, second) = (keys.bytes[a.start..<a.end], keys.bytes[b.start..<b.end])
            if first != second { return first.lexicographicallyPrecedes(second) != isDescending }
            // The separator counts as the least byte, so that a value precedes those that it is a prefix of.
            let (own, other) = (keys.range(table.cells[a.cell].group), keys.range(table.cells[b.cell].group))
            return keys.bytes[own].lexicographicallyPrecedes(keys.bytes[other]) { $0 &+ 1 < $1 &+ 1 }
        }
        return order.map { ranks[$0].cell }
    }

    private func rank(of cell: Int, in table: StatsTable) -> Rank {
        switch clause.sortColumn {
        case .measure(let measure):
            var summaries: [Int: NumberSummary] = [:]
            let number = value(of: measure, cell, in: table, &summaries)
            return Rank(number: number, isMissing: number == nil, start: 0, end: 0, cell: cell)
        case .group(let index):
            let text = value(index, ofGroup: table.cells[cell].group, in: table)
            var parsed = MeasuredValue(kind: .text)
            text.withUnsafeBytes { parsed.readNumber($0) }
            let number = parsed.kind == .text ? nil : parsed.number
            return Rank(number: number, isMissing: text.isEmpty, start: text.startIndex, end: text.endIndex, cell: cell)
        }
    }

    private func value(_ index: Int, ofGroup group: Int, in table: StatsTable) -> ArraySlice<UInt8> {
        let keys = table.groups.texts
        return keys.bytes[keys.range(group)].split(separator: StatsTable.separator, omittingEmptySubsequences: false)[index]
    }

    private func warn(of table: StatsTable) {
        for (index, group) in clause.groups.enumerated() {
            let isPresent = (0..<table.groups.count).contains { !value(index, ofGroup: $0, in: table).isEmpty }
            if !isPresent { context.warn("no matching line has the field `\(group.field)`") }
        }
        for (name, field) in zip(clause.measuredFields, table.fields) {
            if field.valueCount == 0 { context.warn("no matching line has the field `\(name)`") }
            guard field.ignoredCount > 0 else { continue }
            let expected = field.unit == .seconds ? "a duration" : field.unit == .bytes ? "a size" : "a number"
            context.warn("ignored \(field.ignoredCount) of \(field.valueCount) values of `\(name)`: expected \(expected)")
        }
    }
}
