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

    /// NaN: the line says it.
    private(set) var byRow: [Double] = []
    /// By template, the slots of the operands if its rows are measured.
    private(set) var slots: [[Int]]
    /// The rows of those templates that have no sample here.
    private(set) var unmeasured: RowBits
    /// By template, whether the stages accept a digit in place of its operand.
    private var acceptsStandIn: [Bool]

    init(_ rows: ProjectedRows, _ labels: LabelColumns, _ scope: NameScope) throws(FormatError) {
        slots = Array(repeating: [], count: rows.projected.count)
        acceptsStandIn = Array(repeating: false, count: slots.count)
        unmeasured = RowBits(none: rows.block.count)
        guard let measure = labels.measure, labels.operands.allSatisfy({ scope.binding(of: $0) == .line }) else { return }
        // Templates mostly share their columns.
        var groups: [(operands: [Operand], isMember: [Bool])] = []
        for case (let place, let template?) in rows.projected.enumerated() {
            let found = labels.operands.indices.compactMap { position in template.slots.first { $0.operand == position } }
            guard found.count == labels.operands.count else { continue }
            slots[place] = found.map { $0.number }
            let operands = found.map { Operand(column: rows.column(of: $0, in: place), before: $0.before, behind: $0.behind) }
            let group = groups.firstIndex { $0.operands == operands } ?? groups.count
            if group == groups.count { groups.append((operands, Array(repeating: false, count: slots.count))) }
            groups[group].isMember[place] = true
        }
        for (operands, isMember) in groups {
            let members = rows.rows(ofTemplates: isMember)
            var values = try Self.fromNumbers(operands, of: members, in: rows.block, measure)
            let hasStandIn = !measure.isTemplate && (values != nil || operands[0].before.isEmpty && operands[0].behind.isEmpty)
            if values == nil && operands.count == 1 { values = try Self.fromTexts(operands[0], of: members, in: rows.block, measure) }
            for place in isMember.indices where isMember[place] {
                acceptsStandIn[place] = hasStandIn
                if values == nil { slots[place] = [] }
            }
            if let values { scatter(values, to: members) }
        }
    }

    private mutating func scatter(_ values: [Double], to members: RowBits) {
        if byRow.isEmpty { byRow = Array(repeating: .nan, count: members.count) }
        let rows = members.rows
        precondition(values.count == rows.count)
        byRow.withUnsafeMutableBufferPointer { buffer in
            let byRow = buffer
            for (row, value) in zip(rows, values) { byRow[Int(row)] = value }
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
            guard let template, acceptsStandIn[place], let number = slots[place].first,
                template.slots.count(where: { $0.number == number }) == 1,
                let index = template.slots.firstIndex(where: { $0.number == number })
            else { return template }
            let slot = template.slots[index]
            let stamp = rows.block.index.columns[rows.column(of: slot, in: place)].stamp
            guard slot.conjuncts.isEmpty, !slot.isDistinguishing, stamp.classes.contains(.digit), stamp.shortest > 0 else {
                return template
            }
            return template.replacing(slotAt: index, with: UInt8(ascii: "0"))
        }
    }
}
