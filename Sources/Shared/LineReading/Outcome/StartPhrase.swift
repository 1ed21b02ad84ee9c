import LogModel

/// The words with which a process reports its start, such as `Listening on port 3000`.
///
/// A change to them must raise `OutcomeSummaryObject.edition`, since start lines are stored.
public enum StartPhrase {
    private static let searchedBytesMax = 1024

    /// Each phrase has one of these. Its last two letters tell which phrases may be there.
    private static let grams = GramSet(
        ["tart", "ning", "ting", "eady", "rodu"].map { [$0, $0.uppercased()] })

    /// Ignores the case of letters.
    public static func occurs(in entry: UnsafeRawBufferPointer) -> Bool {
        let line = UnsafeRawBufferPointer(rebasing: entry.prefix(searchedBytesMax))
        guard grams.occurs(in: line, where: { hasPhrase(line, around: $0 + 2) }) else {
            return false
        }
        // Requests and libpq's advice have such phrases too.
        return entry.end(of: "HTTP/") == nil && entry.end(of: "Is the server") == nil
    }

    @inline(never)
    private static func hasPhrase(_ line: UnsafeRawBufferPointer, around pair: Int) -> Bool {
        /// The offset is that of the pair within the text.
        func has(_ text: StaticString, _ offset: Int) -> Bool {
            pair >= offset && line[(pair - offset)...].beginsInAnyCase(text)
        }
        switch Unicode.Scalar(line[pair] | 0x20) {
        case "r":
            guard has("start", 3) else { return false }
            if has("started ", 3) && isNameAndDuration(line[(pair + 5)...]) { return true }
            if has("starting ", 3) && isNameAndVersion(line[(pair + 6)...]) { return true }
            if has("starting server", 3) || has("starting http server", 3) { return true }
            return has("startup complete", 3) || has("start worker processes", 3)
                || has("server started", 10) || has("application started", 15)
        case "n":
            if has("listening on", 7) || has("listening at", 7) || has("listening and serving", 7) {
                // An address follows.
                return line[pair...].contains { Bytes.isDigit($0) || $0 == UInt8(ascii: "/") }
            }
            return has("booting sidekiq", 5)
                || has("running on http", 5) || has("server running", 12)
                || has("server is running", 15)
        default:
            return has("ready to accept", 3) || has("ready to handle", 3)
                || has("ready version=", 3) || has("application in production environment", 18)
        }
    }

    /// `ShopApplication in 2.4 seconds`
    private static func isNameAndDuration(_ text: LineText) -> Bool {
        let rest = text.drop(while: Bytes.isNameByte)
        return rest.count < text.count && rest.beginsInAnyCase(" in ")
            && rest.dropFirst(4).first.map(Bytes.isDigit) == true
    }

    /// `shop 1.4`, `shop v1.4` or `shop version 1.4`
    private static func isNameAndVersion(_ text: LineText) -> Bool {
        var version = text.drop { !Bytes.isSpace($0) }.dropFirst()
        if version.beginsInAnyCase("version ") { version = version.dropFirst(8) }
        if version.beginsInAnyCase("v") { version = version.dropFirst() }
        let rest = version.drop(while: Bytes.isDigit)
        return rest.count < version.count && rest.begins(".")
            && rest.dropFirst().first.map(Bytes.isDigit) == true
    }
}

extension LineText {
    fileprivate func beginsInAnyCase(_ lowercase: StaticString) -> Bool {
        let length = lowercase.utf8CodeUnitCount
        guard count >= length else { return false }
        for offset in 0..<length {
            let byte = base[startIndex + offset]
            if (byte.isUppercase ? byte | 0x20 : byte) != lowercase.utf8Start[offset] {
                return false
            }
        }
        return true
    }
}
