/// A set of words that ignores case and punctuation: `stacktrace` also matches `stack_trace` and
/// `stackTrace`.
public struct Vocabulary: Sendable {
    private let hashes: [UInt64]
    /// A bit for the first and last letter of each word, which rules out most other words.
    private var filter = SIMD4<UInt64>()
    private static let wordBytesMax = 24

    public init(_ words: String) {
        let words = words.utf8.filter { !Self.isIgnored($0) }.split(separator: 0x20)
        hashes = words.map(Self.hash)
        for word in words {
            let bit = Self.bit(word[word.startIndex], word[word.endIndex - 1])
            filter[bit >> 6] |= 1 &<< UInt64(bit)
        }
    }

    public func contains(_ word: LineText) -> Bool {
        let word = word.buffer
        guard word.count <= Self.wordBytesMax,
            let first = word.first(where: { !Self.isIgnored($0) }),
            let last = word.last(where: { !Self.isIgnored($0) })
        else { return false }
        let bit = Self.bit(first, last)
        return filter[bit >> 6] &>> UInt64(bit) & 1 == 1 && hashes.contains(Self.hash(word))
    }

    private static func bit(_ first: UInt8, _ last: UInt8) -> Int {
        Int((first | 0x20) &* 29 &+ (last | 0x20))
    }

    static func isIgnored(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: ".") || byte == UInt8(ascii: "_") || byte == UInt8(ascii: "-")
    }

    static func hash(_ word: some Sequence<UInt8>) -> UInt64 {
        var hash: UInt64 = 1
        for byte in word where !isIgnored(byte) {
            hash = (hash ^ UInt64(byte | 0x20)) &* 0x100_0000_01B3
        }
        return hash
    }
}
