import LogModel

/// Numbers different byte strings in the order of their first appearance.
struct TextNumbers {
    private(set) var texts = ByteTexts()
    private var index = HashIndex()

    var count: Int { texts.count }

    func known(_ text: UnsafeRawBufferPointer) -> Int? { find(text, KeyedHash.of(text)) }

    mutating func number(_ text: UnsafeRawBufferPointer) -> Int {
        let hash = KeyedHash.of(text)
        if let known = find(text, hash) { return known }
        index.add(hash)
        texts.append(text)
        return count - 1
    }

    private func find(_ text: UnsafeRawBufferPointer, _ hash: Int) -> Int? {
        index.number(hash) { number in texts.withBytes(number) { Bytes.equal($0, text) } }
    }
}
