import LogModel
import LogScan

/// The structured metadata of a block in columns, name by name: what nobody asks for is not read.
public struct MetadataColumns {
    /// Where values of one name stand.
    private struct Use {
        var column: Int
        /// By place of a template whether its slot with this column has the name.
        var isNamed: [Bool]
    }

    /// With all names.
    private let whole: ColumnBlock
    /// With at least the names that are asked for one by one.
    private let block: ColumnBlock
    /// Of all texts, as the block's directory says.
    private let textBytes: Int

    /// - Parameter names: those that will be filtered, looked for or filled in.
    public init(_ block: ColumnBlock, names: Set<String>, textBytes: Int) throws(FormatError) {
        (whole, self.textBytes) = (block, textBytes)
        func uses(of paths: KeyPaths) -> [KeyUse] {
            (0..<paths.count).map { field in
                paths.encoded.withBytes(field) { names.contains(String(decoding: $0.dropLast(), as: UTF8.self)) ? .read : .unread }
            }
        }
        self.block = names.isEmpty ? block : try block.narrowed(to: uses)
    }

    public var columns: ColumnBlock { whole }

    // MARK: - Predicates

    /// Returns the rows that may pass.
    func rows(passing label: any LabelPredicate) throws(FormatError) -> RowBits {
        let name = Array(label.origin.name.utf8)
        let only = label.onlyValue
        let passesWithout = label.mayPassWithoutMetadata
        var passing = RowBits(none: block.count)
        var isSettled = block.index.templates.map { block.templates[$0.number].isWhole }
        for use in uses(of: name) {
            for (place, isNamed) in use.isNamed.enumerated() where isNamed { isSettled[place] = true }
            let ofColumn = block.rows(of: use.column)
            let stored = block.index.columns[use.column]
            if let value = only, let ids = stored.form as? DictionaryForm,
                let found = try ids.rows(of: value, block.frames, count: stored.count)
            {
                for at in found {
                    let row = Int(ofColumn[at])
                    if use.isNamed[Int(block.codes[row])] { passing.insert(row) }
                }
                continue
            }
            let column = try block.column(use.column)
            let passes = try column.verdicts(only: only, times: { block.times[Int(ofColumn[$0])] }, label.mayPass)
            for (at, row) in ofColumn.enumerated() where passes[at] && use.isNamed[Int(block.codes[Int(row)])] { passing.insert(Int(row)) }
        }
        // What is left has no such name.
        if passesWithout {
            for (row, code) in block.codes.enumerated() where !isSettled[Int(code)] { passing.insert(row) }
        }
        try forEachWhole(name) { row, value in
            if value.map({ $0.withUnsafeBytes(label.mayPass) }) ?? passesWithout { passing.insert(row) }
        }
        return passing
    }

    /// Returns why no row with the label in its metadata can pass; nil: some may.
    static func ruledOut(_ block: BlockIndex, by label: any LabelPredicate, _ index: ColumnIndex, filters: any SkipFilters) -> BlockSkips
        .Reason?
    {
        let name = Array(label.origin.name.utf8)
        let value = label.onlyValue
        let look = value.map { PieceProof(index.map(LineNeedle($0)), block, filters: filters) }
        for template in block.templates {
            let known = index.templates[template.number]
            if known.isWhole {
                guard let look, !look.mayHold(block.columns[template.columns[0]]) else { return nil }
            }
            guard let slot = known.metadataSlot(name) else { continue }
            guard let value, let look, !look.mayHold(block.columns[template.columns[slot]], value[...], isWhole: true) else { return nil }
        }
        return look?.usedFilter == true ? .filter : .template
    }

    /// Whether a row has the name.
    public func has(_ name: String) throws(FormatError) -> Bool {
        let name = Array(name.utf8)
        if !uses(of: name).isEmpty { return true }
        var isFound = false
        try forEachWhole(name) { _, value in if value != nil { isFound = true } }
        return isFound
    }

    // MARK: - Sets

    /// Encoded, of all rows.
    public func allSets(tagHashes: inout [UInt64]) throws(FormatError) -> (sets: [[UInt8]], codes: [UInt32]) {
        var (texts, ends): ([UInt8], [UInt32]) = ([], [])
        try whole.render(nil, bytesMax: textBytes, into: &texts, ends: &ends)
        return try MetadataText.sets(texts, ends: ends, tagHashes: &tagHashes)
    }

    /// The same row after row, for entries that have none yet.
    public func append(to entries: inout EntryColumns) throws(FormatError) {
        var (texts, ends): ([UInt8], [UInt32]) = ([], [])
        try whole.render(nil, bytesMax: textBytes, into: &texts, ends: &ends)
        for (start, end) in zip([0] + ends, ends) {
            try MetadataText.appendSet(texts[Int(start)..<Int(end)], to: &entries.metadata)
            entries.metadataEnds.append(UInt32(entries.metadata.count))
        }
    }

