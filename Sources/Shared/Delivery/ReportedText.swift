import LogModel

/// Prepares an error message for leaving its host. Other servers may quote a request in theirs.
public enum ReportedText {
    private static let lengthMax = 400
    private static let secretKeys = [
        "token", "secret", "password", "signature", "credential", "key",
    ]

    /// Returns the start of the first line, without credentials. A second call changes nothing.
    ///
    ///     401 for Bearer abc, token=def  →  401 for Bearer ******** token=********
    public static func cleaned(_ text: String) -> String {
        let line = text.unicodeScalars.prefix(16 * lengthMax).prefix { $0 != "\n" }
        let printable = String(String.UnicodeScalarView(line.map { $0.value < 0x20 ? " " : $0 }))
        var words: [String] = []
        var room = lengthMax
        for word in Secret.redactingURLs(in: printable).split(separator: " ") {
            let previous = words.last ?? ""
            let isCredential = previous.hasSuffix("Bearer") || previous.hasSuffix("Basic")
            let shown = isCredential ? Secret.mask : masked(word)
            room -= shown.unicodeScalars.count + 1
            if room < 0 {
                if words.isEmpty { return String(shown.unicodeScalars.prefix(lengthMax)) }
                words.append("…")
                break
            }
            words.append(shown)
        }
        return words.joined(separator: " ")
    }

    private static func masked(_ word: Substring) -> String {
        for index in word.indices.dropLast() where word[index] == "=" || word[index] == ":" {
            let key = word[..<index].suffix(12).filter(\.isLetter).lowercased()
            if secretKeys.contains(where: key.hasSuffix) { return word[...index] + Secret.mask }
        }
        return String(word)
    }
}
