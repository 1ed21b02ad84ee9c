import LogScan

/// The conjuncts of a predicate that all remaining rows of a template pass by their lines alone, without getting an error.
///
/// Any of those lines can stand for the others, so the slots that only such conjuncts read need not tell lines apart.
struct DecidedConjuncts {
    /// By the position of the conjunct and by template.
    private var hasOpenRows: [Int: [Bool]] = [:]

    init() {}

    /// - Parameter undecided: by the position of each conjunct that was evaluated, the rows that one of its tests has left open.
    init(_ undecided: [Int: RowBits], among rows: RowBits, in block: ColumnBlock) {
        for (conjunct, var open) in undecided {
            open.formIntersection(rows)
            hasOpenRows[conjunct] = block.templates(with: open)
        }
    }

    func cover(_ slot: ProjectedTemplate.Slot, of template: Int) -> Bool {
        slot.conjuncts.allSatisfy { hasOpenRows[$0]?[template] == false }
    }
}
