import LogModel
import LogScan

/// The names of slots. Slots of one name share a column, and no template has a name twice.
extension LineTemplate {
    /// A slot without a key is named after so many bytes before and after it.
    private static let contextBytes = (before: 20, after: 3)

    /// By slot, a hash of its name. It is valid only within this process.
    public var slotNames: [Int] {
        if isWhole { return [0] }
        var names: [Int] = []
        names.reserveCapacity(slots)
        var occurrences: [Int: Int] = [:]
        var start = 0
        bytes.withUnsafeBytes { buffer in
            Self.forEachSlot(of: bytes) { place in
                let base = baseName(of: place, after: start, in: buffer) ?? text.hash
                let occurrence = occurrences[base, default: 0]
                occurrences[base] = occurrence + 1
                names.append(withUnsafeBytes(of: (base, occurrence)) { KeyedHash.of($0) })
                start = place + 1
            }
        }
        return names
    }

    /// Strings and other scalars of one key differ in it. Nil: the slot shares no column.
    ///
    /// - Parameter start: the end of the slot before.
    private func baseName(of slot: Int, after start: Int, in bytes: UnsafeRawBufferPointer) -> Int?
    {
        let before = UnsafeRawBufferPointer(rebasing: bytes[start..<slot])
        if let key = Self.key(before: before) {
            let isScalar = before.last == UInt8(ascii: ":") || before.last == UInt8(ascii: " ")
            let isQuoted = text.isShape && before.last == UInt8(ascii: "\"")
            let hash = KeyedHash.of(UnsafeRawBufferPointer(rebasing: before[key]))
            return hash &+ (isScalar ? 1 : isQuoted ? 2 : 0)
        }
        guard text.isShape else { return nil }
        let first = max(0, slot - Self.contextBytes.before)
        let end = min(bytes.count, slot + 1 + Self.contextBytes.after)
        return KeyedHash.of(UnsafeRawBufferPointer(rebasing: bytes[first..<end])) &+ (slot - first)
    }

    /// `…,"status":` → `status`; `… level=` and `… msg="` → `level`, `msg`.
    private static func key(before text: UnsafeRawBufferPointer) -> Range<Int>? {
        let quote = UInt8(ascii: "\"")
        var end = text.count
        if text.last == MetadataText.nameEnd {
            return min(end - 1, (text.firstIndex(of: MetadataText.valueEnd) ?? -1) + 1)..<end - 1
        }
        if end > 0 && text[end - 1] == quote { end -= 1 }
        // The quote of a nested line is escaped.
        if end > 0 && end < text.count && text[end - 1] == UInt8(ascii: "\\") { end -= 1 }
        if end > 1 && text[end - 1] == UInt8(ascii: "=") {
            let last = text[..<(end - 1)].lastIndex { byte in
                byte <= 0x20 || byte == quote || byte == UInt8(ascii: "(")
            }
            let start = (last ?? -1) + 1
            return start < end - 1 ? start..<end - 1 : nil
        }
        while end > 0 && text[end - 1] == UInt8(ascii: " ") { end -= 1 }
        guard end > 2, text[end - 1] == UInt8(ascii: ":"), text[end - 2] == quote,
            let opening = text[..<(end - 2)].lastIndex(of: quote)
        else { return nil }
        return opening + 1..<end - 2
    }
}
