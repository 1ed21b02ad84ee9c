/// Byte strings, each held once, numbered in the order in which they came. Where dictionaries hash bytes one by one, this takes them as a whole.
public struct NumberedTexts: Sendable {
    public private(set) var texts = ByteTexts()
    private var index = HashIndex()
    /// What ``number(ofRepeating:)`` answered last.
    private var last = -1

    public init() {}

    public var count: Int { texts.count }

    /// The number of a text, which may be a new one.
    public mutating func number(of text: UnsafeRawBufferPointer) -> (number: Int, isNew: Bool) {
        let hash = KeyedHash.of(text)
        if let known = index.number(hash, where: { isText($0, text) }) { return (known, false) }
        index.add(hash)
        texts.append(text)
        return (texts.count - 1, true)
    }

    /// The same of a text that often is the one before.
    public mutating func number(ofRepeating text: UnsafeRawBufferPointer) -> Int {
        if last < 0 || !isText(last, text) { last = number(of: text).number }
        return last
    }

    public func isText(_ number: Int, _ text: UnsafeRawBufferPointer) -> Bool { texts.withBytes(number) { ByteOrder.areEqual($0, text) } }
}
