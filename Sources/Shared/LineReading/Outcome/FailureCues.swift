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

    public static func mayFail(line: UnsafeRawBufferPointer) -> Bool {
        hasServerStatus(line) || hasWord(line)
    }

    /// Finds one of the ``words``. The first or second pair of letters of each is one of four.
    private static func hasWord(_ line: UnsafeRawBufferPointer) -> Bool {
        var at = 0
        while at < line.count {
            let first = ByteLanes(padding: line, at: at).lowercased
            let second = ByteLanes(padding: line, at: at &+ 1).lowercased
            var pairs = first.equal(to: "a") & second.equal(to: "i")
            pairs |= first.equal(to: "r") & (second.equal(to: "r") | second.equal(to: "p"))
            pairs |= first.equal(to: "i") & second.equal(to: "m")
            while pairs != 0 {
                if hasWord(line, around: at &+ ByteLanes.first(pairs)) { return true }
                pairs &= pairs &- 1
            }
            at &+= ByteLanes.count
        }
        return false
    }

    @inline(never)
    private static func hasWord(_ line: UnsafeRawBufferPointer, around pair: Int) -> Bool {
        @inline(__always) func has(_ word: StaticString) -> Bool {
            pair > 0 && line.has(word, at: pair - 1)
        }
        switch Unicode.Scalar(line[pair] | 0x20) {
        case "a": return has("fail") || has("Fail") || has("FAIL") || has("raised")
        case "i": return has("timeout") || has("time limit")
        default: return line.has("rror", at: pair) || line.has("RROR", at: pair) || has("grpc")
        }
    }

    /// Whether the value may be a status of 500 or more, a word, or a code of gRPC.
    public static func mayFail(value: UnsafeRawBufferPointer) -> Bool {
        guard let first = value.first else { return false }
        if first == UInt8(ascii: "5") || (first | 0x20).isLowercase { return true }
        return value.count <= 2 && value.allSatisfy(Bytes.isDigit)
    }

    private static func hasServerStatus(_ line: UnsafeRawBufferPointer) -> Bool {
        var at = 1
        while at < line.count {
            var fives = ByteLanes(padding: line, at: at).equal(to: "5")
            // Most fives follow a digit.
            fives &= ~ByteLanes(padding: line, at: at &- 1).within("0"..."9")
            while fives != 0 {
                let start = at &+ ByteLanes.first(fives)
                fives &= fives &- 1
                // A color code ends with `m`.
                guard line[start &- 1].isOne(of: " \t\"=m") || line[..<start].ends("\":") else {
                    continue
                }
                if line[start...].prefix(4).prefix(while: Bytes.isDigit).count == 3 { return true }
            }
            at &+= ByteLanes.count
        }
        return false
    }
}