    /// Brings the sets of the rows that count.
    ///
    /// - Parameters:
    ///   - names: those that are looked at; nil: all.
    ///   - settled: filters that those rows have passed, and that are all that reads their names.
    public func fill(_ batch: inout LogBatch, names: Set<String>?, settled: [any LabelPredicate] = []) throws(FormatError) {
        guard let names else { return try fillFromTexts(&batch) }
        var sets = MetadataSets()
        for name in names.sorted(by: Labels.bytesLess) where !EntryTag.hiddenNames.contains(name) {
            let filters = settled.filter { $0.origin.name == name }
            let (codes, texts) = try filters.isEmpty ? values(of: Array(name.utf8)) : standIns(of: Array(name.utf8), passing: filters)
            if texts.count > 1 { sets.add(name, codes, texts) }
        }
        (batch.metadataSets, batch.metadataCodes) = (sets.sets, sets.codes)
    }

    private func fillFromTexts(_ batch: inout LogBatch) throws(FormatError) {
        var (texts, ends): ([UInt8], [UInt32]) = ([], [])
        try whole.render(batch.selection.map { RowBits($0, count: block.count) }, bytesMax: textBytes, into: &texts, ends: &ends)
        let (sets, codes) = try MetadataText.sets(texts, ends: ends, tagHashes: &batch.tagHashes)
        batch.metadataSets = try sets.map { (set) throws(FormatError) in
            try set.withBytes { (bytes) throws(FormatError) in try MetadataCodec.decode(bytes) }
        }
        batch.metadataCodes = codes
    }

    /// Of each row the number of its value, 0: it has none; and the values, behind an empty one for those rows.
    private func values(of name: [UInt8]) throws(FormatError) -> (codes: [UInt32], texts: [[UInt8]]) {
        var codes = [UInt32](repeating: 0, count: block.count)
        var (texts, numbers) = ([[UInt8]()], NumberedTexts())
        func number(of text: [UInt8]) -> UInt32 {
            let (number, isNew) = text.withUnsafeBytes { numbers.number(of: $0) }
            if isNew { texts.append(text) }
            return UInt32(number + 1)
        }
        for use in uses(of: name) {
            let ofColumn = block.rows(of: use.column)
            let distinct = try block.column(use.column).distinctValues(times: { block.times[Int(ofColumn[$0])] })
            let map = distinct.texts.map { number(of: $0) }
            for (at, row) in ofColumn.enumerated() where use.isNamed[Int(block.codes[Int(row)])] {
                codes[Int(row)] = map[Int(distinct.codes[at])]
            }
        }
        try forEachWhole(name) { row, value in if let value { codes[row] = number(of: Array(value)) } }
        return (codes, texts)
    }

    /// As ``values(of:)``, but the first value that passes stands for all that are not empty.
    private func standIns(of name: [UInt8], passing filters: [any LabelPredicate]) throws(FormatError) -> (
        codes: [UInt32], texts: [[UInt8]]
    ) {
        var codes = [UInt32](repeating: 0, count: block.count)
        var standIn: [UInt8] = []
        func code(of value: UnsafeRawBufferPointer) -> UInt32 {
            if standIn.isEmpty && !value.isEmpty && filters.allSatisfy({ $0.mayPass(value) }) { standIn = Array(value) }
            return value.isEmpty ? 1 : 2
        }
        for use in uses(of: name) {
            let ofColumn = block.rows(of: use.column)
            let ofValue = try block.column(use.column).map(times: { block.times[Int(ofColumn[$0])] }, code)
            for (at, row) in ofColumn.enumerated() where use.isNamed[Int(block.codes[Int(row)])] { codes[Int(row)] = ofValue[at] }
        }
        try forEachWhole(name) { row, value in if let value { codes[row] = value.withUnsafeBytes(code) } }
        return (codes, codes.contains { $0 != 0 } ? [[], [], standIn] : [[]])
    }

    // MARK: - Templates

    private func uses(of name: [UInt8]) -> [Use] {
        var uses: [Use] = []
        for (place, template) in block.index.templates.enumerated() where block.rowsOfTemplate[place] > 0 {
            guard let slot = block.templates[template.number].metadataSlot(name) else { continue }
            let column = template.columns[slot]
            let at = uses.firstIndex { $0.column == column } ?? uses.count
            if at == uses.count { uses.append(Use(column: column, isNamed: Array(repeating: false, count: block.index.templates.count))) }
            uses[at].isNamed[place] = true
        }
        return uses
    }

    /// Rows of rare templates have their text in one piece.
    private func forEachWhole(_ name: [UInt8], _ body: (_ row: Int, _ value: ArraySlice<UInt8>?) -> Void) throws(FormatError) {
        let isWhole = zip(block.index.templates, block.rowsOfTemplate).map { block.templates[$0.number].isWhole && $1 > 0 }
        guard isWhole.contains(true) else { return }
        let rows = block.rows(ofTemplates: isWhole)
        var (texts, ends): ([UInt8], [UInt32]) = ([], [])
        try block.render(rows, bytesMax: textBytes, into: &texts, ends: &ends)
        for row in rows.rows.lazy.map({ Int($0) }) {
            body(row, MetadataText.value(of: name, in: texts[(row == 0 ? 0 : Int(ends[row - 1]))..<Int(ends[row])]))
        }
    }
}

extension LabelPredicate {
    fileprivate func mayPass(_ value: UnsafeRawBufferPointer) -> Bool { verdict(ofLabel: value) != .fails }

    /// Nil unless exactly one value passes.
    fileprivate var onlyValue: [UInt8]? { values.count == 1 && values[0].withUnsafeBytes(mayPass) ? values[0] : nil }
}
