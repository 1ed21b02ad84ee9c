import LogModel
import LogScan

/// The scan of a block's lines: the predicate prunes its rows, and the projection renders the rest.
extension ColumnSearch {
    /// Following a line filter through a template takes as long as testing so many lines.
    private static let testedRowsMin = 32
    private static let searchedLiteralsMax = 8

    /// Removes the rows that fail a conjunct that needs lines, and renders the lines that are asked for or still open.
    public mutating func apply(
        _ request: ScanRequest, _ hints: ScanHints, metadata: BlockMetadata = BlockMetadata(), to batch: inout LogBatch
    ) throws {
        let selected = RowBits(batch.selection, count: block.count)
        let ofLines = try RowPredicate(request.conditions).evaluate(among: selected) { test, rows in
            try matches(test, among: rows, nil, metadata, &batch)
        }
        var passing = ofLines.possible
        var open = ofLines.undecided
        // Where whole lines are needed anyway, the caller tests them.
        let testsLines = !hints.lineTesters.isEmpty && (hints.projection != nil || !hints.columns.contains(.lines))
        // Open lines must be rendered as they are stored.
        let projection = testsLines || open.isEmpty ? hints.projection : nil
        let conjuncts = request.predicate.conjuncts.enumerated().filter { _, conjunct in
            conjunct.lineCondition == nil && conjunct.leaves.contains(where: metadata.scope.needsLines)
        }
        let fields = conjuncts.flatMap(\.element.leaves).filter(metadata.scope.needsLines).compactMap(\.label)
        let hasWholeLines = zip(block.index.templates, block.templates(with: passing)).contains { $1 && block.templates[$0.number].isWhole }
        let narrow = hasWholeLines ? try narrowed(fields, projection) : block
        let values = ValueSearch(block: narrow, exceptions: exceptions(in: narrow), cues: CueSearch(self))
        var undecided: [Int: RowBits] = [:]
        var certain = hints.sharesPassingLines ? passing : RowBits(none: block.count)
        for (number, conjunct) in conjuncts where !passing.isEmpty {
            var openInLeaves = RowBits(none: block.count)
            let isDisjunction = conjunct.isDisjunction
            let found = try conjunct.evaluate(among: passing) { test, all in
                // The stages run on a row that an earlier alternative has left open, whatever this one says.
                let rows = isDisjunction ? all.without(openInLeaves) : all
                if rows.isEmpty { return Matches(atMost: rows) }
                let found = try matches(test, among: rows, values, metadata, &batch).restricted(to: rows)
                openInLeaves.formUnion(found.undecided)
                return found
            }
            if conjunct.leaves.contains(where: { !$0.names.isEmpty }) { rowsFailed += passing.population - found.possible.population }
            passing = found.possible
            certain.formIntersection(found.certain)
            undecided[number] = openInLeaves
        }
        open.formIntersection(passing)
        if testsLines {
            for tester in hints.lineTesters where !open.isEmpty {
                var tested = open
                if let (factors, passes) = tester.shortcut {
                    tested.subtract(try rows(holding: factors, of: open))
                    if !passes { passing.subtract(open.without(tested)) }
                }
                if !tested.isEmpty { passing.subtract(try rows(failing: tester, of: tested, in: &batch)) }
                open.formIntersection(passing)
            }
            open = RowBits(none: block.count)
        }
        if passing != selected { batch.selection = passing.rows }
        if !request.conditions.isEmpty { batch.openRows = open.isEmpty ? .none : open == passing ? .all : .listed(open.rows) }
        let wanted = hints.columns.contains(.lines) ? passing : open
        let needsOnlyLengths = hints.readsLineLengths && hints.projection == nil && open.isEmpty
        if wanted.isEmpty || needsOnlyLengths {
            if !wanted.isEmpty { batch.storedLineEnds = try lineEnds(of: wanted) }
            batch.lineEnds.removeAll(keepingCapacity: true)
            batch.lineEnds.append(contentsOf: repeatElement(0, count: block.count))
        } else if let projection {
            certain.formIntersection(wanted)
            let alike = certain.rows
            var written = wanted.without(certain)
            if let first = alike.first { written.insert(Int(first)) }
            let decided = DecidedConjuncts(undecided, among: written, in: narrow)
            // One line is written sooner than its template is analyzed.
            var rows =
                alike.count == wanted.population
                ? ProjectedRows(block: block, projected: [], wanted: written, lineBytes: lineBytes)
                : try project(written, by: projection, values, decided, &batch)
            rows.alike = alike
            try rows.write(hints.labelColumns, metadata.scope, decided, into: &batch)
            if hints.readsLineLengths && !batch.lineCodes.isEmpty { batch.storedLineEnds = try lineEnds(of: wanted) }
        } else {
            try block.render(
                wanted.population == block.count ? nil : wanted, bytesMax: lineBytes, into: &batch.lines, ends: &batch.lineEnds)
        }
        bytesRendered += Int(batch.lineEnds.last ?? 0) + values.cues.bytesRendered
    }

