import LogModel

/// The role that a line without a timestamp can have in a stack trace or in the report of a crash.
public enum TraceLine: Sendable {
    /// The first line of an uncaught error.
    case crash
    /// `/app/main.js:3`: Node.js prints the line of source code next.
    case crashLocation
    /// ``main.rb:3:in `pay': declined (RuntimeError)``
    case rubyError
    /// `Traceback (most recent call last):`
    case traceback
    /// `  File "main.py", line 3`: Python reports a syntax error without a traceback's heading.
    case syntaxError
    /// `java.io.IOException: closed`, as a logger of Java or .NET appends it to a message.
    case qualifiedException
    /// `TypeError: x is not a function`
    case exception
    /// `ERROR: duplicate key`, or a level in an unknown layout: a header, unless an exception's message quotes it.
    case possibleHeader
    /// A runtime's warning, which bypasses the logger.
    case warning
    /// A stack frame, or a heading that only a stack trace has.
    case frame
    /// Announces another trace of the same error.
    case cause
    /// Belongs to a stack trace if it follows one.
    case detail
    /// `~~~^^^` below a line of source code.
    case marker
    case indented, blank, other

    private static let crashes: [String] = [
        // Go
        #"panic: "#, #"fatal error: "#, #"runtime: (?:out of memory|goroutine stack exceeds)"#, #"SIG[A-Z]+: \w"#,
        #"unexpected fault address "#,
        // Java and Python
        #"Exception in thread "#, #"# (?:A fatal error has been|There is insufficient memory|Fatal )"#,
        #"Error occurred during initialization of "#, #"Terminating due to java\."#, #"Fatal Python error: "#, #"Exception ignored "#,
        #"Process [\w-]+-\d+:$"#, #"Task exception was never retrieved"#, #"[\w.]+RemoteTraceback: ?$"#,
        // .NET, PHP, Node.js, Ruby and Erlang
        #"Unhandled [Ee]xception[.:] ?"#, #"(?:Stack overflow|Out of memory|Process terminated|Fatal error)\."#,
        #"(?:PHP )?(?:Fatal|Parse) error: "#, #"<--- Last few GCs"#, #"Uncaught "#, #"\S+ \[BUG\] "#, #"=(?:CRASH|ERROR) REPORT="#,
        #"Error raised from handler method$"#,
        // Rust and Swift
        #"thread '.*' (?:\(\d+\) )?(?:panicked at|has overflowed)"#, #"memory allocation of \d+ bytes failed"#,
        #"\S+:\d+: (?:Fatal error|Precondition failed|Assertion failed)"#,
        // C and C++
        #"terminate called "#, #"\S+: \S+:\d+: .*Assertion .* failed"#, #"==\d+== ?ERROR: "#, #"=== \w+ BUG REPORT START"#,
        #"\*\*\* .* \*\*\*: terminated"#, #"double free or corruption"#, #"(?:free|malloc\w*|realloc|munmap_chunk)\(\): "#,
        #"corrupted (?:size vs|double-linked)"#, #"Fatal glibc error: "#,
        // Lua, Perl and R
        #"lua(?:jit|[\d.]*): \S+:\d+: "#, #"Out of memory!"#, #"Died at \S+ line \d"#, #"Error in [\w.]+\(.*\) ?:"#,
    ]

