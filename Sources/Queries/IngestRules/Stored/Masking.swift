import LineRules
import LogModel

/// One `redact` rule, and the rows that it selects.
struct Masking {
    /// What the rule alone makes of some entries.
    struct Outcome {
        let redactor: Redactor
        let columns: EntryColumns
        let isChanged: [Bool]
    }

    let redactor: Redactor
    /// The first is added to the tag of an entry whose remaining text matches again, as `\d{4}\b`
    /// does in `1234[REDACTED]`. Each of them exempts an entry from the rule.
    let marks: [String]
    let rows: [Bool]

    func limited(to others: [Bool]) -> Masking {
        Masking(redactor: redactor, marks: marks, rows: zip(rows, others).map { $0 && $1 })
    }

    func apply(to source: EntryColumns) throws(BudgetError) -> Outcome {
        let unlabelled = PushedEntries.Stream(labels: Labels(), rows: 0..<source.count)
        var entries = PushedEntries(streams: [unlabelled], columns: source)
        let counts = try redactor.apply(to: &entries, in: EntrySelection(rows: rows))
        let result = entries.columns
        let isChanged = rows.indices.map { row in
            guard counts.lines > 0, rows[row], Self.differs(row, in: result, from: source) else {
                return false
            }
            return !RedactionTag.parts(ofRow: row, in: source).contains(where: marks.contains)
        }
        return Outcome(redactor: redactor, columns: result, isChanged: isChanged)
    }

    private static func differs(_ row: Int, in result: EntryColumns, from source: EntryColumns)
        -> Bool
    {
        func areEqual(_ left: ArraySlice<UInt8>, _ right: ArraySlice<UInt8>) -> Bool {
            left.withUnsafeBytes { left in right.withUnsafeBytes { Bytes.equal(left, $0) } }
        }
        if !areEqual(result.lines[result.lineRange(row)], source.lines[source.lineRange(row)]) {
            return true
        }
        let before = source.metadata[source.metadataRange(row)]
        if areEqual(result.metadata[result.metadataRange(row)], before) { return false }
        return metadata(ofRow: row, in: result, protecting: source).encoded[...] != before
    }

    private static func metadata(
        ofRow row: Int, in masked: EntryColumns, protecting source: EntryColumns
    )
        -> Labels
    {
        let original = source.metadata(ofRow: row)
        var metadata = masked.metadata(ofRow: row)
        if metadata == original { return metadata }
        for pair in original.pairs where Rewrite.spares(pair) { metadata[pair.name] = pair.value }
        return metadata
    }
}

/// Joins the outcomes of rules on one row: whatever one of them masks is masked.
extension Masking {
    private typealias Version = (redactor: Redactor, text: [UInt8])

    static func line(ofRow row: Int, in source: EntryColumns, after outcomes: [Outcome]) -> [UInt8]
    {
        if outcomes.count == 1 {
            let columns = outcomes[0].columns
            return Array(columns.lines[columns.lineRange(row)])
        }
        let versions = outcomes.map {
            Version($0.redactor, Array($0.columns.lines[$0.columns.lineRange(row)]))
        }
        return join(versions, of: Array(source.lines[source.lineRange(row)]))
    }

    static func metadata(ofRow row: Int, in source: EntryColumns, after outcomes: [Outcome])
        -> Labels
    {
        let sets = outcomes.map { metadata(ofRow: row, in: $0.columns, protecting: source) }
        if sets.allSatisfy({ $0 == sets[0] }) { return sets[0] }
        let original = source.metadata(ofRow: row)
        var joined = original
        for name in Set(([original] + sets).flatMap(\.pairs).map(\.name)) {
            let values = sets.compactMap { $0[name] }
            guard let value = original[name], values.count == sets.count else {
                // A preset has renamed the pair.
                joined[name] = original.has(name) ? nil : values.first
                continue
            }
            if values.allSatisfy({ $0 == value }) { continue }
            let versions = zip(outcomes, values).map { Version($0.redactor, Array($1.utf8)) }
            joined[name] = String(decoding: join(versions, of: Array(value.utf8)), as: UTF8.self)
        }
        return joined
    }

    private static func join(_ versions: [Version], of original: [UInt8]) -> [UInt8] {
        let changed = versions.filter { $0.text != original }
        if changed.allSatisfy({ $0.text == changed[0].text }) {
            return changed.first?.text ?? original
        }
        var joined = MaskedText(text: original, edits: [])
        for (redactor, text) in changed {
            var found: [Redactor.Found] = []
            let own = original.withUnsafeBytes { redactor.edits(in: $0, found: &found) }
            // The name or the line has given this metadata value away, so the place is unknown.
            if MaskedText(text: original, edits: own).masked != text { return redactor.mask.text }
            joined.merge(own)
        }
        return joined.masked
    }
}
