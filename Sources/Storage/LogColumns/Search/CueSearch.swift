import LogModel
import LogScan

/// Finds the rows of a block whose lines cannot have a field, without parsing them.
final class CueSearch {
    /// Searching a block takes about as long as parsing so many lines.
    static let rowsMin = 32

    private let search: ColumnSearch
    private let block: ColumnBlock
    private let proof: CueProof
    private var memo = CueMemo()
    private(set) var bytesRendered = 0

    init(_ search: ColumnSearch) {
        self.search = search
        block = search.block
        let index = BlockProof(index: block.index, filters: search.filters, map: search.map)
        proof = CueProof(index, templates: block.templates)
    }

    /// Returns those of the rows whose templates rule the cues out. It reads no column.
    func rows(
        ofTemplatesLacking cues: FieldCues?, _ shapes: (any ShapeReader)?, among rows: RowBits
    ) -> RowBits {
        if cues == nil && shapes == nil { return RowBits(none: block.count) }
        return self.rows(
            of: proof.templates(lacking: cues, shapes, among: allTemplates), among: rows)
    }

    /// - Parameter batch: lends its buffers for the lines.
    func rows(
        lacking cues: FieldCues?, among rows: RowBits, _ batch: inout LogBatch
    ) throws(FormatError) -> RowBits {
        guard let cues, rows.population >= Self.rowsMin else { return RowBits(none: block.count) }
        var rendered = RowBits(none: block.count)
        let spelled = FieldCues.any([cues, .leaf(.escape)])
        let found = try spelled.evaluate(among: rows) { (cue, rows) throws(FormatError) in
            let found = try memo.units(with: cue, among: rows) { (rows) throws(FormatError) in
                try self.rows(with: cue, among: rows, &batch, &rendered)
            }
            return Matches(exactly: found)
        }
        return rows.without(found.possible)
    }

    private var allTemplates: RowBits { RowBits(all: block.index.templates.count) }

    private func rows(of templates: RowBits, among rows: RowBits) -> RowBits {
        var found = block.rows(ofTemplates: (0..<templates.count).map { templates[$0] })
        found.formIntersection(rows)
        return found
    }

    /// - Parameter rendered: the rows whose lines the batch has.
    private func rows(
        with cue: FieldCue, among rows: RowBits, _ batch: inout LogBatch, _ rendered: inout RowBits
    ) throws(FormatError) -> RowBits {
        switch cue {
        case .key(let needle), .value(let needle):
            let stored = rows.without(rendered)
            let inLines = stored == rows ? [] : LineSearch.rows(batch, holding: needle)
            var found = RowBits(inLines, count: block.count)
            if stored.isEmpty { return found }
            let templates = block.templates(with: stored)
            found.formUnion(try search.evaluate(needle: needle, in: templates).possible)
            return found
        case .format(let format):
            var open = self.rows(of: proof.templates(with: cue, among: allTemplates), among: rows)
            var found = try wholeLines(with: format, takenFrom: &open)
            if open.isEmpty { return found }
            try block.render(
                open, bytesMax: search.lineBytes, into: &batch.lines, ends: &batch.lineEnds)
            rendered = open
            let ends = batch.lineEnds
            bytesRendered += Int(ends.last ?? 0)
            let matching = batch.lines.withUnsafeBytes { lines in
                open.filter { row in
                    let line = lines[(row == 0 ? 0 : Int(ends[row - 1]))..<Int(ends[row])]
                    return format.mayMatch(line: UnsafeRawBufferPointer(rebasing: line))
                }
            }
            found.formUnion(matching)
            return found
        }
    }

    /// Tests the lines without a template where they are stored, and repeated ones only once.
    private func wholeLines(
        with format: any PositionalFormat, takenFrom rows: inout RowBits
    ) throws(FormatError) -> RowBits {
        let none = RowBits(none: block.count)
        let whole = block.index.templates.last { block.templates[$0.number].isWhole }
        guard let column = whole?.columns.first else { return none }
        let form = block.index.columns[column].form
        guard form is StringsForm || form is DictionaryForm else { return none }
        let users = block.users(of: column)
        guard users.without(rows).population <= users.population / 2 else { return none }
        let verdicts = try block.column(column).map(times: { _ in 0 }, format.mayMatch(line:))
        var values = RowBits(none: verdicts.count)
        values.insert { verdicts[$0] }
        rows.subtract(users)
        return users.picked(values)
    }
}
