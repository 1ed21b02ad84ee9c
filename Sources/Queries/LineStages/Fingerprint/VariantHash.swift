import LineReading
import LogModel

/// Hashes each phrase of a message into its own digits, which ``ErrorFamily`` compares.
///
///     failed to send | mail | to ann | after a timeout   →   3fa9 | 1c | 07 | e52, and five of all
struct VariantHash {
    private var parts: SIMD4<UInt64>
    private var whole: UInt64
    private var partIndex: Int
    /// The number of words after the first part.
    private var laterWords = 0

    /// Different errors share these words, so they do not end a phrase.
    private static let commonWords = Vocabulary(
        """
        a an the to of for in on at by with from while when during is was are has have be been \
        not no could can cannot can't couldn't unable failed failure error exception warning \
        fatal unexpected unhandled uncaught occurred internal server php sqlstate api
        """)

    /// - Parameter isFirstPart: whether the place is specific enough to begin a family.
    init(place: UInt64 = 0, isFirstPart: Bool = false) {
        parts = SIMD4(repeating: place)
        whole = place.byteSwapped
        partIndex = isFirstPart ? 1 : 0
    }

    static func isCommon(_ word: LineText) -> Bool {
        commonWords.contains(word) || word.hasExceptionSuffix
    }

    mutating func add(word: LineText) {
        whole.mix(word)
        parts[partIndex].mix(word)
        if partIndex > 0 { laterWords += 1 }
        if partIndex < 3 && !Self.isCommon(word) { partIndex += 1 }
    }

    /// Messages that differ only in names have all their phrases in common.
    mutating func add(name: LineText) { whole.mix(name) }

    func variant(of fingerprint: UInt64) -> UInt64 {
        // `Login failed` and `Payment failed` share too little to be one message.
        let rest = laterWords < 2 ? parts[3] &+ parts[0] : parts[3]
        var variant = parts[0] & ErrorFamily.Part.first.rawValue
        variant |= parts[1] & ErrorFamily.Part.second.rawValue
        variant |= parts[2] & ErrorFamily.Part.third.rawValue
        variant |= rest & ErrorFamily.Part.rest.rawValue
        return variant | (whole ^ fingerprint) & ErrorFamily.Part.whole.rawValue
    }
}

extension UInt64 {
    /// Continues this hash with the text.
    mutating func mix(_ text: LineText) { self = KeyedHash.stable(text.buffer, seed: self) }
}
