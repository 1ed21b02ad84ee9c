import LogModel
import LogScan

/// Examines a block that was just encoded for what the ``SegmentSummary`` says of it.
///
/// A line consists of constant texts and the values of innermost columns. Whatever lies within one value is in some filter, or bounded by its
/// column's statistics. The survey accounts for the rest: constant text, and what lies across a border.
struct BlockSurvey: Sendable {
    var texts = SegmentSummary.Texts()
    /// Those of the block's filter, and of its constant texts.
    private(set) var grams: GramBuilder
    private(set) var borders = SegmentSummary.Borders()
    private(set) var hasNonASCII = false

    init(_ block: ColumnBlock, grams: GramBuilder) {
        self.grams = grams
        for column in block.index.columns { examine(column) }
        for template in block.index.templates { examine(block.templates[template.number]) }
    }

    private mutating func examine(_ column: Column) {
        if column.stamp.classes.contains(.beyondASCII) { hasNonASCII = true }
        switch column.form {
        case let form as DictionaryForm: examine(form.values)
        case is StringsForm, is HexForm, is ConstantForm: break
        case is IntegersForm, is DigitsForm, is DecimalsForm, is TimesForm, is ClockForm: break
        case let form as ShapeForm:
            examine(form.separators.map { $0[...] }, slots: form.parts.count)
            for part in form.parts { examine(part) }
        case let form as FieldsForm:
            let delimiters = ByteSet((UInt8.min...UInt8.max).filter(form.syntax.isDelimiter))
            borders.beforeSlots.formUnion(delimiters)
            borders.afterSlots.formUnion(delimiters)
            for piece in 0..<form.texts.count { examine([form.texts.bytes[form.texts.range(piece)]], slots: 0) }
            for field in form.fields { examine(field.column) }
        default: texts.flags.insert(.unindexedText)
        }
    }

    /// The same as for constant texts, without an array of them.
    private mutating func examine(_ template: LineTemplate) {
        template.bytes.withUnsafeBufferPointer { bytes in
            guard let base = bytes.baseAddress else { return }
            var start = 0
            LineTemplate.forEachSlot(of: template.bytes) { slot in
                grams.add(base + start, slot - start)
                if slot > start { borders.beforeSlots.insert(GramFilter.lowercased(bytes[slot - 1])) }
                if slot == start && slot > 0 { texts.flags.insert(.unindexedText) }
                start = slot + 1
                if start < bytes.count && bytes[start] != 0 { borders.afterSlots.insert(GramFilter.lowercased(bytes[start])) }
            }
            grams.add(base + start, bytes.count - start)
            if bytes.reduce(0, |) >= 0x80 { hasNonASCII = true }
        }
    }

    /// Examines constant texts with a slot between each two.
    private mutating func examine(_ constants: [ArraySlice<UInt8>], slots: Int) {
        for (place, text) in constants.enumerated() {
            if place > 0, let first = text.first { borders.afterSlots.insert(GramFilter.lowercased(first)) }
            if place < slots, let last = text.last { borders.beforeSlots.insert(GramFilter.lowercased(last)) }
            if text.isEmpty && place > 0 && place < slots { texts.flags.insert(.unindexedText) }
            text.withUnsafeBufferPointer { text in
                if let start = text.baseAddress { grams.add(start, text.count) }
            }
            if text.reduce(0, |) >= 0x80 { hasNonASCII = true }
        }
    }
}
