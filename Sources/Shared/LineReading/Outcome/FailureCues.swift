import LogModel

/// Necessary conditions of a failed outcome, which spare `errors` from reading most entries.
public enum FailureCues {
    /// A line that passes ``mayFail(line:)`` has one of these.
    public static let fragments = [" 5", "\t5", "\"5", "=5", "m5", "\":5"] + words.map { "\($0)" }

    /// The metadata whose value may decide that an entry has failed.
    public static let attributeNames = OutcomeReader.resultAttributeNames

    /// Matches the values that pass ``mayFail(value:)``.
    public static let valuePattern = "(?s)[5A-Za-z].*|[0-9]{1,2}"

    private static let words: [StaticString] = [
        "fail", "Fail", "FAIL", "rror", "RROR", "raised", "timeout", "time limit", "grpc",
    ]

    /// Four bytes of each of the ``words``, and a status with the byte before it.
    private static let grams = GramSet([
        ["fail", "FAIL"], ["rror", "RROR"], ["aise"], ["meou"], ["me l"], ["grpc"],
        [" 5##", "\t5##", "\"5##"], ["=5##", "m5##", ":5##"],
    ])

    public static func mayFail(line: UnsafeRawBufferPointer) -> Bool {
        grams.occurs(in: line) { hasCue(line, around: $0) }
    }

    @inline(never)
    private static func hasCue(_ line: UnsafeRawBufferPointer, around gram: Int) -> Bool {
        /// The offset is that of the gram within the word.
        @inline(__always) func has(_ word: StaticString, _ offset: Int = 0) -> Bool {
            gram >= offset && line.has(word, at: gram - offset)
        }
        if line[gram + 1] == UInt8(ascii: "5") {
            // A color code ends with `m`.
            return (line[gram].isOne(of: " \t\"=m") || has("\":", 1))
                && line[(gram + 1)...].prefix(4).prefix(while: Bytes.isDigit).count == 3
        }
        return has("rror") || has("RROR") || has("fail") || has("Fail") || has("FAIL")
            || has("raised", 1) || has("timeout", 2) || has("time limit", 2) || has("grpc")
    }

    /// Whether the value may be a status of 500 or more, a word, or a code of gRPC.
    public static func mayFail(value: UnsafeRawBufferPointer) -> Bool {
        guard let first = value.first else { return false }
        if first == UInt8(ascii: "5") || (first | 0x20).isLowercase { return true }
        return value.count <= 2 && value.allSatisfy(Bytes.isDigit)
    }
}
