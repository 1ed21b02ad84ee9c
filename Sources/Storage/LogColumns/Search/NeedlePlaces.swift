import LogScan

/// How a needle can lie in texts with slots between them: a template, or a value with a shape.
///
/// Inside one slot it can always lie; here are the other ways.
struct NeedlePlaces: Sendable {
    /// A part of the needle in a slot that the needle begins in, ends in, or goes over.
    struct Piece: Equatable, Sendable {
        var slot: Int
        var range: Range<Int>
        /// It is all of the value.
        var isWhole: Bool
        var stamp: NeedleStamp
    }

    /// A text holds the needle.
    private(set) var isInText = false
    /// Each is a way to lie across the border of a text and slots: all of its pieces must be possible.
    private(set) var alignments: [[Piece]] = []
    /// Nothing was ruled out: too many ways, or letters that fold to several bytes.
    private(set) var isOpen = false

    /// The maximum number of alignments in a template. A needle with quotes has a few at every quoted slot, which statistics rule out.
    private static func alignmentsMax(texts: Int) -> Int { 64 + 4 * texts }

    /// Marks the bytes that match one of the needle.
    static func bytes(of needle: LineNeedle) -> [Bool] {
        var bytes = [Bool](repeating: false, count: 256)
        for byte in needle.bytes {
            bytes[Int(byte)] = true
            if needle.isFolded && byte &- 97 < 26 { bytes[Int(byte & 0xDF)] = true }
        }
        return bytes
    }

    /// - Parameters:
    ///   - bytes: see ``bytes(of:)``.
    ///   - template: the texts one behind the other, with zero bytes between them.
    ///   - tokenSlots: see ``LineTemplate/tokenSlots()``.
    init(_ needle: LineNeedle, _ bytes: [Bool], template: [UInt8], tokenSlots: () -> Int = { 0 }, texts: () -> [[UInt8]]) {
        if needle.meetsSigns && template.reduce(0, |) >= 0x80 && Self.mayHaveFoldingSign(template) {
            isOpen = true
            return
        }
        // Without a zero byte it cannot lie across the border of two texts.
        isInText =
            needle.bytes.contains(0)
            ? texts().contains { $0.withUnsafeBytes { LineSearch.holds(.needle(needle), $0) } }
            : template.withUnsafeBytes { LineSearch.holds(.needle(needle), $0) }
        // Most needles have none of the bytes that border on slots.
        var touchesSlots = false
        LineTemplate.forEachSlot(of: template) { at in
            if at > 0 && bytes[Int(template[at - 1])] && Self.mayMatch(from: at - 1, step: -1, in: template, needle) { touchesSlots = true }
            if at + 1 < template.count && bytes[Int(template[at + 1])] && Self.mayMatch(from: at + 1, step: 1, in: template, needle) {
                touchesSlots = true
            }
        }
        guard touchesSlots else { return }
        var finder = Finder(needle: needle.bytes, isFolded: needle.isFolded, texts: texts(), tokenSlots: tokenSlots())
        finder.run(bytes)
        alignments = finder.found
        isOpen = !finder.hasRoom
    }

    /// A part of a sign may also be in a slot.
    private static func mayHaveFoldingSign(_ template: [UInt8]) -> Bool {
        var found = template.withUnsafeBytes(LineSearch.hasFoldingSign)
        LineTemplate.forEachSlot(of: template) { at in
            for sign in LineNeedle.foldingSigns {
                if at > 0 && sign.dropLast().contains(template[at - 1]) { found = true }
                if at + 1 < template.count && sign.dropFirst().contains(template[at + 1]) { found = true }
            }
        }
        return found
    }

    /// Whether the text beside a slot agrees with a part of the needle, read away from the slot until the needle ends or another slot begins.
    private static func mayMatch(from start: Int, step: Int, in template: [UInt8], _ needle: LineNeedle) -> Bool {
        needle.bytes.indices.contains { first in
            var (inText, inNeedle) = (start, first)
            while needle.bytes.indices.contains(inNeedle) && template.indices.contains(inText) && template[inText] != 0 {
                // Ignoring case only admits more.
                if template[inText] | 0x20 != needle.bytes[inNeedle] | 0x20 { return false }
                inText += step
                inNeedle += step
            }
            return true
        }
    }

    init(_ needle: LineNeedle, in texts: [[UInt8]]) {
        self.init(needle, Self.bytes(of: needle), template: Array(texts.joined(separator: [0]))) { texts }
    }

    private struct Finder {
        let needle: [UInt8]
        let isFolded: Bool
        let texts: [[UInt8]]
        let tokenSlots: Int
        var found: [[Piece]] = []

        var hasRoom: Bool { found.count < NeedlePlaces.alignmentsMax(texts: texts.count) }

        func piece(_ range: Range<Int>, in slot: Int, isWhole: Bool) -> Piece {
            Piece(slot: slot, range: range, isWhole: isWhole, stamp: NeedleStamp(needle[range], isFolded: isFolded))
        }

        /// A token has no space or double quote.
        func mayHold(_ range: Range<Int>, in slot: Int) -> Bool {
            let quote = UInt8(ascii: "\"")
            return slot >= tokenSlots || texts[slot].last == quote || !needle[range].contains { $0 == 0x20 || $0 == quote }
        }

        func equal(_ text: UInt8, _ byte: UInt8) -> Bool {
            text == byte || isFolded && text &- 65 < 26 && text | 0x20 == byte
        }

        /// - Parameter bytes: marks those of the needle.
        mutating func run(_ bytes: [Bool]) {
            for slot in 0..<texts.count - 1 {
                // It begins in the text before the slot and goes on in the slot.
                let text = texts[slot]
                if let last = text.last, bytes[Int(last)] {
                    for from in max(0, text.count - needle.count + 1)..<text.count
                    where matches(text, from, at: 0, count: text.count - from) {
                        enter(slot, at: text.count - from, [])
                    }
                }
                // It begins in the slot and goes on in the text behind it.
                let next = texts[slot + 1]
                if let first = next.first, bytes[Int(first)], needle.count > 1 {
                    for at in 1..<needle.count where equal(first, needle[at]) && mayHold(0..<at, in: slot) {
                        pass(slot + 1, at: at, [piece(0..<at, in: slot, isWhole: false)])
                    }
                }
            }
        }

        func matches(_ text: [UInt8], _ from: Int, at: Int, count: Int) -> Bool {
            for offset in 0..<count where !equal(text[from + offset], needle[at + offset]) { return false }
            return true
        }

        /// Needle byte `at` is the first in the slot.
        mutating func enter(_ slot: Int, at: Int, _ pieces: [Piece]) {
            guard slot < texts.count - 1, hasRoom else { return }
            if mayHold(at..<needle.count, in: slot) { found.append(pieces + [piece(at..<needle.count, in: slot, isWhole: false)]) }
            guard let first = texts[slot + 1].first else { return }
            for end in at..<needle.count where equal(first, needle[end]) && mayHold(at..<end, in: slot) {
                pass(slot + 1, at: end, pieces + [piece(at..<end, in: slot, isWhole: true)])
            }
        }

        /// Needle byte `at` is the first of the text.
        mutating func pass(_ number: Int, at: Int, _ pieces: [Piece]) {
            let text = texts[number]
            let count = min(text.count, needle.count - at)
            guard count > 0, matches(text, 0, at: at, count: count), hasRoom else { return }
            if at + count == needle.count {
                found.append(pieces)
            } else {
                enter(number, at: at + count, pieces)
            }
        }
    }
}
