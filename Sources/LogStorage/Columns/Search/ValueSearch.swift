import LogModel

/// Holds value filters against the columns of a block.
struct ValueSearch {
    struct Place: Hashable {
        /// In the block.
        var template: Int
        var slot: Int
    }

    /// Templates whose deciding values stand in one column, and in the same text: what is said of a value is true of all of them.
    private struct Group {
        var use: TemplateUse
        var column: Int
        var places: [Place]

        /// In the block.
        var templates: [Int] { places.map(\.template) }
    }

    let block: ColumnBlock
    private(set) var rowsFailed = 0
    /// By slot how many filters pass all values that are left.
    private(set) var settled: [Place: Int] = [:]

    init(_ block: ColumnBlock) { self.block = block }

    /// Takes the rows out whose values fail.
    mutating func apply(_ filter: any ValueFilter, to rows: inout RowBits) throws(FormatError) {
        for group in try groups(filter) {
            let templates = group.templates
            var isSettled = true
            if let verdicts = try verdictsOfNumbers(group, for: rows) {
                let isOnly = templates.reduce(0) { $0 + block.rowsOfTemplate[$1] } == block.count
                let isIn = block.index.templates.indices.map { templates.contains($0) }
                rowsFailed += block.codes.withUnsafeBufferPointer { codes in
                    rows.keep { row in
                        if !isOnly && !isIn[Int(codes[row])] { return true }
                        let verdict = verdicts(row)
                        if verdict == .open { isSettled = false }
                        return verdict != .fails
                    }
                }
            } else {
                let wanted = block.values(of: group.column, templates: templates, in: rows)
                if wanted.rows.isEmpty { continue }
                for (row, verdict) in zip(wanted.rows, try verdicts(filter, group, wanted)) {
                    switch verdict {
                    case .passes: break
                    case .open: isSettled = false
                    case .fails:
                        rows.remove(Int(row))
                        rowsFailed += 1
                    }
                }
            }
            if isSettled { for place in group.places { settled[place, default: 0] += 1 } }
        }
    }

    /// Templates of which nothing can be said are in none.
    private func groups(_ filter: any ValueFilter) throws(FormatError) -> [Group] {
        var groups: [Group] = []
        for (place, template) in block.index.templates.enumerated() where block.rowsOfTemplate[place] > 0 {
            guard let use = filter.use(of: block.templates[template.number].text), try block.holds(use.rules, template) else { continue }
            let column = template.columns[use.slot]
            let known = groups.firstIndex { $0.column == column && $0.use.before == use.before && $0.use.behind == use.behind }
            let found = Place(template: place, slot: use.slot)
            if let known { groups[known].places.append(found) } else { groups.append(Group(use: use, column: column, places: [found])) }
        }
        return groups
    }

    /// By row, where every row has a number in the column; nil: it has to be done value by value.
    private func verdictsOfNumbers(_ group: Group, for rows: RowBits) throws(FormatError) -> ((Int) -> ValueVerdict)? {
        guard let test = group.use.ofNumber, block.index.columns[group.column].count == block.count, rows.population > block.count / 8,
            let numbers = ColumnNumbers(try block.column(group.column), block.frames.memory)
        else { return nil }
        return numbers.verdicts(test)
    }

    private func verdicts(
        _ filter: any ValueFilter, _ group: Group, _ wanted: (rows: [UInt32], values: [Int])
    ) throws(FormatError) -> [ValueVerdict] {
        let column = block.index.columns[group.column]
        // Few rows need few values.
        let isSparse = wanted.values.count < column.count / 8
        let open = isSparse ? try OpenColumn(column, block.frames, only: wanted.values) : try block.column(group.column)
        if let test = group.use.ofNumber, let numbers = ColumnNumbers(open, block.frames.memory) {
            let verdict = numbers.verdicts(test)
            return isSparse ? wanted.values.indices.map(verdict) : wanted.values.map(verdict)
        }
        var text: [UInt8] = []
        let rows = isSparse ? wanted.rows : block.rows(of: group.column)
        let verdict = { (value: UnsafeRawBufferPointer) -> ValueVerdict in
            if group.use.before.isEmpty && group.use.behind.isEmpty { return filter.verdict(value) }
            text.removeAll(keepingCapacity: true)
            text += group.use.before
            text.append(contentsOf: value)
            text += group.use.behind
            return text.withUnsafeBytes { filter.verdict($0) }
        }
        let verdicts = try open.map(times: { block.times[Int(rows[$0])] }, verdict)
        return isSparse ? verdicts : wanted.values.map { verdicts[$0] }
    }
}