    private static let alternatives: [(TraceLine, [String])] = [
        (.crash, crashes),
        (.rubyError, [#"\S+:\d+:in [`'].*': .* \([\w:]+\)$"#]),
        (.crashLocation, [#"(?:(?:/|file://|node:|[A-Z]:\\)\S+|\[eval\]|\[stdin\]):\d+$"#]),
        (.traceback, [#"(?: *\+ Exception Group )?Traceback \(most recent call last\):"#]),
        (.syntaxError, [#"  File ".*", line \d+$"#]),
        (
            .frame,
            [
                #"\s+(?:at|from|File) \S"#, #"\s+\S+\.go:\d+"#, #"goroutine \d+ .*\]:$"#, #"\S+:\d+:in [`']"#, #"Stack trace:$"#,
                #"\[stacktrace\]"#, #"Caused by:(?: |$)"#, #"--- End of "#, #" +\| +File ""#, #"[Ss]tack backtrace:$"#,
                #"note: .*RUST_BACKTRACE"#, #"-+ Native stack trace"#, #"\s*\d+: 0x[0-9a-f]+ "#, #"Node\.js v\d[\d.]*$"#,
                #"stack traceback:$"#, #"[\w-]+ \([\w.]+\) \S+:\d+:in [`']"#,
                #"app/views/\S+:\d+$"#, #"Information for(?: cause)?: [A-Z][\w:]* \("#,
                // Syslog removes the indentation.
                #"File ".*", line \d+, in "#, #"at (?:async |new )?[\w$.<>/`]+(?: \[as \w+\])? ?\(.*\)(?: [~\[{i]|$)"#, #"at \S+:\d+:\d+$"#,
                #"\S+\.go:\d+ \+0x"#,
            ]
        ),
        (.cause, [#"During handling of the above exception"#, #"The above exception was the direct cause"#, #"\"\"\"$"#]),
        // The members of an exception group follow.
        (.detail, [#" +\+-\+-"#]),
        (.indented, [#"\s+\S"#, #"\(Use `node --trace-"#]),
        (.blank, [#"\s*$"#]),
        (.qualifiedException, [#"(?:[\w$]+\.)+"# + exceptionName]),
        (.exception, [#"(?:[\w$]+\\)*"# + exceptionName, #"\*\* \([\w.]+(?:\)| from )"#] + railsExceptions),
        (.marker, [#"[~^]*\^[~^]*$"#]),
        (
            .possibleHeader,
            [
                #"(?:ERROR|FATAL|FATAL ERROR|fatal runtime error): {1,2}\S"#, #"[\w./:-]+: (?:error|fatal|fatal error): "#, #"npm error "#,
                #"\*\*\* (?:Signal \d+|Program crashed):"#,
                // A shell reports the end of a process.
                #"(?:\S+: line \d+: +\d+ )?(?:Segmentation fault|Aborted|Killed|Bus error|Illegal instruction)(?:$| +\(core|  )"#,
                #"(?:\S+: line \d+: +\d+ )?(?:Trace/breakpoint trap|Floating point exception|Bad system call)(?:$| +\(core|  )"#,
                // A program cannot start, or the JVM gets no memory.
                #"exec \S+: (?:exec format error|no such file|permission denied)"#, #"\S*sh: (?:line )?\d+: \S+: (?:command )?not found$"#,
                #"\S+: (?:error while loading shared libraries|symbol lookup error): "#, #"Error response from daemon: "#,
                #"[\w() -]+ VM warning: INFO: os::commit_memory"#,
                // The headers of Tornado and Jupyter, and systemd's prefixes.
                #"\[[EC] \d[\d:.-]+ "#, #"<[0-3]>\w"#,
            ]
        ),
        (.warning, [#"\S+:\d+: \w*[Ww]arning: "#, #"\(node:\d+\) (?:\[\w+\] )?\w*Warning: "#, #"PHP Warning: "#]),
        (
            .detail,
            [
                #"#(?:\d* |$)"#, #"Next [\w\\]+"#, #"\[previous exception\]"#, #"created by "#, #"\[signal "#, #"exit status \d+$"#,
                #"runtime stack:$"#, #"[\w./@-]+(?:\(\*?[\w.\[\]]+\)[\w.]+|\[\.\.\.\])*\(.*\)$"#, #"\.\.\."#, #""?[}\])]"#,
                #"> +File ""#, #"(?:Current thread|Thread) 0x"#, #"Extension modules: "#, #"Last message(?: \(from .*\))?: "#, #"State: "#,
            ]
        ),
    ]

    private static let exceptionName = #"[\w$]*(?:Error|Exception|Throwable)(?:\$\w+)?(?: \[\w+\]| \(\w+\))?(?::|$)"#

    /// `NoMethodError (undefined method 'total' for nil):`. The message of a database's error has further lines.
    private static let railsExceptions = [
        #"[A-Z]\w*(?:::\w+)+ \((?:.*\):$|[A-Z][\w:]*: |[^\d()][^()]* [^()]*$)"#, #"[A-Z][\w:]*Error \((?:.* |.*\):$)"#,
    ]

    private static let patterns: [(kind: TraceLine, regex: Regex2?)] = alternatives.map { kind, alternatives in
        (kind, compile("^(?:" + alternatives.joined(separator: "|") + ")"))
    }

    /// One search rules out most lines.
    private static let anyPattern = compile(patterns.compactMap { $0.regex?.pattern }.joined(separator: "|"))

    /// A search of a much longer line would exceed ``Regex2/stepsMax``, and fail its push.
    private static let bytesMax = 64 << 10

    /// The patterns outlive the request that first needs them, so they are not part of its budget.
    private static func compile(_ pattern: String) -> Regex2? { Budget.$current.withValue(nil) { try? Regex2(pattern) } }

    /// The role of the most frequent lines of stack traces, which would take many searches.
    static func commonRole(of line: UnsafeRawBufferPointer) -> TraceLine? {
        if line.isEmpty { return .blank }
        if line.has("#") { return line.dropFirst().drop(while: Bytes.isDigit).begins(" /") ? .detail : nil }
        let text = line.drop { $0 == 0x20 || $0 == 0x09 }
        guard text.startIndex > 0, let first = text.first, first > 0x20, first < 0x80 else { return nil }
        if text.begins("at "), text.dropFirst(3).first.map(Bytes.isNameByte) == true { return .frame }
        if text.begins("File \""), line.last.map(Bytes.isDigit) == false { return .frame }
        // All patterns before that of `indented` need one of these after an indentation.
        let hasKeyword = text.begins("at ") || text.begins("from ") || text.begins("File ")
        return hasKeyword || first.isOne(of: "+|") || Bytes.isDigit(first) || text.includes(".go:") ? nil : .indented
    }

    public init(_ line: UnsafeRawBufferPointer) {
        let line = line.prefix(Self.bytesMax).buffer
        self = Self.commonRole(of: line) ?? Self.matchedRole(of: line)
    }

    static func matchedRole(of line: UnsafeRawBufferPointer) -> TraceLine {
        guard anyPattern?.matches(line) == true else { return .other }
        return patterns.first { $0.regex?.matches(line) == true }?.kind ?? .other
    }
}
