import LogModel
import LogScan

/// JSON objects, or sets of metadata, that have no template in common: one column for each key, and for each value the sequence of pieces
/// that puts it together again, byte for byte.
///
///     {"a":1,"b":{"c":"x"}}     pieces  `{"a":` + a,  `,"b":{"c":"` + b.c + `"`,  `}}`
struct FieldsForm: ColumnForm {
    static let number: UInt8 = 10
    private static let usualKeyBytes = 16

    enum Syntax: UInt8, Sendable {
        case json, metadata

        /// What follows a quoted value.
        var quote: UInt8 { self == .json ? UInt8(ascii: "\"") : MetadataText.valueEnd }

        /// Every border between the text of a piece and a value has such a byte on one side.
        func isDelimiter(_ byte: UInt8) -> Bool {
            self == .json ? byte <= 32 || "\":,{}".utf8.contains(byte) : byte == MetadataText.nameEnd || byte == MetadataText.valueEnd
        }
    }

    struct Field: Sendable {
        var isQuoted: Bool
        /// At most one value for each value of the outer column, in their order.
        var column: Column
    }

    var syntax: Syntax
    var fields: [Field] = []
    /// By field: its keys, each followed by a zero byte. The field without a key holds whole values that could not be cut.
    var paths = ByteTexts()
    /// By piece: its text, and the field whose next value follows it; -1 ends the outer value.
    var texts = ByteTexts()
    var fieldOfPiece: [Int32] = []
    var codes: PackedIntegers

    static func column(_ values: SlotValues, _ syntax: Syntax, _ encoder: inout ColumnEncoder) -> Column? {
        var cutter = FieldCutter(syntax, lines: encoder.lines)
        guard cutter.cut(values) else { return nil }
        var form = FieldsForm(syntax: syntax, codes: PackedIntegers.encode(cutter.codes, below: cutter.pieces.count, into: &encoder.frames))
        let (shortest, longest) = values.lengths
        var stamp = ColumnStamp(classes: ByteClasses([syntax.quote]), shortest: shortest, longest: longest)
        for piece in cutter.pieces {
            form.texts.append(UnsafeBufferPointer(start: encoder.lines + piece.start, count: piece.count))
            form.fieldOfPiece.append(piece.field)
            let text = form.texts.bytes.suffix(piece.count)
            stamp.classes.formUnion(ByteClasses(text))
            stamp.longestWord = max(stamp.longestWord, ColumnStamp.longestWord(text))
        }
        var outerRows: [UInt32]?
        for (field, found) in zip(cutter.fields, cutter.values()) {
            let column = encoder.encode(
                SlotValues(ranges: found.ranges) {
                    let rows = outerRows ?? values.rows()
                    outerRows = rows
                    return found.owners.map { rows[Int($0)] }
                }, depth: 1)
            form.paths.append(field.path)
            form.fields.append(Field(isQuoted: field.isQuoted, column: column))
            stamp.classes.formUnion(column.stamp.classes)
            stamp.longestWord = max(stamp.longestWord, column.stamp.longestWord)
        }
        return Column(count: values.count, stamp: stamp, form: form)
    }

    func encode(_ out: inout [UInt8]) {
        out.append(syntax.rawValue)
        out.append(varint: fields.count)
        for (number, field) in fields.enumerated() {
            out.append(counted: Array(paths.bytes[paths.range(number)]))
            out.append(varint: field.column.count << 1 | (field.isQuoted ? 1 : 0))
            field.column.encode(&out)
        }
        out.append(varint: fieldOfPiece.count)
        for (number, field) in fieldOfPiece.enumerated() {
            out.append(counted: Array(texts.bytes[texts.range(number)]))
            out.append(varint: Int(field) + 1)
        }
        out.append(varint: codes.count)
        codes.encode(&out)
    }

    static func decode(_ reader: inout ByteReader, _ head: Column.Head) throws(FormatError) -> FieldsForm {
        let at = reader.offset
        guard head.version >= SegmentFormat.fieldsVersion, head.depth == 0, let syntax = Syntax(rawValue: try reader.uint8()) else {
            throw FormatError(.invalid("a column of fields that this segment cannot have"), at: at)
        }
        var (fields, paths, texts, fieldOfPiece, values) = ([Field](), ByteTexts(), ByteTexts(), [Int32](), 0)
        let fieldCount = try reader.elementCount()
        fields.reserveCapacity(fieldCount)
        paths.reserveCapacity(texts: fieldCount, bytes: fieldCount * usualKeyBytes)
        for _ in 0..<fieldCount {
            paths.append(try reader.bytes(count: reader.varintCount()))
            let counted = try reader.varintCount()
            guard (1...head.count).contains(counted >> 1) else { throw FormatError(.invalid("a field of \(counted >> 1) values"), at: at) }
            fields.append(Field(isQuoted: counted & 1 == 1, column: try Column.decode(&reader, head.inner(counted >> 1))))
            values += counted >> 1
        }
        let pieceCount = try reader.elementCount()
        fieldOfPiece.reserveCapacity(pieceCount)
        texts.reserveCapacity(texts: pieceCount, bytes: pieceCount * usualKeyBytes)
        for _ in 0..<pieceCount {
            texts.append(try reader.bytes(count: reader.varintCount()))
            let field = try reader.varintCount()
            guard field <= fields.count else { throw FormatError(.invalid("field \(field) of \(fields.count)"), at: at) }
            fieldOfPiece.append(Int32(field - 1))
        }
        guard try reader.varintCount() == values + head.count, fieldOfPiece.count <= UInt16.max else {
            throw FormatError(.invalid("pieces that do not add up to their fields"), at: at)
        }
        let codes = try PackedIntegers.decode(&reader, count: values + head.count)
        return FieldsForm(syntax: syntax, fields: fields, paths: paths, texts: texts, fieldOfPiece: fieldOfPiece, codes: codes)
    }

    func open(_ values: ValueChoice, into column: OpenColumn) throws(FormatError) {
        var cursor = ColumnCursor(.texts)
        cursor.texts = try OpenFields(self, values.frames, count: values.count).written(values)
        column.add(cursor)
    }

    func mayHold(_ piece: ArraySlice<UInt8>, isWhole: Bool, _ look: PieceProof) -> Bool {
        piece.split(whereSeparator: syntax.isDelimiter).allSatisfy { part in
            fields.contains { look.mayHold($0.column, part, isWhole: false) }
                || texts.bytes.withUnsafeBytes { LineSearch.holds(.needle(look.part(part)), $0) }
        }
    }
}
