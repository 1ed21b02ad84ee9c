import LineReading
import LogModel

/// Signs of whether a line in no known format begins an entry or continues one.
enum LineCues {
    private static let failure = try? Regex2(
        #"(?i)error|exception|fail|retr[yi]|unable|cannot|can't|could not|couldn't|time[d ]*out"#
            + #"|ignor|invalid|refused|lost|trace|fatal|critical|panic"#)

    /// Up to six columns and a clock. A column is bracketed, or a word that is no part of a
    /// sentence: only the first may be in small letters, and none is a key such as `Date:`.
    private static let stamp = try? Regex2(
        #"^ *(?:[a-z][\w.-]*:? +)?"#
            + #"(?:\[[^\]"']*\]:? *|[\[(<]?(?:[A-Z]+:?|\pL{3,4}[.,]?|[\w.]*[\d.-][\w.:/,-]*)"#
            + #"[)>]?[ \t|]+){0,6}"#
            + #"[\[(<]?(?:[\w./:-]*\d:\d\d:\d\d|\d{4}-\d\d-\d\d[ T_]\d\d[:.-]\d\d|1\d{9}[.\]])"#)
    private static let prose = try? Regex2(#"^[^\[\d]* (?:at|on|is|to|of|in|from|for|time) "#)

    /// The error of a database or a tool. Python's and uvicorn's headers have other spacing.
    private static let quotedError = try? Regex2(
        #"^(?:[\w./:-]+: )?(?i:error|fatal|warning): {1,2}\S|^(?:ERROR \d+ \(|npm (?:error|ERR!))"#)

    /// A sentence, unless libraries are known to end the messages of their exceptions with it.
    private static let sentence = try? Regex2(#"^(?:[A-Z][a-z]+:? \S|"[A-Z]+ /)"#)
    private static let advice = try? Regex2(
        #"^(?:Is the|Did you|Please|See|For (?:more|further)|Original|The|Hint|Note|You|If|To)\b"#)

    private static let details = try? Regex2(#"^(?:DETAIL|HINT|CONTEXT|LINE \d+): "#)

    /// Punctuation, a property such as `ClientConnectionId:…`, or libpq's next address.
    private static let traceEnding = try? Regex2(
        #"^(?:[^\w\s]|[A-Z]\w*(?: \w+)?:(?:\S|\s+\S+$)|(?:could not connect|connection) to server|Multiple connection attempts)"#
    )

    /// A line that begins with this much of the first line is another such message.
    private static let commonBytesMin = 5

    static func indentation(of line: UnsafeRawBufferPointer) -> Int {
        line.prefix(while: Bytes.isSpace).reduce(0) { $0 + ($1 == 0x09 ? 8 : 1) }
    }

    /// Whether the line begins like a header with a time: `web-1 [7] 20.8.26 10:00:00 …`
    static func isStamped(_ line: UnsafeRawBufferPointer) -> Bool {
        let head = line.prefix(LevelWords.headerBytesMax).buffer
        guard head.hasDigitPairs else { return false }
        return stamp?.matches(head) == true && prose?.matches(head) == false
    }

    static func isRequest(_ line: UnsafeRawBufferPointer) -> Bool {
        // A framework may print an exception below its response.
        guard let request = Request(text: line), request.format != .response else { return false }
        return request.level(in: line) != nil
    }

    static func mentionsFailure(_ line: UnsafeRawBufferPointer) -> Bool {
        failure?.matches(line) == true
    }

    /// `cannot pay: PrismaClientValidationError:`, whose message begins on the next line.
    static func endsWithException(_ line: UnsafeRawBufferPointer) -> Bool {
        let word = line[...].trimmed.afterLast(where: Bytes.isSpace)
        return word.ends(":") && word.dropLast().hasExceptionSuffix || word.equals("prisma:error")
    }

    static func isQuotedError(_ line: UnsafeRawBufferPointer) -> Bool {
        quotedError?.matches(line) == true
    }

    /// Whether a line after a traceback is rather the next message than a part of the exception's.
    static func isNextMessage(_ line: UnsafeRawBufferPointer, after entry: [UInt8]) -> Bool {
        if line.starts(with: entry.prefix(commonBytesMin)) { return true }
        if isOpen(entry) || advice?.matches(line) == true { return false }
        if sentence?.matches(line) == true { return true }
        // libpq repeats its message for each address.
        return line.first?.isLowercase == true && line[...].contains(0x20)
            && !line.has("connection to server") && !line.has("could not connect to server")
    }

    /// Whether a line is known to continue an exception's message: advice, or a database's details.
    static func continuesException(_ line: UnsafeRawBufferPointer, after entry: [UInt8]) -> Bool {
        isOpen(entry) || advice?.matches(line) == true || details?.matches(line) == true
    }

    /// Whether a line after the frames looks like the end of a trace rather than other output.
    static func mayEndTrace(_ line: UnsafeRawBufferPointer, after entry: [UInt8]) -> Bool {
        continuesException(line, after: entry) || traceEnding?.matches(line) == true
    }

    /// Whether the entry's last line announces more.
    static func isOpen(_ entry: [UInt8]) -> Bool {
        entry.last { !Bytes.isSpace($0) }?.isOne(of: ":,{[(") == true
    }

    /// Whether a traceback with this first frame has ended the program.
    static func isOutermostFrame(_ line: UnsafeRawBufferPointer) -> Bool {
        line[...].ends(" in <module>") || line[...].ends(" in _run_module_as_main")
    }
}
