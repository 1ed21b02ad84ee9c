import LogModel

/// Byte strings, each kept once, and found again by its bytes.
struct DistinctTexts {
    private(set) var texts = ByteTexts()
    private var index = HashIndex()
    /// The number of the text that was asked for last.
    private var last = -1

    var count: Int { texts.count }

    /// The number of the text, a new one if it was not there.
    mutating func number(of text: UnsafeRawBufferPointer) -> Int {
        // Sorted streams repeat most of their labels.
        if last < 0 || !isText(last, text) { last = find(text) }
        return last
    }

    func isText(_ number: Int, _ text: UnsafeRawBufferPointer) -> Bool { texts.withBytes(number) { ByteOrder.areEqual($0, text) } }

    private mutating func find(_ text: UnsafeRawBufferPointer) -> Int {
        let hash = KeyedHash.of(text)
        if let known = index.number(hash, where: { isText($0, text) }) { return known }
        texts.append(text)
        index.add(hash)
        return texts.count - 1
    }
}
