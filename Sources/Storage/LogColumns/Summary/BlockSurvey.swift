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
    private var limits = Version6Run.Limits()

    /// - Parameter keys: gets the long words of constants.
    init(_ block: ColumnBlock, grams: GramBuilder, keys: inout KeyBuilder) {
        self.grams = grams
        let columns = block.index.columns
        for column in columns { examine(column, &keys) }
        for template in block.index.templates {
            if keys.indexesRuns {
                examine(block.templates[template.number])
                continue
            }
            examine(around: template.columns.map { columns[$0].stamp }, block.templates[template.number].texts)
        }
        if !keys.indexesRuns { texts.limits = limits }
    }

    private mutating func examine(_ column: Column, _ keys: inout KeyBuilder) {
        let longestWord = column.stamp.longestWord
        if column.stamp.classes.contains(.beyondASCII) { hasNonASCII = true }
        switch column.form {
        case let form as DictionaryForm: examine(form.values, &keys)
        case is StringsForm: limits.wordLength = max(limits.wordLength, longestWord)
        case let form as HexForm: limits.hexWidth = max(limits.hexWidth, form.width)
        case is IntegersForm, is DigitsForm, is DecimalsForm, is TimesForm, is ClockForm:
            limits.numberLength = max(limits.numberLength, longestWord)
        case let form as ConstantForm:
            limits.wordLength = max(limits.wordLength, longestWord)
            if longestWord >= WordGrams.windowBytes { keys.addWords(form.bytes, form.bytes.count) }
        case let form as ShapeForm:
            examine(around: form.parts.map(\.stamp), form.separators.map { $0[...] })
            for part in form.parts { examine(part, &keys) }
        case let form as FieldsForm:
            let delimiters = ByteSet((UInt8.min...UInt8.max).filter(form.syntax.isDelimiter))
            borders.beforeSlots.formUnion(delimiters)
            borders.afterSlots.formUnion(delimiters)
            for piece in 0..<form.texts.count { examine(around: [], [form.texts.bytes[form.texts.range(piece)]]) }
            for field in form.fields { examine(field.column, &keys) }
        default:
            texts.flags.insert(.unindexedText)
            limits.otherHexLength = max(limits.otherHexLength, longestWord)
        }
    }

    /// The same as for constant texts, without the limits of version 6.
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
    private mutating func examine(around slots: [ColumnStamp], _ constants: [ArraySlice<UInt8>]) {
        // The longest run of hexadecimal digits that may end here, and whether it is more than a part of one value.
        var (run, isJoined) = (0, false)
        var longest = 0
        for (place, text) in constants.enumerated() {
            if place > 0, let first = text.first { borders.afterSlots.insert(GramFilter.lowercased(first)) }
            if place < slots.count, let last = text.last { borders.beforeSlots.insert(GramFilter.lowercased(last)) }
            if text.isEmpty && place > 0 && place < slots.count {
                texts.flags.insert(.unindexedText)
                isJoined = true
            }
            var all: UInt8 = 0
            text.withUnsafeBufferPointer { text in
                if let start = text.baseAddress { grams.add(start, text.count) }
                for byte in text {
                    isJoined = NeedleKeys.isHexDigit(byte)
                    run = isJoined ? run &+ 1 : 0
                    longest = max(longest, run)
                    all |= byte
                }
            }
            if all >= 0x80 { hasNonASCII = true }
            guard place < slots.count else { break }
            run += slots[place].longestWord
            if isJoined { longest = max(longest, run) }
        }
        limits.otherHexLength = max(limits.otherHexLength, longest)
    }
}
