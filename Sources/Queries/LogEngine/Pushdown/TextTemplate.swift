import LineReading
import LogModel
import LogScan

/// Finds the conditions under which ``TextParts`` cuts all lines of a template as it cuts one, for
/// text that is no shape: a line that is nested in JSON, or one of a segment before version 8.
///
/// Relies on how storage cuts such text: a slot is a quoted string, what follows `=` in a word, or a
/// word without brackets and separators.
struct TextTemplate {
    private static let quote = UInt8(ascii: "\"")
    private static let apostrophe = UInt8(ascii: "'")
    private static let equalsSign = UInt8(ascii: "=")

    /// Statistics prove this only of ASCII, which has no wide punctuation.
    private static let plainASCII = SlotRule.both(.plain(orEmpty: true), .notEnding(0x80))
    /// A value that is read must be all of its slot.
    private static let whole = ValueRule(sufficient: plainASCII) { TextParts.isWholeValue($0) }
    /// Any other must have no pair in it, and begin no quoted text.
    private static let withoutPairs = ValueRule(sufficient: .plain(orEmpty: true)) { value in
        let isInert =
            value.first?.isOne(of: "'>") != true
            && value.allSatisfy { $0 > 0x20 && $0 != quote && $0 != equalsSign }
        return isInert || TextParts.isWholeValue(value)
    }
    private static let withoutApostrophe = ValueRule(sufficient: .plain(orEmpty: true)) { value in
        !value.contains { $0.isOne(of: "'\\") }
    }

    private let text: [UInt8]

    init(_ text: [UInt8]) { self.text = text }

    /// Adds the values of pairs, and lets `object` add those of each object. Returns the objects;
    /// nil if nothing can be said of all lines.
    func read(
        _ line: UnsafeRawBufferPointer, _ found: inout FoundValues, _ view: inout LineView,
        object: (Range<Int>, inout FoundValues, inout LineView) -> Bool
    ) -> [Range<Int>]? {
        if text == [0] {
            view.require(.plain(orEmpty: true), of: 0)
            return []
        }
        // Storage may have cut it as JSON.
        if text.first == UInt8(ascii: "{") { return nil }
        var objects: [Range<Int>] = []
        var singleQuoted: [Range<Int>] = []
        var parts = TextParts(line)
        while let part = parts.next() {
            switch part {
            case .object(let range):
                guard object(range, &found, &view) else { return nil }
                objects.append(range)
            case .pair(let pair):
                if pair.quote == Self.apostrophe { singleQuoted.append(pair.value) }
                guard read(pair, in: line, hasProse: parts.hasProse, &found, &view) else {
                    return nil
                }
            }
        }
        return requireInert(outside: objects, singleQuoted: singleQuoted, &view) ? objects : nil
    }

    private func read(
        _ pair: TextParts.Pair, in line: UnsafeRawBufferPointer, hasProse: Bool,
        _ found: inout FoundValues, _ view: inout LineView
    ) -> Bool {
        let value = text[pair.value]
        // A slot could change the key, or close the quote.
        if text[pair.key].contains(0) { return false }
        if pair.quote == nil && value.first == Self.apostrophe { return false }
        if pair.quote == Self.apostrophe && value.contains(Self.quote) { return false }
        let label = String(
            decoding: Sanitizer.labelName(parent: nil, key: line[pair.key].buffer), as: UTF8.self)
        guard found.labels.contains(label), !value.isEmpty else { return true }
        let slots = value.count { $0 == 0 }
        if pair.quote == nil {
            guard slots <= 1, !value.contains(where: { $0.isOne(of: "([{<,;|&") }) else {
                return false
            }
            let slot = text[..<value.startIndex].count { $0 == 0 }
            if slots == 1 { view.require(.each(Self.whole), of: slot) }
            if slots == 1 && hasProse {
                view.require(
                    .both(.notEnding(UInt8(ascii: ".")), .notEnding(UInt8(ascii: ":"))), of: slot)
            }
        }
        if pair.quote == Self.apostrophe { found.isWritable = false }
        found.add(
            found.value(label, at: pair.value, isVerbatim: !value.contains(UInt8(ascii: "\\"))),
            isJSON: false, &view)
        return true
    }

    /// Requires of each slot that it adds no part and ends none.
    private func requireInert(
        outside objects: [Range<Int>], singleQuoted: [Range<Int>], _ view: inout LineView
    ) -> Bool {
        var slot = 0
        var isInString = false
        var isEscaped = false
        var followsSign = false
        var previous: UInt8 = 0x20
        for (place, byte) in text.enumerated() {
            defer { if byte == 0 { slot += 1 } }
            if objects.contains(where: { $0.contains(place) }) { continue }
            if singleQuoted.contains(where: { $0.contains(place) }) {
                if byte == 0 { view.require(.each(Self.withoutApostrophe), of: slot) }
            } else if isInString {
                if byte == 0 { view.require(.closed, of: slot) }
                isInString = byte != Self.quote || isEscaped
                isEscaped = byte == UInt8(ascii: "\\") && !isEscaped
            } else if byte == 0 {
                view.require(followsSign ? .each(Self.withoutPairs) : .word, of: slot)
            } else {
                // An earlier release has cut an object as text, or a slot is a key.
                let opensObject = byte == Self.quote && previous == UInt8(ascii: "{")
                let hasSlotAsKey = byte == Self.equalsSign && text[..<place].last == 0
                if opensObject || hasSlotAsKey { return false }
                isInString = byte == Self.quote
                followsSign = byte == Self.equalsSign || followsSign && byte > 0x20
            }
            if byte == 0 || byte > 0x20 { previous = byte }
        }
        return !isInString
    }
}
