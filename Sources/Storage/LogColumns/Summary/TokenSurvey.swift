import LogModel
import LogScan

/// Collects the ``Tokens`` of a block that was just encoded.
struct TokenSurvey {
    typealias Flags = SegmentSummary.Texts.Flags

    private static let nonHexLetters: ByteClasses = [.lower, .upper]
    private static let letters = nonHexLetters.union([.lowerHex, .upperHex])
    private static let prefixes = letters.union([.dash, ByteClasses("_".utf8)])
    /// Random text has about as many words as bytes. They are indexed only if they add at most this share to their block.
    private static let blockBytesPerFilterByte = 20

    /// The kinds of tokens of which none was missed. A folding sign is a letter to a search, but not to ``Tokens``.
    private var complete: Flags = [.indexedIDs, .indexedWords]
    private var words = RowBits(none: Tokens.wordCodes)
    /// The keys of all shorter IDs with its prefix have been added.
    private var lastID: ShortID?
    private let frames: ColumnFrames

    /// - Parameter keys: gets the short IDs.
    init(_ block: ColumnBlock, keys: inout KeyBuilder) throws(FormatError) {
        frames = block.frames
        for template in block.index.templates {
            let text = block.templates[template.number]
            complete.subtract(Self.crossing(text.texts, template.columns.map { block.index.columns[$0] }))
            examine(constant: text.bytes[...], &keys)
        }
        for column in block.index.columns { try examine(column, &keys) }
    }

    /// Adds the words to the Bloom filter if they are few enough, and returns the kinds of tokens that are indexed.
    func finish(blockBytes: Int, _ keys: inout KeyBuilder) -> Flags {
        let filterBytes = words.population * KeyFilter.bitsPerKey / 8
        guard complete.contains(.indexedWords), filterBytes * Self.blockBytesPerFilterByte <= blockBytes else {
            return complete.subtracting(.indexedWords)
        }
        for code in words.rows { keys.add(Tokens.key(ofWord: Int(code))) }
        return complete
    }

    private mutating func examine(_ column: Column, _ keys: inout KeyBuilder) throws(FormatError) {
        if column.stamp.classes.isDisjoint(with: Self.nonHexLetters.union(.beyondASCII)) { return }
        switch column.form {
        case is TimesForm: break
        case let form as ConstantForm: examine(constant: form.bytes[...], &keys)
        case let form as DictionaryForm: try examine(form.values, &keys)
        case let form as FieldsForm:
            for piece in 0..<form.texts.count { examine(constant: form.texts.bytes[form.texts.range(piece)], &keys) }
            for field in form.fields { try examine(field.column, &keys) }
        case let form as ShapeForm where Self.crossing(form.separators.map { $0[...] }, form.parts).isEmpty:
            for separator in form.separators { examine(constant: separator[...], &keys) }
            for part in form.parts { try examine(part, &keys) }
        case _ where column.dependsOnTimes: complete = []
        default:
            let values = try OpenColumn(column, frames).written { _ in 0 }
            if LineSearch.hasFoldingSign(values.bytes.raw) { complete = [] }
            for value in 0..<values.count { scan(values[value].buffer, &keys) }
        }
    }

    private mutating func examine(constant: ArraySlice<UInt8>, _ keys: inout KeyBuilder) {
        constant.withUnsafeBufferPointer { text in
            if LineSearch.hasFoldingSign(UnsafeRawBufferPointer(text)) { complete = [] }
            scan(text, &keys)
        }
    }

    private mutating func scan(_ text: UnsafeBufferPointer<UInt8>, _ keys: inout KeyBuilder) {
        Tokens.scan(text) { code in
            words.insert(code)
        } id: { id, _ in
            keys.addID(id.key)
            if id.prefix == lastID?.prefix && id.digits <= lastID?.digits ?? 0 { return }
            lastID = id
            for digits in ShortID.digitsMin..<id.digits { keys.addID(id.key(ofLongerThan: digits)) }
        }
    }

    /// Returns the kinds of tokens that may lie across a border, in constant texts with a slot between each two.
    private static func crossing(_ constants: [ArraySlice<UInt8>], _ slots: [Column]) -> Flags {
        var found: Flags = []
        var before: ByteClasses = []
        var mayBeInID = false
        func pass(first: ByteClasses, last: ByteClasses, mayBeEmpty: Bool) {
            if !before.isDisjoint(with: letters) && !first.isDisjoint(with: letters) { found.insert(.indexedWords) }
            let continuesPrefix = !before.isDisjoint(with: prefixes) && !first.isDisjoint(with: prefixes)
            if mayBeInID && (continuesPrefix || first.contains(.digit)) { found.insert(.indexedIDs) }
            if before.contains(.beyondASCII) && first.contains(.beyondASCII) { found = [.indexedIDs, .indexedWords] }
            before = mayBeEmpty ? before.union(last) : last
        }
        for (place, text) in constants.enumerated() {
            pass(first: ByteClasses(text.prefix(1)), last: ByteClasses(text.suffix(1)), mayBeEmpty: text.isEmpty)
            let tail = text.reversed().prefix { ByteClasses(CollectionOfOne($0)).isSubset(of: prefixes.union(.digit)) }
            mayBeInID = !ByteClasses(tail).isDisjoint(with: nonHexLetters) || mayBeInID && tail.count == text.count
            guard place < slots.count else { break }
            let stamp = slots[place].stamp
            pass(first: stamp.classes, last: stamp.classes, mayBeEmpty: stamp.shortest == 0)
            mayBeInID = mayBeInID || !stamp.classes.isDisjoint(with: nonHexLetters)
        }
        return found
    }
}
