import CShims
import Glibc
import LogModel
import LogScan

/// Text with slots: how lines of one kind are written.
public struct LineTemplate: Equatable, Sendable {
    public let text: TemplateText
    let slots: Int

    /// With a zero byte for each slot.
    public var bytes: [UInt8] { text.bytes }
    /// Text around the slots, one more than there are slots.
    var texts: [ArraySlice<UInt8>] {
        var texts: [ArraySlice<UInt8>] = []
        texts.reserveCapacity(slots + 1)
        var start = 0
        Self.forEachSlot(of: bytes) { at in
            texts.append(bytes[start..<at])
            start = at + 1
        }
        texts.append(bytes[start...])
        return texts
    }

    public init(_ bytes: [UInt8]) {
        var slots = 0
        Self.forEachSlot(of: bytes) { _ in slots += 1 }
        (text, self.slots) = (TemplateText(bytes), slots)
    }

    /// Calls `body` with the offset of each zero byte.
    @inline(__always)
    static func forEachSlot(of bytes: [UInt8], _ body: (Int) -> Void) {
        bytes.withUnsafeBytes { bytes in
            guard let base = bytes.baseAddress else { return }
            var next = 0
            while let found = memchr(base + next, 0, bytes.count - next) {
                next = UnsafeRawPointer(found) - base + 1
                body(next - 1)
            }
        }
    }

    /// Decodes the templates of a segment. Those that are among `known` share its memory.
    public static func decodeAll(_ reader: inout ByteReader, sharing known: [LineTemplate]) throws(FormatError) -> [LineTemplate] {
        var index = HashIndex(capacity: known.count)
        for template in known { index.add(template.text.hash) }
        return try (0..<reader.elementCount()).map { _ throws(FormatError) in
            let bytes = try reader.bytes(count: reader.varintCount())
            let number = index.number(KeyedHash.of(bytes)) { Bytes.equal(bytes, known[$0].bytes) }
            return number.map { known[$0] } ?? LineTemplate(Array(bytes))
        }
    }

    /// The line as a whole is the one slot: for lines that have no better template.
    static let whole = LineTemplate([0])

    var isWhole: Bool { slots == 1 && bytes.count == 1 }

    /// What names a slot, so that templates that differ in their keys share its column; nil: it has no name. Strings and other scalars of one
    /// key differ in it, and so do the occurrences of a key in one line.
    var slotNames: [[UInt8]?] {
        if isWhole { return [[]] }
        var seen: [[UInt8]: UInt8] = [:]
        return texts.dropLast().map { text in
            guard let name = Self.name(before: Array(text)), seen[name, default: 0] < .max else { return nil }
            seen[name, default: 0] += 1
            let isScalar = text.last == UInt8(ascii: ":") || text.last == UInt8(ascii: " ")
            return name + [seen[name, default: 0], isScalar ? 1 : 0]
        }
    }

    /// The slot of this name in a template of ``MetadataText``.
    func metadataSlot(_ name: [UInt8]) -> Int? {
        let key = [MetadataText.valueEnd] + name + [MetadataText.nameEnd, 0]
        if bytes.starts(with: key.dropFirst()) { return 0 }
        let at = bytes.withUnsafeBytes { bytes in
            key.withUnsafeBytes { shim_find(bytes.baseAddress, bytes.count, 0, $0.baseAddress, $0.count) }
        }
        return at < 0 ? nil : bytes[..<at].count { $0 == 0 }
    }

    /// `…,"status":` → `status`; `… level=` and `… msg="` → `level`, `msg`.
    private static func name(before text: [UInt8]) -> [UInt8]? {
        var end = text.count
        if text.last == MetadataText.nameEnd {
            return Array(text[((text.firstIndex(of: MetadataText.valueEnd) ?? -1) + 1)..<(end - 1)])
        }
        if end > 0 && text[end - 1] == UInt8(ascii: "\"") { end -= 1 }
        // The quote of a nested line is escaped.
        if end > 0 && end < text.count && text[end - 1] == UInt8(ascii: "\\") { end -= 1 }
        if end > 1 && text[end - 1] == UInt8(ascii: "=") {
            var start = end - 1
            while start > 0 && text[start - 1] > 32 && text[start - 1] != UInt8(ascii: "\"") && text[start - 1] != UInt8(ascii: "(") {
                start -= 1
            }
            return start < end - 1 ? Array(text[start..<end - 1]) : nil
        }
        while end > 0 && text[end - 1] == UInt8(ascii: " ") { end -= 1 }
        guard end > 2, text[end - 1] == UInt8(ascii: ":"), text[end - 2] == UInt8(ascii: "\""),
            let quote = text[..<(end - 2)].lastIndex(of: UInt8(ascii: "\""))
        else { return nil }
        return Array(text[(quote + 1)..<(end - 2)])
    }
}
