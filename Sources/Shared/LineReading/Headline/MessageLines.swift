import LogModel

/// Reduces a message of several lines to its telling part: the first line, and the next ones if it only introduces them.
enum MessageLines {
    private static let joinedLinesMax = 6
    /// Prisma quotes the whole query before it says what is wrong.
    private static let searchedLinesMax = 300
    private static let introductions: [StaticString] = [
        "APPLICATION FAILED TO START", "while parsing a", "while scanning ",
    ]
    private static let endings: [StaticString] = [
        "Traceback (most", "During handling of", "The above exception", "Stack trace:",
        "[stacktrace]", "stack backtrace:", "note: run with",
        "goroutine ", "[SQL: ", "(Background on ",
    ]

    /// - Parameter next: returns the following lines, trimmed.
    static func append(
        _ first: LineText, to message: inout [UInt8], isEscaped: Bool = false, next: () -> LineText?
    ) {
        var following: LineText? = first
        var joined = 0
        var isList = false
        for _ in 0..<searchedLinesMax {
            guard let line = following, joined < joinedLinesMax,
                !endings.contains(where: line.begins)
            else { return }
            if line.includes("()` invocation") {
                return OneLine.append(prismaReason(next) ?? line, to: &message, after: " ")
            }
            let isEmpty = !line.contains { $0.isLetter || Bytes.isDigit($0) }
            isList = isList || introduces(line)
            if !isEmpty && !line.begins("For further information") {
                // pydantic appends the input.
                OneLine.append(
                    joined > 0 ? line.before(" [type=") : line, to: &message, after: " ",
                    isEscaped: isEscaped)
                joined += 1
                if !isList { return }
            }
            following = next()
        }
    }

    private static func introduces(_ line: LineText) -> Bool {
        if line.last?.isOne(of: ":{[(,") == true { return true }
        if introductions.contains(where: line.begins) { return true }
        return line.includes(" validation error") && line.includes(" for ")
    }

    /// The first sentence after the quoted code.
    private static func prismaReason(_ next: () -> LineText?) -> LineText? {
        var reason: LineText?
        for _ in 0..<searchedLinesMax {
            guard let line = next() else { break }
            let word = line.before(" ")
            let isSentence =
                word.first?.isUppercase == true && !word.contains(UInt8(ascii: ":"))
                && word.count < line.count
            guard isSentence || line.begins("error: ") || reason != nil && !line.isEmpty else {
                continue
            }
            reason = line
            if !line.ends(":") { break }
        }
        return reason
    }
}
