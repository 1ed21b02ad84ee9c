/// Long words of texts, as a few hashes each: a needle with a long word asks for hashes that every text with that word has left.
///
/// Of each sixteen bytes in a row inside of a word, the eight whose hash is the smallest are kept (minimizers: Roberts et al., "Reducing storage
/// requirements for biological sequence comparison", 2004). Which they are depends on these sixteen bytes alone, so needle and text agree.
/// Words are runs of ASCII letters and digits; letters count in lower case.
enum WordGrams {
    static let windowBytes = 16
    private static let gramBytes = 8
    private static let salt: UInt64 = 0x5851_F42D_4C95_7F2D

    /// Calls `visit` with the hashes of all long words, the same one not twice in a row. It answers false to end.
    static func visit(_ text: UnsafePointer<UInt8>, _ count: Int, _ visit: (UInt64) -> Bool) {
        if count < windowBytes { return }
        var start = 0
        while start + windowBytes <= count {
            // Backward from the end of the window, so that most bytes of short words are skipped.
            var (first, end) = (start + windowBytes, start + windowBytes)
            while first > start && isWord(text[first - 1]) { first -= 1 }
            if first > start {
                start = first
                continue
            }
            while end < count && isWord(text[end]) { end += 1 }
            if !word(text + start, end - start, visit) { return }
            start = end + 1
        }
    }

    private static func isWord(_ byte: UInt8) -> Bool { byte &- 48 < 10 || (byte | 0x20) &- 97 < 26 }

    private static func word(_ text: UnsafePointer<UInt8>, _ count: Int, _ visit: (UInt64) -> Bool) -> Bool {
        let grams = windowBytes - gramBytes + 1
        var (before, least, leastAt): (UInt64?, UInt64, Int) = (nil, .max, -1)
        for window in 0...(count - windowBytes) {
            // Only the last gram is new, unless the smallest has left the window.
            let isStale = leastAt < window
            if isStale { least = .max }
            for gram in (isStale ? window : window + grams - 1)..<window + grams {
                let hash = hash(text + gram)
                (least, leastAt) = hash <= least ? (hash, gram) : (least, leastAt)
            }
            if least != before && !visit(least) { return false }
            before = least
        }
        return true
    }

    @inline(__always)
    private static func hash(_ gram: UnsafePointer<UInt8>) -> UInt64 {
        // Digits have the bit that makes letters small.
        ByteHash.mix((UInt64(bigEndian: UnsafeRawPointer(gram).loadUnaligned(as: UInt64.self)) | 0x2020_2020_2020_2020) ^ salt)
    }
}
