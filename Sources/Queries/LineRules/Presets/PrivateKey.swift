import LogModel

/// Private keys in PEM, OpenSSH and OpenPGP armor.
enum PrivateKey {
    private static let dashes = Array("-----".utf8)
    private static let labelEnds: [StaticString] = ["private key-----", "private key block-----"]
    /// Of PEM and OpenPGP, and of OpenSSH.
    private static let lineLengths = [64, 70]
    private static let encodedRunMin = 16

    /// Returns the text between the BEGIN and END markers, or all that a truncated key has.
    ///
    /// - Parameter at: the position of `KEY`.
    static func body(in text: UnsafeRawBufferPointer, at: Int) -> Range<Int>? {
        guard let label = text.word(of: labelEnds, at: at - "private ".utf8.count) else { return nil }
        let marker = text[max(0, label.lowerBound - "BEGIN ENCRYPTED ".utf8.count)..<label.lowerBound]
        guard marker.indices.contains(where: { text.has(word: "begin", at: $0) }) else { return nil }
        let start = label.upperBound
        var end = Bytes.find(dashes, in: text, from: start) ?? text.count
        if !text.has(word: "-----end", at: end) { end = text[start..<end].firstIndex(where: ValueSyntax.quotes.contains) ?? end }
        // An error message may quote the marker alone.
        let body = text.part(start..<end)
        return Evidence.hasRun(of: encodedRunMin, in: body) || endsWithShortLine(body) ? start..<end : nil
    }

    /// The full lines before it may have been masked one by one.
    private static func endsWithShortLine(_ body: UnsafeRawBufferPointer) -> Bool {
        let lines = body.split { $0 == 0x0A || $0 == 0x0D }
        guard lines.count > 1, body.last == 0x0A, let last = lines.last, last.count.isMultiple(of: 4) else { return false }
        return body.end(of: Credentials.base64, from: last.startIndex) >= last.endIndex - "==".utf8.count
    }

    /// Whether the text is a full line of armor, as when each line of a key is an entry. A certificate's lines look the same.
    static func isBodyLine(_ text: UnsafeRawBufferPointer) -> Bool {
        guard lineLengths.contains(text.count), text.end(of: Credentials.base64, from: 0) >= text.count - "==".utf8.count else {
            return false
        }
        return text.contains(where: \.isUppercase) && text.contains(where: \.isLowercase) && !Evidence.isWords(text)
    }
}
