import LogScan

/// Finds the templates whose lines may have a field, from the index of a block alone.
///
/// Its sets are of templates, by their places in the block.
final class CueProof {
    /// Shorter values are mostly present, and quickly compared.
    private static let valueBytesMin = 4

    private let proof: BlockProof
    /// Those of the segment.
    private let known: [LineTemplate]
    private var memo = CueMemo()

    init(_ proof: BlockProof, templates: [LineTemplate]) {
        self.proof = proof
        known = templates
    }

    /// Whether the index proves that every row fails the test.
    func rulesOut(_ label: any LabelPredicate) -> Bool {
        var all = RowBits(all: proof.index.templates.count)
        if let reader = label.shapes {
            let shapes = shapes(among: all)
            let open = shapes.without(templates(lacking: reader, among: shapes))
            all.subtract(shapes)
            // A value that no line spells can still rule out a shape that has the field.
            all.formUnion(open.filter { !proof.index.failsEveryRow(label, of: $0, known) })
            if !all.isEmpty && label.literals.isEmpty && !self.shapes(among: all).isEmpty {
                return false
            }
        }
        if all.isEmpty { return true }
        guard let cues = label.cues else { return false }
        // Lines without a template most often decide it.
        let whole = all.filter { known[proof.index.templates[$0].number].isWhole }
        guard templates(spelling: cues, among: whole).isEmpty else { return false }
        let spelled = templates(spelling: cues, among: all)
        guard proof.index.failsEveryRow(label, of: spelled, known) else { return false }
        let escaped = templates(with: .escape, among: all.without(spelled))
        return proof.index.failsEveryRow(label, of: escaped, known)
    }

    /// - Parameter reader: takes the place of the cues for shapes.
    func templates(lacking cues: FieldCues?, _ reader: (any ShapeReader)?, among places: RowBits)
        -> RowBits
    {
        let shapes = reader == nil ? RowBits(none: places.count) : shapes(among: places)
        var lacking = reader.map { templates(lacking: $0, among: shapes) } ?? shapes
        let others = places.without(shapes)
        guard let cues, !others.isEmpty else { return lacking }
        let unspelled = others.without(templates(spelling: cues, among: others))
        lacking.formUnion(unspelled.without(templates(with: .escape, among: unspelled)))
        return lacking
    }

    private func shapes(among places: RowBits) -> RowBits {
        let templates = proof.index.templates
        return known.withUnsafeBufferPointer { known in
            places.filter { known[templates[$0].number].text.isShape }
        }
    }

    private func templates(lacking reader: any ShapeReader, among shapes: RowBits) -> RowBits {
        let places = shapes.rows
        let templates = proof.index.templates
        let verdicts = reader.lackFields(places.map { templates[Int($0)].number }, among: known)
        var lacking = RowBits(none: shapes.count)
        for (place, lacks) in zip(places, verdicts) where lacks { lacking.insert(Int(place)) }
        return lacking
    }

    private func templates(spelling cues: FieldCues, among places: RowBits) -> RowBits {
        cues.evaluate(among: places) { Matches(exactly: templates(with: $0, among: $1)) }.possible
    }

    /// Returns those whose lines may have the cue.
    func templates(with cue: FieldCue, among places: RowBits) -> RowBits {
        if case .value(let needle) = cue, needle.bytes.count < Self.valueBytesMin { return places }
        return memo.units(with: cue, among: places) { places in
            switch cue {
            case .key(let needle), .value(let needle): templates(holding: needle, among: places)
            case .format(let format): places.filter { mayMatch(format, proof.index.templates[$0]) }
            }
        }
    }

    private func templates(holding needle: LineNeedle, among places: RowBits) -> RowBits {
        if proof.filters?.mayHaveMarkers(of: needle) == false { return RowBits(none: places.count) }
        let index = proof.index
        let map = proof.map(needle)
        // Such a block is mostly read anyway, so loading its filters would only add work.
        let isInText = index.templates.indices.contains {
            map.ways[index.templates[$0].number] == .inText
        }
        let look = PieceProof(map, index, filters: isInText ? nil : proof.filters)
        var ofColumns = [Bool?](repeating: nil, count: index.columns.count)
        return places.filter { place in
            let number = index.templates[place].number
            let way = map.ways[number]
            if way == .inText || way == .open { return true }
            for column in index.templates[place].columns
            where look.admits(index.columns[column].stamp) {
                if ofColumns[column] ?? look.mayHold(index.columns[column]) {
                    ofColumns[column] = true
                    return true
                }
                ofColumns[column] = false
            }
            guard way == .across else { return false }
            let alignments = map.places[number].alignments
            return alignments.contains { proof.isPossible($0, index.templates[place], look) }
        }
    }

    private func mayMatch(_ format: any PositionalFormat, _ template: BlockIndex.Template) -> Bool {
        if known[template.number].text.isShape { return true }
        var slots: ByteClasses = []
        for column in template.columns {
            slots.formUnion(proof.index.columns[column].stamp.classes)
        }
        return known[template.number].bytes.withUnsafeBytes {
            format.mayMatch(template: $0, slots: slots)
        }
    }
}

extension ShapeReader {
    /// - Parameter numbers: of shapes among the templates of a segment.
    func lackFields(_ numbers: [Int], among templates: [LineTemplate]) -> [Bool] {
        lackFields(numbers.map { templates[$0].text.hash }) { templates[numbers[$0]].bytes }
    }
}
