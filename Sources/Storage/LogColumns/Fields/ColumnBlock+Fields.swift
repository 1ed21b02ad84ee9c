import LogModel
import LogScan

extension ColumnBlock {
    /// No more sets of keys are told apart.
    private static let narrowTemplatesMax = 1 << 12

    /// The same rows, of which those in a ``FieldsForm`` have templates with only the keys that are read. Filters and projections then work on
    /// them as on any template. Returns the block itself where that gains nothing or cannot be done.
    func narrowed(to uses: (KeyPaths) -> [KeyUse]) throws(FormatError) -> ColumnBlock {
        guard let place = index.templates.firstIndex(where: { templates[$0.number].isWhole }),
            case let whole = index.templates[place].columns[0], let form = index.columns[whole].form as? FieldsForm,
            index.columns[whole].count == rowsOfTemplate[place]
        else { return self }
        let allPaths = KeyPaths(encoded: form.paths)
        var (narrow, columns) = (index, [Int?](repeating: nil, count: allPaths.count))
        var paths = [[[UInt8]]](repeating: [], count: allPaths.count)
        for (number, use) in uses(allPaths).enumerated() {
            let use = form.paths.range(number).isEmpty ? .read : use
            if use == .unknown { return self }
            guard use == .read else { continue }
            (columns[number], paths[number]) = (narrow.columns.count, allPaths[number])
            narrow.columns.append(form.fields[number].column)
        }
        guard let (sequences, states) = try sequences(of: OpenFields(form, frames, count: index.columns[whole].count), columns) else {
            return self
        }
        var known = index.templates.map { templates[$0.number] }
        for number in known.indices { narrow.templates[number].number = number }
        // A template that is not projected is written from the whole column, which is therefore its last.
        for sequence in sequences {
            let isUncut = sequence.count == 1 && paths[sequence[0]].isEmpty
            guard isUncut || sequence.allSatisfy({ !paths[$0].isEmpty }) else {
                throw FormatError(.invalid("a field without a key"), at: 0)
            }
            narrow.templates.append(BlockIndex.Template(number: known.count, columns: sequence.map { columns[$0]! } + [whole]))
            known.append(isUncut ? .whole : form.template(sequence.map { (paths[$0], form.fields[$0].isQuoted) }))
        }
        var codes = codes
        let first = UInt16(index.templates.count)
        codes.withUnsafeMutableBufferPointer { codes in
            var next = 0
            for row in codes.indices where Int(codes[row]) == place {
                codes[row] = first &+ states[next]
                next += 1
            }
        }
        var counts = rowsOfTemplate + repeatElement(0, count: sequences.count)
        counts[place] = 0
        for state in states { counts[Int(first) + Int(state)] += 1 }
        return try ColumnBlock(
            narrow, templates: known, frames: frames, times: times, codes: codes, firstNarrow: Int(first), counts: counts)
    }

    /// The distinct sequences of the fields that have a column, and of each value the number of its own.
    private func sequences(of fields: OpenFields, _ columns: [Int?]) -> (sequences: [[Int]], states: [UInt16])? {
        var (sequences, states) = ([[Int]()], [UInt16](repeating: 0, count: fields.count))
        var (places, width) = ([Int](), 0)
        for column in columns {
            places.append(width)
            if column != nil { width += 1 }
        }
        // By sequence and field: the sequence that is one longer; 0: not known yet.
        var longer = [UInt16](repeating: 0, count: width)
        var isTooMany = index.templates.count > Int(UInt16.max) - Self.narrowTemplatesMax
        fields.forEachPiece(marked: fields.form.fieldOfPiece.map { $0 >= 0 && columns[Int($0)] != nil }) { piece, owner in
            let field = Int(fields.fieldOfPiece.buffer[piece])
            let step = Int(states[owner]) * width + places[field]
            if longer[step] == 0 {
                let before = sequences[Int(states[owner])]
                isTooMany = isTooMany || sequences.count == Self.narrowTemplatesMax || before.contains(field)
                if isTooMany { return }
                longer[step] = UInt16(sequences.count)
                sequences.append(before + [field])
                longer += repeatElement(0, count: width)
            }
            states[owner] = longer[step]
        }
        return isTooMany ? nil : (sequences, states)
    }
}

extension FieldsForm {
    /// A value with only these fields, never longer than the one that they are taken from.
    fileprivate func template(_ fields: [(path: [[UInt8]], isQuoted: Bool)]) -> LineTemplate {
        if syntax == .metadata { return LineTemplate(fields.flatMap { $0.path[0] + [MetadataText.nameEnd, 0, MetadataText.valueEnd] }) }
        var (text, open) = (Array("{".utf8), [[UInt8]]())
        for (number, field) in fields.enumerated() {
            while !field.path.dropLast().starts(with: open) {
                open.removeLast()
                text += "}".utf8
            }
            if number > 0 { text += ",".utf8 }
            text += "\"".utf8
            text += field.path.dropFirst(open.count).joined(separator: "\":{\"".utf8)
            text += (field.isQuoted ? "\":\"\0\"" : "\":\0").utf8
            open = field.path.dropLast()
        }
        return LineTemplate(text + repeatElement(UInt8(ascii: "}"), count: open.count + 1))
    }
}
