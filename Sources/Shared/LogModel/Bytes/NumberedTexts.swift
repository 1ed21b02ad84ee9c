import CShims

/// Byte strings, each held once, numbered in the order in which they came. Where dictionaries hash bytes one by one, this takes them as a whole.
public struct NumberedTexts: Sendable {
    public private(set) var texts = ByteTexts()
    private var index = HashIndex()
    /// What ``number(ofRepeating:)`` answered last.
    private var last = -1

    /// The processor has about so many loads in flight.
    private static let prefetchedMax = 32

    public init() {}

    public var count: Int { texts.count }

    /// The number of a text, which may be a new one.
    public mutating func number(of text: UnsafeRawBufferPointer) -> (number: Int, isNew: Bool) {
        number(of: text, hash: KeyedHash.of(text))
    }

    /// The numbers of some texts of a batch. In a large table, their lookups wait for memory together.
    public mutating func numbers(of batch: ByteTexts, at places: [Int]) -> [Int] {
        batch.bytes.withUnsafeBytes { bytes in
            func text(_ lane: Int) -> UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: bytes[batch.range(places[lane])]) }
            // Each is a hash until it is looked up.
            var numbers = places.indices.map { KeyedHash.of(text($0)) }
            for start in stride(from: 0, to: places.count, by: Self.prefetchedMax) {
                let lanes = start..<min(places.count, start + Self.prefetchedMax)
                for lane in lanes { index.prefetch(numbers[lane]) }
                for lane in lanes {
                    guard let likely = index.number(numbers[lane], where: { _ in true }) else { continue }
                    texts.withBytes(likely) { if let text = $0.baseAddress { shim_prefetch(text) } }
                }
                for lane in lanes { numbers[lane] = number(of: text(lane), hash: numbers[lane]).number }
            }
            return numbers
        }
    }

    @inline(__always)
    private mutating func number(of text: UnsafeRawBufferPointer, hash: Int) -> (number: Int, isNew: Bool) {
        if let known = index.number(hash, where: { isText($0, text) }) { return (known, false) }
        index.add(hash)
        texts.append(atMost: text.count) { out in
            UnsafeMutableRawBufferPointer(start: out, count: text.count).copyMemory(from: text)
            return text.count
        }
        return (texts.count - 1, true)
    }

    /// The same of a text that often is the one before.
    public mutating func number(ofRepeating text: UnsafeRawBufferPointer) -> Int {
        if last < 0 || !isText(last, text) { last = number(of: text).number }
        return last
    }

    public func isText(_ number: Int, _ text: UnsafeRawBufferPointer) -> Bool { texts.withBytes(number) { ByteOrder.areEqual($0, text) } }
}
