import LogModel
import LogScan

extension ColumnBlock {
    /// Whether all slots of a template are as they must be.
    func holds(_ rules: [SlotRule], _ template: BlockIndex.Template) throws(FormatError) -> Bool {
        for (slot, rule) in rules.enumerated() {
            if case .anything = rule { continue }
            if try !holds(rule, column: template.columns[slot]) { return false }
        }
        return true
    }

    private func holds(_ rule: SlotRule, column number: Int) throws(FormatError) -> Bool {
        if index.columns[number].stamp.proves(rule) { return true }
        switch rule {
        case .anything, .plain, .word, .unescaped, .classes, .numbers: return false
        case .notEnding(let byte): return try !column(number).mayEnd(in: byte)
        case .scalar(let orNull):
            guard index.columns[number].stamp.classes.isDisjoint(with: [.quote, .colon, .space]) else { return false }
            let scalars = try column(number).scalars()
            return scalars == .all || scalars == .withNull && orNull
        case .each(let rule):
            let column = try column(number)
            if let known = column.knownRule, known.rule === rule { return known.holds }
            let values = try texts(of: number).texts
            let holds = (0..<values.count).allSatisfy { rule.holds(values[$0].raw) }
            column.knownRule = (rule, holds)
            return holds
        case .both(let first, let second):
            guard try holds(first, column: number) else { return false }
            return try holds(second, column: number)
        }
    }

    /// Returns the block to render from, and for each of its templates how the wanted lines are written instead; nil: as they are.
    ///
    /// - Parameter rowsMin: a template with fewer rows is not worth the analysis.
    func project(
        by projection: any LineProjection, in wanted: RowBits, decided: DecidedConjuncts, _ exceptions: TemplateExceptions,
        rowsMin: Int = 1
    ) throws(FormatError) -> (block: ColumnBlock, projected: [ProjectedTemplate?]) {
        var projected = try projected(by: projection, in: wanted, decided: decided, exceptions, rowsMin: rowsMin)
        var coarse = Set<Int>()
        for (template, found) in zip(index.templates, projected) {
            for slot in found?.coarseSlots ?? [] { coarse.insert(template.columns[slot]) }
        }
        if !coarse.isEmpty, !isSparse(wanted.population), let split = try splitting(coarse) {
            var finer = try split.projected(by: projection, in: wanted, decided: decided, exceptions, rowsMin: rowsMin)
            if zip(projected, finer).allSatisfy({ $0 == nil || $1 != nil }) {
                let block = try split.excerpted(&finer, in: wanted)
                // A literal that lies across parts fails the expectation of each, although the whole value meets it.
                var rejected = block.rows(ofTemplates: finer.indices.map { $0 >= projected.count })
                rejected.formIntersection(wanted)
                if rejected.population <= wanted.population / 2 { return (block, finer) }
            }
        }
        let block = try excerpted(&projected, in: wanted)
        return (block, projected)
    }

    private func projected(
        by projection: any LineProjection, in wanted: RowBits, decided: DecidedConjuncts, _ exceptions: TemplateExceptions, rowsMin: Int
    ) throws(FormatError) -> [ProjectedTemplate?] {
        var all = [ProjectedTemplate?](repeating: nil, count: index.templates.count)
        let isWanted = templates(with: wanted)
        for (place, template) in index.templates.enumerated() where isWanted[place] && rowsOfTemplate[place] >= rowsMin {
            let found = projection.projected(templates[template.number].text) {
                template.columns.prefix(templates[template.number].slots).map { index.columns[$0].stamp.slotBytes }
            }
            guard let found, try holds(found.rules, template), try !exceptions.apply(found.unless, to: place) else { continue }
            let isSettled = found.slots.allSatisfy { $0.standIn == nil || decided.cover($0, of: place) }
            if isSettled { all[place] = found.withStandIns.first { isNoLonger($0, than: template) } }
            if all[place] == nil && isNoLonger(found, than: template) { all[place] = found }
        }
        return all
    }

    /// Lines that became longer would not fit where the others do.
    private func isNoLonger(_ projected: ProjectedTemplate, than template: BlockIndex.Template) -> Bool {
        let known = templates[template.number]
        var room = known.bytes.count - known.slots
        for column in template.columns.prefix(known.slots) { room &+= index.columns[column].stamp.shortest }
        for slot in projected.slots { room &-= index.columns[template.columns[slot.number]].stamp.shortest }
        return projected.text.count - projected.slots.count <= room
    }
}

/// Finds the templates of a block of which some line holds what makes it an exception to them.
final class TemplateExceptions {
    private let block: ColumnBlock
    private let rows: (LineFactors, RowBits) throws(FormatError) -> RowBits
    private var known: [(factors: LineFactors, isWhole: Bool, byTemplate: [Bool])] = []

    /// - Parameter rows: returns those of some rows that may hold the factors.
    init(_ block: ColumnBlock, rows: @escaping (LineFactors, RowBits) throws(FormatError) -> RowBits) {
        self.block = block
        self.rows = rows
    }

    func apply(_ factors: LineFactors?, to place: Int) throws(FormatError) -> Bool {
        guard let factors else { return false }
        // Whole lines are costly to search, and hardly ever asked about.
        let isWhole = isWhole(place)
        if let entry = known.firstIndex(where: { $0.isWhole == isWhole && $0.factors == factors }) { return known[entry].byTemplate[place] }
        let alike = block.rows(ofTemplates: block.index.templates.indices.map { self.isWhole($0) == isWhole })
        let byTemplate = block.templates(with: try rows(factors, alike))
        known.append((factors, isWhole, byTemplate))
        return byTemplate[place]
    }

    private func isWhole(_ place: Int) -> Bool { block.templates[block.index.templates[place].number].isWhole }
}