    /// - Parameter batch: lends its buffers for the lines.
    private func project(
        _ wanted: RowBits, by projection: any LineProjection, _ values: ValueSearch, _ decided: DecidedConjuncts, _ batch: inout LogBatch
    ) throws(FormatError) -> ProjectedRows {
        // Rows that have passed a test of fields mostly have one.
        let cues = rowsFailed > wanted.population ? nil : projection.cues
        var rows = wanted.without(values.cues.rows(ofTemplatesLacking: cues, cues == nil ? nil : projection.shapes, among: wanted))
        let (shown, projected) = try values.block.project(by: projection, in: rows, decided: decided, values.exceptions)
        if cues != nil {
            let whole = rows.without(shown.rows(ofTemplates: projected.map { $0 != nil }))
            rows.subtract(try values.cues.rows(lacking: cues, among: whole, &batch))
        }
        return ProjectedRows(block: shown, projected: projected, wanted: rows, lineBytes: lineBytes, blank: wanted.without(rows).rows)
    }

    /// - Parameter batch: lends its buffers for the lines.
    private mutating func matches(
        _ test: RowTest, among rows: RowBits, _ values: ValueSearch?, _ metadata: BlockMetadata, _ batch: inout LogBatch
    ) throws -> Matches<RowBits> {
        guard metadata.scope.needsLines(test) else { return try metadata.matches(test, among: rows) }
        switch test {
        case .line(let factors, let isExact):
            let found = try self.rows(holding: factors, of: rows)
            return isExact ? Matches(exactly: found) : Matches(atMost: found)
        case .label(let label): return try values?.matches(label, among: rows, &batch) ?? Matches(atMost: rows)
        case .literals(let literals, _): return Matches(atMost: rows.without(try self.rows(lacking: literals, of: rows)))
        case .stages(let tester, _) where rows.population > block.count / Self.comparedShare:
            return Matches(atMost: rows.without(try self.rows(failing: tester, of: rows, skipsWholeLines: true, in: &batch)))
        case .stages, .metadataValue, .dynamic: return try metadata.matches(test, among: rows)
        }
    }

    private func exceptions(in narrow: ColumnBlock) -> TemplateExceptions {
        TemplateExceptions(narrow) { [self] (factors, rows) throws(FormatError) in
            let templates = block.templates(with: rows)
            let found = try factors.evaluate(among: rows) { (needle) throws(FormatError) in try evaluate(needle: needle, in: templates) }
            return found.possible
        }
    }

    /// Returns rows whose lines hold none of the literals, and no escape that could spell one.
    private mutating func rows(lacking literals: [ValueLiteral], of rows: RowBits) throws(FormatError) -> RowBits {
        guard (1...Self.searchedLiteralsMax).contains(literals.count), rows.population >= CueSearch.rowsMin else {
            return RowBits(none: block.count)
        }
        let needles = literals.map(\.needle) + [ValueLiteral.escape]
        return rows.without(try self.rows(holding: .any(needles.map(LineFactors.needle)), of: rows))
    }

    /// Tests each line that the filter can tell apart once.
    ///
    /// - Parameters:
    ///   - skipsWholeLines: lines that cannot be projected pass, as the caller tests them anyway.
    ///   - batch: lends its buffers for the lines.
    private mutating func rows(failing tester: any LineTester, of rows: RowBits, skipsWholeLines: Bool = false, in batch: inout LogBatch)
        throws(FormatError) -> RowBits
    {
        let projection = rows.population > block.count / Self.comparedShare ? tester.projection : nil
        var (shown, open) = (try narrowed([], projection), rows)
        var projected = [ProjectedTemplate?](repeating: nil, count: shown.index.templates.count)
        if let projection {
            let exceptions = exceptions(in: shown)
            (shown, projected) = try shown.project(by: projection, in: open, decided: .init(), exceptions, rowsMin: Self.testedRowsMin)
        }
        if skipsWholeLines { open.subtract(shown.rows(ofTemplates: projected.map { $0 == nil })) }
        if open.isEmpty { return open }
        try ProjectedRows(block: shown, projected: projected, wanted: open, lineBytes: lineBytes).write(into: &batch)
        defer { batch.forgetLineCodes() }
        bytesRendered += Int(batch.lineEnds.last ?? 0)
        let written = batch.lineCodes.isEmpty ? open.rows : batch.lineRows.filter { $0 != .max }.sorted()
        rowsRendered += written.count
        let passing = tester.passing(written, of: batch)
        var failing = RowBits(none: block.count)
        if passing.count == written.count { return failing }
        let passes = RowBits(passing, count: block.count)
        for row in open.rows.lazy.map({ Int($0) }) {
            if !passes[batch.lineCodes.isEmpty ? row : Int(batch.lineRows[Int(batch.lineCodes[row])])] { failing.insert(row) }
        }
        return failing
    }

    private func narrowed(_ filters: [any LabelPredicate], _ projection: (any LineProjection)?) throws(FormatError) -> ColumnBlock {
        if filters.isEmpty && projection == nil { return block }
        return try block.narrowed { paths in
            let projected = projection?.uses(of: paths) ?? Array(repeating: .unread, count: paths.count)
            return filters.reduce(projected) { zip($0, $1.uses(of: paths)).map { max($0, $1) } }
        }
    }
}
