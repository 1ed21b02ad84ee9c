import LogModel
import LogScan

/// Some rows of a block with their projections. It writes each distinct line once, and beside the lines the labels that are taken by row.
struct ProjectedRows {
    let block: ColumnBlock
    /// By template; nil: its lines are written as they are.
    let projected: [ProjectedTemplate?]
    let wanted: RowBits
    /// Raw bytes of the block's lines.
    let lineBytes: Int
    /// Further rows, which have no label that is read. They share an empty line.
    var blank: [UInt32] = []
    /// Rows that share the line of the first of them, which is the only one that is wanted.
    var alike: [UInt32] = []

    /// Less than this share of a block's rows are not compared even if they differ in slots that the predicate has decided, or the others
    /// are blank. Each of their lines would otherwise be evaluated, which costs far more than writing it.
    private static let decidedShare = 48

    func write(
        _ labels: LabelColumns = LabelColumns(), _ scope: NameScope = NameScope(), _ decided: DecidedConjuncts = DecidedConjuncts(),
        into batch: inout LogBatch
    ) throws(FormatError) {
        var written = wanted
        var shown = projected
        batch.forgetLineCodes()
        let isProjected = projected.contains { $0 != nil }
        let share = !blank.isEmpty || hasDecidedSlots(decided) ? Self.decidedShare : ColumnSearch.comparedShare
        if isProjected && wanted.population > block.count / share {
            let measured = try MeasuredValues(self, labels, scope)
            let keys = try KeyValues(self, labels, scope)
            var separate = measured.unmeasured
            separate.formUnion(keys.undecoded)
            let repeated = try RepeatedLines(block, projected, in: wanted, separate: separate) { template, slot in
                slot.isDistinguishing || !decided.cover(slot, of: template)
                    || measured.lacks(slot, of: template, in: self)
                    || slot.key != nil && !keys.slots[template].contains(slot.number)
            }
            batch.lineValues = measured.byRow
            if separate.isEmpty { shown = measured.withStandIns(self) }
            if let repeated {
                batch.lineCodes = repeated.codes
                batch.lineRows = repeated.rows
                batch.sharedLineCount = repeated.sharedCount
                batch.keyColumns = keys.columns
                written = repeated.written(of: block.count)
            }
        }
        // Projected lines that differ in this block may still repeat in others.
        if batch.lineCodes.isEmpty && (isProjected || !blank.isEmpty || !alike.isEmpty) {
            batch.lineCodes += repeatElement(0, count: block.count)
            batch.lineRows = wanted.rows
            for (code, row) in batch.lineRows.enumerated() { batch.lineCodes[Int(row)] = UInt32(code) }
        }
        if let first = blank.first {
            let code = UInt32(batch.lineRows.count)
            batch.lineRows.append(first)
            batch.lineCodes.withUnsafeMutableBufferPointer { codes in for row in blank { codes[Int(row)] = code } }
        }
        if let first = alike.first {
            batch.lineCodes.withUnsafeMutableBufferPointer { codes in for row in alike { codes[Int(row)] = codes[Int(first)] } }
        }
        try block.render(
            written.population == block.count ? nil : written, bytesMax: lineBytes, projected: shown, into: &batch.lines,
            ends: &batch.lineEnds)
    }

    private func hasDecidedSlots(_ decided: DecidedConjuncts) -> Bool {
        projected.enumerated().contains { place, template in
            template?.slots.contains { !$0.isDistinguishing && !$0.conjuncts.isEmpty && decided.cover($0, of: place) } == true
        }
    }

    /// The wanted rows of some templates, which are given by their places.
    func rows(ofTemplates isIn: [Bool]) -> RowBits {
        var rows = block.rows(ofTemplates: isIn)
        rows.formIntersection(wanted)
        return rows
    }

    func column(of slot: ProjectedTemplate.Slot, in place: Int) -> Int { block.index.templates[place].columns[slot.number] }
}
