import LogModel
import LogScan

extension ColumnBlock {
    /// Whether all slots of a template are as they must be.
    func holds(_ rules: [SlotRule], _ template: BlockIndex.Template) throws(FormatError) -> Bool {
        for (slot, rule) in rules.enumerated() {
            let stamp = index.columns[template.columns[slot]].stamp
            let (classes, mayBeEmpty) = (stamp.classes, stamp.shortest == 0)
            switch rule {
            case .anything: continue
            case .plain(let orEmpty):
                let others: ByteClasses = [.quote, .backslash, .control, .punctuation, .space]
                if !classes.isDisjoint(with: others) || mayBeEmpty && !orEmpty { return false }
            case .word: if !classes.isDisjoint(with: [.quote, .control, .space]) { return false }
            case .unescaped(let orEmpty):
                if !classes.isDisjoint(with: [.backslash, .control]) || mayBeEmpty && !orEmpty { return false }
            case .closed:
                if classes.contains(.backslash), try column(template.columns[slot]).mayEnd(in: UInt8(ascii: "\\")) { return false }
            case .scalar(let orNull):
                if classes.isSubset(of: [.digit, .dash, .dot]) { continue }
                // A word: every one of them is looked at, as long as they are few.
                let form = index.columns[template.columns[slot]].form
                guard form is ConstantForm || form is DictionaryForm,
                    try self.column(template.columns[slot]).areScalars(orNull: orNull)
                else { return false }
            }
        }
        return true
    }

    /// Of each template how its wanted lines are written instead; nil: as they are.
    ///
    /// - Parameter settled: how many value filters all values of a slot pass.
    func projected(
        by projection: any LineProjection, in wanted: RowBits, settled: [ValueSearch.Place: Int], _ exceptions: TemplateExceptions
    )
        throws(FormatError) -> [ProjectedTemplate?]
    {
        var all = [ProjectedTemplate?](repeating: nil, count: index.templates.count)
        var isWanted = [Bool](repeating: wanted.population > count / 8, count: all.count)
        if isWanted.contains(false) { for row in wanted.rows { isWanted[Int(codes[Int(row)])] = true } }
        for (place, template) in index.templates.enumerated() where isWanted[place] && rowsOfTemplate[place] > 0 {
            let found = projection.projected(templates[template.number].text) {
                template.columns.prefix(templates[template.number].slots).map { index.columns[$0].stamp.slotBytes }
            }
            guard let found, try holds(found.rules, template), try !exceptions.apply(found.unless, to: place) else { continue }
            let isSettled = found.slots.allSatisfy {
                $0.standIn == nil || settled[ValueSearch.Place(template: place, slot: $0.number), default: 0] >= $0.filters
            }
            if isSettled { all[place] = found.withStandIns.first { isNoLonger($0, than: template) } }
            if all[place] == nil && isNoLonger(found, than: template) { all[place] = found }
        }
        return all
    }

    /// Lines that became longer would not fit where the others do.
    private func isNoLonger(_ projected: ProjectedTemplate, than template: BlockIndex.Template) -> Bool {
        let known = templates[template.number]
        var room = known.bytes.count - known.slots
        for column in template.columns.prefix(known.slots) { room += min(1, index.columns[column].stamp.shortest) }
        for slot in projected.slots { room -= min(1, index.columns[template.columns[slot.number]].stamp.shortest) }
        return projected.text.count - projected.slots.count <= room
    }
}

/// Finds the templates of a block of which some line holds what makes it an exception to them.
final class TemplateExceptions {
    private let block: ColumnBlock
    private let rows: (LineFactors) throws(FormatError) -> RowBits
    private var known: [LineFactors: Set<Int>] = [:]

    /// - Parameter rows: returns those that may hold the factors.
    init(_ block: ColumnBlock, rows: @escaping (LineFactors) throws(FormatError) -> RowBits) { (self.block, self.rows) = (block, rows) }

    func apply(_ factors: LineFactors?, to place: Int) throws(FormatError) -> Bool {
        guard let factors else { return false }
        if known[factors] == nil { known[factors] = Set(try rows(factors).rows.map { Int(block.codes[Int($0)]) }) }
        return known[factors]?.contains(place) == true
    }
}
