import LogModel

/// Finds the form for the values of a slot: the narrowest that gives them all back.
struct ColumnEncoder {
    /// What the ranges of values count in.
    var lines: UnsafePointer<UInt8>
    let times: UnsafePointer<Timestamp>
    var frames = FrameBuilder()
    var grams = GramBuilder()
    var keys = KeyBuilder()

    init(lines: UnsafePointer<UInt8>, times: UnsafePointer<Timestamp>) { (self.lines, self.times) = (lines, times) }

    /// The values of the template that takes whole lines.
    mutating func encode(whole values: SlotValues, _ syntax: FieldsForm.Syntax) -> Column {
        ConstantForm.column(values, &self) ?? FieldsForm.column(values, syntax, &self) ?? encode(values)
    }

    mutating func encode(_ values: SlotValues, depth: Int = 0) -> Column {
        if let column = ConstantForm.column(values, &self) { return column }
        if let column = IntegersForm.manyBytes(values, &self) { return column }
        let most = max(1, values.count / 3)
        let bytes = SlotValues.count(values.ranges[0])
        let mayBeIDs = bytes > DictionaryForm.numberBytesMax
        // Numbers need not be told apart any further than to know that they are many.
        let first = mayBeIDs ? most : min(most, DictionaryForm.fewMax)
        var distinct = DistinctValues(values, lines, most: first)
        if let distinct, distinct.count <= DictionaryForm.fewMax { return DictionaryForm.column(distinct.values, distinct.codes, &self) }
        if bytes > 0 && !mayBeIDs, let column = numbers(values) { return column }
        if most > first { distinct = DistinctValues(values, lines, most: most) }
        if let distinct, let column = DictionaryForm.sharedIDs(distinct.values, distinct.codes, &self) { return column }
        if mayBeIDs, let column = numbers(values) { return column }
        if let distinct { return DictionaryForm.column(distinct.values, distinct.codes, &self) }
        if let column = BlobsForm.column(values, &self) { return column }
        if depth < Column.depthMax - 1, let column = ShapeForm.column(values, depth: depth, &self) { return column }
        return StringsForm.column(values.ranges, &self)
    }

    /// Numbers of some writing.
    private mutating func numbers(_ values: SlotValues) -> Column? {
        TimesForm.column(values, &self) ?? ClockForm.column(values, &self) ?? IntegersForm.column(values, &self)
            ?? DigitsForm.column(values, &self) ?? DecimalsForm.column(values, &self) ?? HexForm.column(values, &self)
    }

    /// Values of other blocks: as they are packed there where their forms agree, else written out and looked at anew.
    ///
    /// - Parameter whole: the syntax of the values, if they are those of the template that takes whole lines.
    mutating func encode(_ values: MovedValues, whole: FieldsForm.Syntax? = nil) throws(FormatError) -> Column {
        if whole == nil, let column = try values.sources[0].column.form.joined(values, &self) { return column }
        let (memory, rows) = (ColumnMemory(), values.rows)
        defer { withExtendedLifetime(memory) {} }
        let texts = try values.written(to: memory) { [times] in times[Int(rows[$0])] }
        lines = texts.bytes.buffer.baseAddress!
        if let whole { return encode(whole: SlotValues(texts, rows: rows), whole) }
        return encode(SlotValues(texts, rows: rows), depth: values.depth)
    }
}
