import LogModel
import LogScan

/// Distinct values as strings or hexadecimal digits, and for each value the number of its own.
struct DictionaryForm: ColumnForm {
    static let number: UInt8 = 2
    /// Values of so many digits may be numbers.
    static let numberBytesMax = 18
    /// A dictionary of so few values is better than any number.
    static let fewMax = 256

    var values: Column
    var codes: PackedIntegers

    /// - Parameter distinct: ranges, as in ``SlotValues``.
    static func column(_ distinct: [UInt64], _ codes: [Int64], _ encoder: inout ColumnEncoder) -> Column {
        column(StringsForm.column(distinct, &encoder), codes, &encoder)
    }

    /// Ids that several rows have, `trace_id` of a request above all: each of them once, in half its digits. Nil: the values are others.
    static func sharedIDs(_ distinct: [UInt64], _ codes: [Int64], _ encoder: inout ColumnEncoder) -> Column? {
        guard distinct.allSatisfy({ SlotValues.count($0) > numberBytesMax }) else { return nil }
        return HexForm.column(SlotValues(ranges: distinct), &encoder).map { column($0, codes, &encoder) }
    }

    private static func column(_ values: Column, _ codes: [Int64], _ encoder: inout ColumnEncoder) -> Column {
        Column(
            count: codes.count, stamp: values.stamp,
            form: DictionaryForm(values: values, codes: PackedIntegers.encode(codes, below: values.count, into: &encoder.frames)))
    }

    func joined(_ values: MovedValues, _ encoder: inout ColumnEncoder) throws(FormatError) -> Column? { try Self.joined(values, &encoder) }

    /// Of dictionaries and constants: the texts that are used become one dictionary, and codes are translated.
    static func joined(_ values: MovedValues, _ encoder: inout ColumnEncoder) throws(FormatError) -> Column? {
        guard values.sources.allSatisfy({ $0.column.form is DictionaryForm || $0.column.form is ConstantForm }) else { return nil }
        // One byte in front, so that there is an address even of nothing.
        var (bytes, used): ([UInt8], SlotValues) = ([0], SlotValues())
        // By source and text: whether it is used, then its place among those that are.
        var places = values.sources.map { [Int64](repeating: -1, count: $0.cursor.texts.count) }
        for slice in values.slices {
            let cursor = values.sources[slice.source].cursor
            places[slice.source].withUnsafeMutableBufferPointer { places in
                guard cursor.kind == .dictionary else {
                    places[0] = 0
                    return
                }
                for code in cursor.codes[slice.values].buffer { places[Int(code)] = 0 }
            }
        }
        for source in places.indices {
            let texts = values.sources[source].cursor.texts
            for code in 0..<texts.count where places[source][code] == 0 {
                places[source][code] = Int64(used.count)
                used.ranges.append(SlotValues.range(bytes.count, bytes.count + texts[code].count))
                bytes += texts[code].buffer
            }
        }
        return bytes.withUnsafeBufferPointer { bytes in
            encoder.lines = bytes.baseAddress!
            if let one = ConstantForm.column(used, &encoder) { return Column(count: values.count, stamp: one.stamp, form: one.form) }
            let distinct = DistinctValues(used, encoder.lines, most: used.count)!
            let codes = values.translated(places.map { $0.map { distinct.codes[max(0, Int($0))] } })
            if distinct.count > fewMax {
                if let ids = sharedIDs(distinct.values, codes, &encoder) { return ids }
                if values.stamp.classes.isSubset(of: [.digit, .dash, .dot]) { return nil }
            }
            return column(distinct.values, codes, &encoder)
        }
    }

    func encode(_ out: inout [UInt8]) {
        out.append(varint: values.count)
        values.encode(&out)
        codes.encode(&out)
    }

    static func decode(_ reader: inout ByteReader, _ head: Column.Head) throws(FormatError) -> DictionaryForm {
        let at = reader.offset
        let distinct = try reader.varintCount()
        guard distinct > 0 && distinct <= head.count else {
            throw FormatError(.invalid("\(distinct) distinct values of \(head.count)"), at: at)
        }
        let values = try Column.decode(&reader, head.inner(distinct))
        guard values.form is StringsForm || values.form is HexForm && head.version >= 4 else {
            throw FormatError(.invalid("invalid dictionary encoding"), at: at)
        }
        return DictionaryForm(values: values, codes: try PackedIntegers.decode(&reader, count: head.count))
    }

    func open(_ choice: ValueChoice, into column: OpenColumn) throws(FormatError) {
        guard let texts = values.form.dictionaryTexts else { throw FormatError(.invalid("invalid dictionary encoding"), at: 0) }
        var cursor = ColumnCursor(.dictionary)
        cursor.texts = try texts.texts(choice.frames, count: values.count)
        cursor.codes = try codes.codes(choice.frames, below: values.count, only: choice.picks)
        column.add(cursor)
    }

    /// Of ids, which rows have this one; nil: the values are others.
    func rows(of id: [UInt8], _ frames: ColumnFrames, count: Int) throws(FormatError) -> [Int]? {
        guard let ids = values.form as? HexForm else { return nil }
        guard let found = try ids.find(id, frames, count: values.count) else { return [] }
        let codes = try codes.codes(frames, below: values.count).buffer
        return codes.indices.filter { found[Int(codes[$0])] }
    }

    func mayHold(_ piece: ArraySlice<UInt8>, isWhole: Bool, _ look: PieceProof) -> Bool { look.mayHold(values, piece, isWhole: isWhole) }
}

extension Column {
    /// Whether it is a small dictionary of which no text holds the needle, so that its codes need not be read.
    func isDictionary(without needle: LineNeedle, _ frames: ColumnFrames) throws(FormatError) -> Bool {
        guard let dictionary = form as? DictionaryForm, dictionary.values.count <= DictionaryForm.fewMax,
            let texts = try dictionary.values.form.dictionaryTexts?.texts(frames, count: dictionary.values.count)
        else { return false }
        return LineSearch.rows(texts, holding: needle).isEmpty
    }
}
