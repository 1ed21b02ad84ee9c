/// What a value must look like to count as a secret. The less its name says, the more the value has to.
enum Evidence: Comparable {
    /// Anything but a placeholder.
    case anyValue
    /// Neither words nor a URL, nor very short.
    case notWords
    /// Random letters and digits.
    case generated

    private static let placeholders: [StaticString] = [
        "null", "nil", "none", "undefined", "true", "false", "yes", "no", "empty", "missing", "required", "invalid", "redacted", "filtered",
        "hidden", "masked", "protected",
    ]
    private static let wordSeparators = ByteSet("-_./ ")
    private static let notWordsBytesMin = 6
    private static let lowercaseRunMax = 19
    private static let uppercaseRunMax = 12
    private static let generatedRunMin = 12
    /// Hexadecimal digits and Base64 change between digits and letters, or to uppercase, about twice as often.
    private static let bytesPerChangeMax = 5

    func isMet(by value: UnsafeRawBufferPointer) -> Bool {
        if Self.isPlaceholder(value) { return false }
        if self == .anyValue { return true }
        if value.has(word: "http://", at: 0) || value.has(word: "https://", at: 0) { return false }
        if self == .notWords { return value.count >= Self.notWordsBytesMin && !Self.isWords(value) }
        return Self.hasRun(of: Self.generatedRunMin, in: value) && Self.changes(in: value) * Self.bytesPerChangeMax >= value.count
    }

    /// `null`, `[FILTERED]`, `****`, `${PASSWORD}`, SQL's `$1`, and the keyed hash of an earlier rule.
    private static func isPlaceholder(_ value: UnsafeRawBufferPointer) -> Bool {
        guard let first = value.firstIndex(where: \.isAlphanumeric), let last = value.lastIndex(where: \.isAlphanumeric) else {
            return value.count <= 2 || value.allSatisfy { $0 == value[0] }
        }
        if value.has("$", at: 0) && (value.has("{", at: 1) && value.has("}", at: value.count - 1) || value.count <= 3) { return true }
        return Mask.isHash(value.part(first..<last + 1)) || value.word(of: placeholders, at: first)?.count == last + 1 - first
    }

    /// `denied`, `SIMPLE`, `client_credentials`, `TokenExpiredError`
    static func isWords(_ value: UnsafeRawBufferPointer) -> Bool {
        let hasLowercase = value.contains(where: \.isLowercase)
        var run = 0
        for (at, byte) in value.enumerated() {
            guard byte.isLetter || wordSeparators.contains(byte) else { return false }
            if hasLowercase && byte.isUppercase {
                guard value.byte(at + 1).isLowercase && value.byte(at + 2).isLowercase else { return false }
                run = 0
            }
            run = byte.isLetter ? run + 1 : 0
            if run > (hasLowercase ? lowercaseRunMax : uppercaseRunMax) { return false }
        }
        return true
    }

    /// Counts the changes between digits and letters, and from lowercase to uppercase.
    static func changes(in value: UnsafeRawBufferPointer) -> Int {
        zip(value, value.dropFirst()).count { previous, byte in
            previous.isDigit && byte.isLetter || previous.isLetter && byte.isDigit || previous.isLowercase && byte.isUppercase
        }
    }

    /// Whether the value has this many letters and digits in a row.
    static func hasRun(of length: Int, in value: UnsafeRawBufferPointer) -> Bool {
        var run = 0
        for byte in value where run < length { run = byte.isAlphanumeric ? run + 1 : 0 }
        return run == length
    }
}
