import Glibc

/// Byte strings, each held once, numbered in the order in which they came. Where dictionaries hash bytes one by one, this takes them as a whole.
public struct NumberedTexts: Sendable {
    private var texts = ByteTexts()
    private var index = HashIndex()

    public init() {}

    public var count: Int { texts.count }

    /// The number of a text, which may be a new one.
    public mutating func number(of text: UnsafeRawBufferPointer) -> (number: Int, isNew: Bool) {
        let hash = KeyedHash.of(text)
        let known = texts.bytes.withUnsafeBytes { bytes in
            index.number(hash) { number in
                let range = texts.range(number)
                return range.count == text.count
                    && (text.isEmpty || memcmp(bytes.baseAddress! + range.lowerBound, text.baseAddress!, text.count) == 0)
            }
        }
        if let known { return (known, false) }
        index.add(hash)
        texts.append(text)
        return (texts.count - 1, true)
    }
}
