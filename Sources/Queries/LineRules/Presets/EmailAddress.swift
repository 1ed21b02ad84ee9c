/// E-mail addresses whose domain ends in a name of letters.
enum EmailAddress {
    private static let localBytes = ByteSet("._+-#", alphanumeric: true)
    /// Endings of systemd's units (`getty@tty1.service`) and of assets (`logo@2x.png`).
    private static let otherEndings: [StaticString] = ["service", "socket", "slice", "timer", "png", "jpg", "svg", "webp", "js", "css"]
    private static let topLevelBytesMin = 2
    private static let localBytesMax = 64
    private static let literalBytes = ByteSet(".:", alphanumeric: true)

    /// - Parameter at: the position of `@`.
    static func find(in text: UnsafeRawBufferPointer, at: Int) -> Range<Int>? {
        guard let end = endOfDomain(in: text, from: at + 1) else { return nil }
        if text.has("\"", at: at - 1) {
            // `"ann lee"@example.com`
            let opening = text[max(0, at - localBytesMax)..<at - 1].lastIndex(of: UInt8(ascii: "\""))
            return opening.flatMap { text[$0 + 1].isAlphanumeric && text.byte(at - 2).isAlphanumeric ? $0..<end : nil }
        }
        var start = at
        while at - start < localBytesMax && isThreeByteLetter(text, at: start - 3) { start -= 3 }
        while true {
            let isApostrophe = text.has("'", at: start - 1) && text.byte(start - 2).isLetter && text.byte(start).isLetter
            if localBytes.contains(text.byte(start - 1)) || isApostrophe {
                start -= 1
            } else if isTwoByteLetter(text, at: start - 2) {
                start -= 2
            } else {
                break
            }
        }
        while text.has(".", at: start) { start += 1 }
        // `git@example.com:shop/api.git`
        if at - start == "git".utf8.count && text.has(word: "git", at: start) && text.has(":", at: end) { return nil }
        return start < at ? start..<end : nil
    }

    private static func endOfDomain(in text: UnsafeRawBufferPointer, from start: Int) -> Int? {
        if text.has("[", at: start) {
            // `ann@[192.0.2.1]`
            let end = text.end(of: literalBytes, from: start + 1, limit: localBytesMax)
            return text.has("]", at: end) && text.byte(start + 1).isDigit && end - start > "[0.0.0".utf8.count ? end + 1 : nil
        }
        var topLevel: Range<Int>?
        var wordStart = start
        while true {
            var at = wordStart
            var hasDigit = false
            // Only the first two labels, since a sentence may follow the address without a space.
            while topLevel == nil && isThreeByteLetter(text, at: at) { at += 3 }
            while text.byte(at).isAlphanumeric || isTwoByteLetter(text, at: at) {
                hasDigit = hasDigit || text[at].isDigit
                at += text[at].isAlphanumeric ? 1 : 2
            }
            let followsDot = text.has(".", at: wordStart - 1)
            if followsDot && !hasDigit && at - wordStart >= topLevelBytesMin { topLevel = wordStart..<at }
            if followsDot && text.has(word: "xn--", at: wordStart) {
                at = text.end(of: .alphanumeric, from: wordStart + "xn--".utf8.count, limit: localBytesMax)
                topLevel = wordStart..<at
            }
            guard text.has("-", at: at) || text.has(".", at: at) && at > wordStart else { break }
            wordStart = at + 1
        }
        guard let topLevel else { return nil }
        let isOther = otherEndings.contains { $0.utf8CodeUnitCount == topLevel.count && text.has(word: $0, at: topLevel.lowerBound) }
        return isOther ? nil : topLevel.upperBound
    }

    /// Indic scripts, kana, Chinese characters and Hangul. Some have no spaces, so they count only next to the `@` or a dot.
    private static func isThreeByteLetter(_ text: UnsafeRawBufferPointer, at: Int) -> Bool {
        let isKana = text.byte(at) == 0xE3 && text.byte(at + 1) > 0x80
        return (text.byte(at) == 0xE0 || isKana || (0xE4...0xED).contains(text.byte(at))) && text.byte(at + 2) & 0xC0 == 0x80
    }

    /// Accented Latin, Greek and Cyrillic letters.
    private static func isTwoByteLetter(_ text: UnsafeRawBufferPointer, at: Int) -> Bool {
        (0xC3...0xDF).contains(text.byte(at)) && text.byte(at + 1) & 0xC0 == 0x80
    }
}
