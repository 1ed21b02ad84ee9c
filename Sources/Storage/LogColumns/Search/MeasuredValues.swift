import LogModel
import LogScan

/// The samples of a range aggregation by row, computed from the columns of their operands: `| json | unwrap took`.
struct MeasuredValues {
    /// Where the values of an operand are in some templates.
    private struct Operand: Equatable {
        var column: Int
        var before: [UInt8]
        var behind: [UInt8]
    }

    /// For each measure in turn. NaN: the line says it.
    private(set) var byRow: [Double] = []
    /// By template, the positions of the operands that are measured in its rows.
    private var measuredOperands: [[Int]]
    /// The rows of those templates that lack a sample here.
    private(set) var unmeasured: RowBits
    /// By template, the operands in whose place the stages accept a digit.
    private var replaceableOperands: [[Int]]

    init(_ rows: ProjectedRows, _ labels: LabelColumns, _ scope: NameScope) throws(FormatError) {
        measuredOperands = Array(repeating: [], count: rows.projected.count)
        replaceableOperands = measuredOperands
        unmeasured = RowBits(none: rows.block.count)
        for index in labels.measures.indices { try addMeasure(index, of: labels, rows, scope) }
    }

    private mutating func addMeasure(
        _ index: Int, of labels: LabelColumns, _ rows: ProjectedRows, _ scope: NameScope
    ) throws(FormatError) {
        let measure = labels.measures[index]
        let positions = labels.measures.count == 1 ? labels.operands.indices : index..<index + 1
        guard labels.operands[positions].allSatisfy({ scope.binding(of: $0) == .line }) else { return }
        // Templates mostly share their columns.
        var groups: [(operands: [Operand], isMember: [Bool])] = []
        for case (let place, let template?) in rows.projected.enumerated() {
            let found = positions.compactMap { position in template.slots.first { $0.operand == position } }
            guard found.count == positions.count else { continue }
            let operands = found.map { Operand(column: rows.column(of: $0, in: place), before: $0.before, behind: $0.behind) }
            let group = groups.firstIndex { $0.operands == operands } ?? groups.count
            if group == groups.count { groups.append((operands, Array(repeating: false, count: rows.projected.count))) }
            groups[group].isMember[place] = true
        }
        for (operands, isMember) in groups {
            let members = rows.rows(ofTemplates: isMember)
            var values = try Self.fromNumbers(operands, of: members, in: rows.block, measure)
            let hasStandIn = !measure.isTemplate && (values != nil || operands[0].before.isEmpty && operands[0].behind.isEmpty)
            if values == nil && operands.count == 1 { values = try Self.fromTexts(operands[0], of: members, in: rows.block, measure) }
            guard let values else { continue }
            for place in isMember.indices where isMember[place] {
                measuredOperands[place] += positions
                if hasStandIn { replaceableOperands[place] += positions }
            }
            if byRow.isEmpty { byRow = Array(repeating: .nan, count: labels.measures.count * members.count) }
            scatter(values, to: members, from: index * members.count)
        }
    }

    private mutating func scatter(_ values: [Double], to members: RowBits, from start: Int) {
        let rows = members.rows
        precondition(values.count == rows.count)
        byRow.withUnsafeMutableBufferPointer { buffer in
            let byRow = buffer
            for (row, value) in zip(rows, values) { byRow[start + Int(row)] = value }
        }
        for at in values.indices where values[at].isNaN { unmeasured.insert(Int(rows[at])) }
    }

    private static func fromNumbers(_ operands: [Operand], of rows: RowBits, in block: ColumnBlock, _ measure: any RowMeasure)
        throws(FormatError) -> [Double]?
    {
        var columns: [[ScaledInteger]] = []
        for operand in operands {
            guard operand.before.isEmpty, let numbers = ColumnNumbers(try block.column(operand.column), block.frames.memory),
                !(numbers.hasLeadingZeros && measure.isTemplate)
            else { return nil }
            columns.append(block.users(of: operand.column).places(of: rows).map { numbers[$0] })
        }
        return measure.values(of: columns, units: operands.map { $0.behind })
    }

    /// Asks once for each value that is known to repeat.
    private static func fromTexts(_ operand: Operand, of rows: RowBits, in block: ColumnBlock, _ measure: any RowMeasure)
        throws(FormatError) -> [Double]
    {
        let source = try block.texts(of: operand.column)
        let stamp = block.index.columns[operand.column].stamp
        let isBare = operand.before.isEmpty && operand.behind.isEmpty
        let isPlain = isBare && stamp.proves(.plain(orEmpty: true)) && !stamp.classes.contains(.beyondASCII)
        var buffer: [UInt8] = []
        func value(_ text: Int) -> Double {
            let bare = source.texts[text].raw
            if isPlain { return LabelColumns.isPresent(bare) ? measure.value(of: bare) : .nan }
            buffer.removeAll(keepingCapacity: true)
            buffer += operand.before
            buffer += bare
            buffer += operand.behind
            return buffer.withUnsafeBytes { LabelColumns.isVerbatim($0, reservesEquals: true) ? measure.value(of: $0) : .nan }
        }
        let places = block.users(of: operand.column).places(of: rows)
        guard source.kind != .texts || measure.isTemplate, let distinct = try block.codes(of: operand.column, most: block.count) else {
            return places.map { value(source.text(of: $0)) }
        }
        var known = [Double?](repeating: nil, count: distinct.count)
        return places.map { place in
            let code = Int(distinct.codes[place])
            let found = known[code] ?? value(source.text(of: place))
            known[code] = found
            return found
        }
    }

    /// The projections with a digit in place of each measured slot that nothing else reads. Those are then not rendered, and lines that
    /// differ only in them are parsed once, whichever block they are in.
    func withStandIns(_ rows: ProjectedRows) -> [ProjectedTemplate?] {
        rows.projected.enumerated().map { place, template in
            guard var shown = template else { return nil }
            let slots = shown.slots
            for operand in replaceableOperands[place] {
                guard let index = shown.slots.firstIndex(where: { $0.operand == operand }) else { continue }
                let slot = shown.slots[index]
                let stamp = rows.block.index.columns[rows.column(of: slot, in: place)].stamp
                let isRepeated = slots.count { $0.number == slot.number } > 1
                if isRepeated || !slot.conjuncts.isEmpty || slot.isDistinguishing { continue }
                guard stamp.classes.contains(.digit), stamp.shortest > 0 else { continue }
                shown = shown.replacing(slotAt: index, with: UInt8(ascii: "0"))
            }
            return shown
        }
    }

    /// Whether the slot has an operand that only the line can tell.
    func lacks(_ slot: ProjectedTemplate.Slot, of place: Int, in rows: ProjectedRows) -> Bool {
        guard let operand = slot.operand else { return false }
        let first = rows.projected[place]?.slots.first { $0.operand == operand }
        return first?.number != slot.number || !measuredOperands[place].contains(operand)
    }
}
