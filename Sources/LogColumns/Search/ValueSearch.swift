import LogModel
import LogScan

/// Holds value filters against the columns of a block.
struct ValueSearch {
    struct Place {
        /// In the block.
        var template: Int
        var slot: Int
    }

    /// The slots of which all values that are left pass a filter.
    struct Settled {
        /// By filter and template.
        fileprivate var slots: [[Int?]] = []

        /// Returns how many filters have settled the slot.
        subscript(template: Int, slot: Int) -> Int { slots.count { template < $0.count && $0[template] == slot } }
    }

    /// Templates whose deciding values stand in one column, and in the same text: what is said of a value is true of all of them.
    private struct Group {
        var use: TemplateUse
        /// Nil: they have no such value.
        var column: Int?
        var places: [Place]
    }

    let block: ColumnBlock
    private let exceptions: TemplateExceptions
    private(set) var rowsFailed = 0
    private(set) var settled = Settled()

    init(_ block: ColumnBlock, _ exceptions: TemplateExceptions) { (self.block, self.exceptions) = (block, exceptions) }

    /// Takes the rows out whose values fail, and returns those in whose templates the filter has not found its value.
    mutating func apply(_ filter: any ValueFilter, to rows: inout RowBits) throws(FormatError) -> RowBits {
        var unexamined = rows
        var settledSlots = [Int?](repeating: nil, count: block.index.templates.count)
        for group in try groups(filter, among: block.templates(with: rows)) {
            var isIn = [Bool](repeating: false, count: block.index.templates.count)
            for place in group.places { isIn[place.template] = true }
            var wanted = block.rows(ofTemplates: isIn)
            wanted.formIntersection(rows)
            unexamined.subtract(wanted)
            if wanted.isEmpty { continue }
            let known = group.column.flatMap { block.index.columns[$0].knownVerdict(group.use) }
            if known == .passes {
                for place in group.places { settledSlots[place.template] = place.slot }
                continue
            }
            guard let number = group.column, known != .fails else {
                rows.subtract(wanted)
                rowsFailed += wanted.population
                continue
            }
            let users = block.users(of: number)
            if let candidates = try hexCandidates(filter, group.use, in: number) {
                var others = wanted
                others.subtract(users.picked(candidates))
                rows.subtract(others)
                wanted.subtract(others)
                rowsFailed += others.population
            }
            if wanted.isEmpty {
                for place in group.places { settledSlots[place.template] = place.slot }
                continue
            }
            // Few rows need few values.
            let isSparse = wanted.population < block.index.columns[number].count / 8
            let column = isSparse ? try block.column(number, only: users.places(of: wanted)) : try block.column(number)
            let held = isSparse ? wanted : users
            let verdicts = try verdicts(filter, group.use, column, held: held, wanted: wanted)
            var (failing, open) = (
                held.picked(verdicts.failing), verdicts.open.isEmpty ? RowBits(none: block.count) : held.picked(verdicts.open)
            )
            failing.formIntersection(wanted)
            open.formIntersection(wanted)
            rows.subtract(failing)
            rowsFailed += failing.population
            if open.isEmpty { for place in group.places { settledSlots[place.template] = place.slot } }
        }
        settled.slots.append(settledSlots)
        return unexamined
    }

    /// Returns the values of a hexadecimal column that may pass; nil if their prefixes tell nothing.
    private func hexCandidates(_ filter: any ValueFilter, _ use: TemplateUse, in number: Int) throws(FormatError) -> RowBits? {
        guard let prefixes = filter.hexPrefixes, use.before.isEmpty, use.behind.isEmpty else { return nil }
        let column = block.index.columns[number]
        guard let form = column.form as? HexForm else { return nil }
        return try form.values(beginningWith: prefixes, block.frames, count: column.count)
    }

    /// Templates of which nothing can be said are in none.
    private func groups(_ filter: any ValueFilter, among isWanted: [Bool]) throws(FormatError) -> [Group] {
        var groups: [Group] = []
        for (place, template) in block.index.templates.enumerated() where isWanted[place] {
            guard let use = filter.use(of: block.templates[template.number].text), try block.holds(use.rules, template),
                try !exceptions.apply(use.unless, to: place)
            else { continue }
            let column = use.slot.map { template.columns[$0] }
            let known = groups.indices.first { at in
                groups[at].column == column && groups[at].use.before == use.before && groups[at].use.behind == use.behind
                    && groups[at].use.ofPlainValues == use.ofPlainValues
            }
            let found = Place(template: place, slot: use.slot ?? -1)
            if let known { groups[known].places.append(found) } else { groups.append(Group(use: use, column: column, places: [found])) }
        }
        return groups
    }

    /// - Parameter held: the rows whose values the column has.
    private func verdicts(_ filter: any ValueFilter, _ use: TemplateUse, _ column: OpenColumn, held: RowBits, wanted: RowBits)
        throws(FormatError) -> ValueVerdicts
    {
        if let test = use.numberTest, let numbers = ColumnNumbers(column, block.frames.memory) {
            return numbers.verdicts(test)
        }
        var text: [UInt8] = []
        func verdict(_ value: Stored<UInt8>) -> ValueVerdict {
            if use.before.isEmpty && use.behind.isEmpty { return filter.verdict(value.raw) }
            text.removeAll(keepingCapacity: true)
            text += use.before
            text += value.buffer
            text += use.behind
            return text.withUnsafeBytes { filter.verdict($0) }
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
