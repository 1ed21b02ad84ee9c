import ServerSupport

/// The rules for a new password, after NIST SP 800-63B-4, section 3.1.1.2: a minimum length, no
/// common or predictable value, and no demand for kinds of characters.
public enum PasswordPolicy {
    public static let lengthMin = 15
    /// A common word, a run of keys and a repetition each count as one piece, as any other
    /// character does.
    private static let piecesMin = 8
    private static let runLengthMin = 3

    /// Returns what is expected instead, if the password is not acceptable. It quotes nothing.
    public static func problem(with password: String, of user: String) -> String? {
        if password.unicodeScalars.count < lengthMin {
            return "expected at least \(lengthMin) characters, such as four unrelated words"
        }
        if password.utf8.count > SecretHash.passwordBytesMax || password.utf8.contains(0) {
            return "expected at most \(SecretHash.passwordBytesMax) bytes of text"
        }
        if pieceCount(of: password, user: user) >= piecesMin { return nil }
        return "expected one that is harder to guess; this one consists mostly of common words, "
            + "the user's name, runs of keys or repetitions"
    }

    /// Returns the fewest pieces of which the password can be made.
    private static func pieceCount(of password: String, user: String) -> Int {
        let text = Array(password.lowercased().unicodeScalars)
        let names = user.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
        let ownWords = Set((names + [user.lowercased()]).map(CommonPasswords.withoutSubstitutes))
        var fewest = [0]
        for end in 1...text.count {
            let isSeparator = " -_.".unicodeScalars.contains(text[end - 1])
            var count = fewest[end - 1] + (isSeparator ? 0 : 1)
            for start in 0..<end - 1 where fewest[start] + 1 < count {
                let word = CommonPasswords.withoutSubstitutes(string(text[start..<end]))
                let isWord = CommonPasswords.words.contains(word) || ownWords.contains(word)
                if isWord || isPredictable(start..<end, in: text) { count = fewest[start] + 1 }
            }
            fewest.append(count)
        }
        return fewest[text.count]
    }

    /// Whether the range is a year, a run of keys, or a repetition of earlier characters.
    private static func isPredictable(_ range: Range<Int>, in text: [Unicode.Scalar]) -> Bool {
        guard range.count >= runLengthMin else { return false }
        let piece = string(text[range])
        if range.count == 4, let year = Int(piece), (1900..<2100).contains(year) { return true }
        if CommonPasswords.runs.contains(where: { $0.contains(piece) }) { return true }
        return (0..<range.lowerBound).contains { text[$0...].starts(with: text[range]) }
    }

    private static func string(_ scalars: ArraySlice<Unicode.Scalar>) -> String {
        String(String.UnicodeScalarView(scalars))
    }
}
