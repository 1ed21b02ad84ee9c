/// The little-endian words of a ``GoDecimal``. The first four, which hold 77 digits, need no allocation.
struct DecimalWords: RandomAccessCollection, MutableCollection {
    private static let inlineCount = 4

    private var low = SIMD4<UInt64>()
    private var high: [UInt64] = []
    private(set) var endIndex = 0

    init() {}

    init(_ word: UInt64) { append(word) }

    var startIndex: Int { 0 }

    subscript(index: Int) -> UInt64 {
        get { index < Self.inlineCount ? low[index] : high[index - Self.inlineCount] }
        set { if index < Self.inlineCount { low[index] = newValue } else { high[index - Self.inlineCount] = newValue } }
    }

    mutating func append(_ word: UInt64) {
        if endIndex < Self.inlineCount { low[endIndex] = word } else { high.append(word) }
        endIndex += 1
    }

    /// Removes leading zeros.
    mutating func trim() {
        while last == 0 {
            endIndex -= 1
            if endIndex >= Self.inlineCount { high.removeLast() }
        }
    }
}
