import LogModel
import LogScan

/// Evaluates label predicates on the slots of a block's templates.
struct ValueSearch {
    /// Templates whose values stand in one column, and in the same text: the verdict of a value is true of all of them.
    private struct Group {
        var use: TemplateUse
        /// Nil: they have no such value.
        var column: Int?
        /// By template of the block.
        var isMember: [Bool]
    }

    let block: ColumnBlock
    let exceptions: TemplateExceptions
    let cues: CueSearch

    /// Rules rows out by their templates' cues, then tests slots, and searches the rest for cues.
    ///
    /// - Parameter batch: lends its buffers for the lines.
    func matches(_ label: any LabelPredicate, among all: RowBits, _ batch: inout LogBatch) throws(FormatError) -> Matches<RowBits> {
        var lacking = cues.rows(ofTemplatesLacking: label.cues, label.shapes, among: all)
        let rows = all.without(lacking)
        var found = Matches(exactly: RowBits(none: rows.count))
        var unexamined = rows
        for group in try groups(label, among: block.templates(with: rows)) {
            var members = block.rows(ofTemplates: group.isMember)
            members.formIntersection(rows)
            unexamined.subtract(members)
            let ofGroup = try matches(label, in: group, among: members)
            found.possible.formUnion(ofGroup.possible)
            found.certain.formUnion(ofGroup.certain)
        }
        lacking.formUnion(try cues.rows(lacking: label.cues, among: unexamined, &batch))
        let ofLacking = Matches(lacking, label.verdict(ofLabel: nil))
        found.possible.formUnion(unexamined.without(lacking))
        found.possible.formUnion(ofLacking.possible)
        found.certain.formUnion(ofLacking.certain)
        return found
    }

    private func matches(_ label: any LabelPredicate, in group: Group, among rows: RowBits) throws(FormatError) -> Matches<RowBits> {
        guard let number = group.column else { return Matches(rows, label.verdict(withoutSlot: group.use)) }
        if let known = block.index.columns[number].knownVerdict(group.use) { return Matches(rows, known) }
        let users = block.users(of: number)
        var wanted = rows
        if let candidates = try hexCandidates(label, group.use, in: number) { wanted.formIntersection(users.picked(candidates)) }
        if wanted.isEmpty { return Matches(exactly: wanted) }
        // Few rows need few values.
        let isSparse = wanted.population < block.index.columns[number].count / 8
        let column = isSparse ? try block.column(number, only: users.places(of: wanted)) : try block.column(number)
        let held = isSparse ? wanted : users
        let verdicts = try verdicts(label, group.use, column, held: held, wanted: wanted)
        let possible = wanted.without(held.picked(verdicts.failing))
        return Matches(possible: possible, certain: verdicts.open.isEmpty ? possible : possible.without(held.picked(verdicts.open)))
    }

    /// Returns the values of a hexadecimal column that may pass; nil if their prefixes tell nothing.
    private func hexCandidates(_ filter: any LabelPredicate, _ use: TemplateUse, in number: Int) throws(FormatError) -> RowBits? {
        guard let prefixes = filter.hexPrefixes, use.before.isEmpty, use.behind.isEmpty else { return nil }
        let column = block.index.columns[number]
        guard let form = column.form as? HexForm else { return nil }
        return try form.values(beginningWith: prefixes, block.frames, count: column.count)
    }

    /// Templates of which nothing can be said are in none, and one with an array is in a group for each element.
    private func groups(_ filter: any LabelPredicate, among isWanted: [Bool]) throws(FormatError) -> [Group] {
        var groups: [Group] = []
        for (place, template) in block.index.templates.enumerated() where isWanted[place] {
            guard let use = filter.use(of: block.templates[template.number].text), try block.holds(use.rules, template),
                try !exceptions.apply(use.unless, to: place)
            else { continue }
            for use in use.elements.isEmpty ? [use] : use.elements {
                let column = use.slot.map { template.columns[$0] }
                let known = groups.indices.first { at in
                    groups[at].column == column && groups[at].use.before == use.before && groups[at].use.behind == use.behind
                        && groups[at].use.ofPlainValues == use.ofPlainValues
                }
                if known == nil { groups.append(Group(use: use, column: column, isMember: Array(repeating: false, count: isWanted.count))) }
                groups[known ?? groups.count - 1].isMember[place] = true
            }
        }
        return groups
    }

    /// - Parameter held: the rows whose values the column has.
    private func verdicts(_ filter: any LabelPredicate, _ use: TemplateUse, _ column: OpenColumn, held: RowBits, wanted: RowBits)
        throws(FormatError) -> ValueVerdicts
    {
        if let test = use.numberTest, let numbers = ColumnNumbers(column, block.frames.memory) {
            return numbers.verdicts(test)
        }
        var text: [UInt8] = []
        func verdict(_ value: Stored<UInt8>) -> ValueVerdict {
            if use.before.isEmpty && use.behind.isEmpty { return filter.verdict(ofField: value.raw) }
            text.removeAll(keepingCapacity: true)
            text += use.before
            text += value.buffer
            text += use.behind
            return text.withUnsafeBytes { filter.verdict(ofField: $0) }
        }
        if let cursor = column.plain, cursor.kind == .constant || cursor.kind == .dictionary, cursor.texts.count <= column.count {
            let codes = cursor.kind == .dictionary ? cursor.codes : block.frames.memory.copy([UInt32](repeating: 0, count: column.count))
            return ValueVerdicts(codes, (0..<cursor.texts.count).map { verdict(cursor.texts[$0]) })
        }
        let rows = held.rows
        let texts = try column.written { block.times[Int(rows[$0])] }
        var verdicts = ValueVerdicts(count: column.count)
        for value in held.places(of: wanted) { verdicts.note(verdict(texts[value]), of: value) }
        return verdicts
    }
}
