import LogModel
import LogScan

/// Reads the values of a new block that may hold addresses or escapes.
struct ValueSurvey {
    private static let addressDots = 3

    private(set) var flags: SegmentSummary.Texts.Flags = []
    private let frames: ColumnFrames

    init(_ frames: ColumnFrames) { self.frames = frames }

    /// - Parameter keys: gets the addresses.
    mutating func examine(_ column: Column, _ keys: inout KeyBuilder) throws(FormatError) {
        if let form = column.form as? FieldsForm {
            for field in form.fields { try examine(field.column, &keys) }
            return
        }
        let mayHaveAddresses = column.stamp.classes.contains(.digit) && Self.dotsMax(column) >= Self.addressDots
        let mayHaveEscapes = column.stamp.classes.contains(.backslash) && !flags.contains(.escapes)
        guard mayHaveAddresses || mayHaveEscapes else { return }
        // Parts need not be put together if nothing can lie across them.
        if let form = column.form as? ShapeForm, Self.flags(ofConstant: ArraySlice(form.separators.joined(separator: [0]))).isEmpty {
            for part in form.parts { try examine(part, &keys) }
            return
        }
        guard !column.dependsOnTimes else { return flags.formUnion([.unindexedAddresses, .escapes]) }
        let values = try distinctValues(column)
        if mayHaveAddresses {
            for value in 0..<values.count { AddressKeys.forEach(in: values[value].buffer) { keys.addID($0) } }
        }
        if mayHaveEscapes && (0..<values.count).contains(where: { Self.hasEscape(values[$0].buffer) }) { flags.insert(.escapes) }
    }

    /// Flags constant text, with zero bytes for slots, that may be a part of an address or of an escape.
    static func flags(ofConstant text: ArraySlice<UInt8>) -> SegmentSummary.Texts.Flags {
        let dot = UInt8(ascii: ".")
        var flags: SegmentSummary.Texts.Flags = []
        text.withUnsafeBufferPointer { text in
            for at in text.indices where text[at] == dot || AddressKeys.isDigit(text[at]) {
                let before = at > 0 ? text[at - 1] : .max
                let after = at + 1 < text.count ? text[at + 1] : .max
                let isInnerDot = (before == 0 || AddressKeys.isDigit(before)) && (after == 0 || AddressKeys.isDigit(after))
                if text[at] == dot ? isInnerDot : before == 0 || after == 0 { flags.insert(.unindexedAddresses) }
            }
            guard text.contains(UInt8(ascii: "\\")) else { return }
            for constant in text.split(separator: 0) where hasEscape(UnsafeBufferPointer(rebasing: constant)) { flags.insert(.escapes) }
        }
        return flags
    }

    /// Each value at least once.
    private func distinctValues(_ column: Column) throws(FormatError) -> StoredTexts {
        let open = try OpenColumn((column.form as? DictionaryForm)?.values ?? column, frames)
        if let cursor = open.plain, cursor.kind == .constant { return cursor.texts }
        return try open.written { _ in 0 }
    }

    /// The maximum number of dots in a value, as far as it matters.
    private static func dotsMax(_ column: Column) -> Int {
        guard column.stamp.classes.contains(.dot) else { return 0 }
        switch column.form {
        case is DecimalsForm, is TimesForm, is ClockForm: return 1
        case let form as ShapeForm:
            return form.parts.reduce(form.separators.joined().count { $0 == UInt8(ascii: ".") }) { $0 + dotsMax($1) }
        default: return addressDots
        }
    }

    /// Whether a text has `\u00XX` for a backslash or a byte of a ``ValueLiteral``, or ends in the beginning of one.
    private static func hasEscape(_ value: UnsafeBufferPointer<UInt8>) -> Bool {
        let (backslash, start) = (UInt8(ascii: "\\"), "u00".utf8)
        for at in value.indices where value[at] == backslash {
            if at + 1 < value.count && value[at + 1] != UInt8(ascii: "u") { continue }
            guard zip(value[(at + 1)...], start).allSatisfy({ $0 == $1 }) else { continue }
            let digits = value[(at + 1)...].dropFirst(start.count).prefix(2)
            guard digits.count == 2 else { return true }
            guard let byte = UInt8(String(decoding: digits, as: UTF8.self), radix: 16) else { continue }
            if byte == backslash || ValueLiteral.isAllowed(byte) { return true }
        }
        return false
    }
}
