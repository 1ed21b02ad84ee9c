import LogModel

/// The values of one slot in the rows of a block, in the order of the rows.
struct Column: Sendable {
    var count: Int
    var stamp: ColumnStamp
    var form: any ColumnForm

    /// Parts of parts: deeper is not written, and a reader refuses it.
    static let depthMax = 4
    /// It is added to the kind of a column that has ``NumberBounds``.
    private static let boundsFlag: UInt8 = 128

    /// What is known before the description of a column is read.
    struct Head {
        /// Of the segment.
        var version: UInt32
        /// Values of the column.
        var count: Int
        var depth = 0

        func inner(_ count: Int) -> Head { Head(version: version, count: count, depth: depth + 1) }
    }

    /// Whether some values are stored relative to the timestamps of their rows.
    var dependsOnTimes: Bool {
        switch form {
        case let form as ShapeForm: form.parts.contains(where: \.dependsOnTimes)
        case let form as FieldsForm: form.fields.contains(where: \.column.dependsOnTimes)
        default: form is TimesForm || form is ClockForm
        }
    }

    /// Its description (docs/format/segment.md, "A column").
    func encode(_ out: inout [UInt8]) {
        // The one value of a constant tells all of itself.
        let stamp = form is ConstantForm ? nil : stamp
        out.append(type(of: form).number | (stamp?.bounds == nil ? 0 : Self.boundsFlag))
        stamp?.encode(&out)
        stamp?.bounds?.encode(&out)
        form.encode(&out)
    }

    static func decode(_ reader: inout ByteReader, _ head: Head) throws(FormatError) -> Column {
        let at = reader.offset
        let kind = try reader.uint8()
        let hasBounds = kind > boundsFlag && head.version >= SegmentFormat.shapesVersion
        let number = Int(hasBounds ? kind - boundsFlag : kind)
        guard head.depth <= depthMax, number < ColumnForms.all.count else { throw FormatError(.invalid("unknown column encoding"), at: at) }
        let form = ColumnForms.all[number]
        if form == ConstantForm.self { return try ConstantForm.decode(&reader, head).column(count: head.count) }
        var stamp = try ColumnStamp.decode(&reader)
        if hasBounds { stamp.bounds = try NumberBounds.decode(&reader) }
        return Column(count: head.count, stamp: stamp, form: try form.decode(&reader, head))
    }
}
