import LogModel

/// The level names and numbers of logging libraries, for the server and logship.
extension LogLevel {
    /// The meaning of a number in a level field.
    public enum Scale: Sendable {
        /// 10 to 60 of pino and Bunyan, and 100 to 600 of Monolog. Libraries disagree about smaller numbers.
        case library
        /// Python's `levelno`.
        case python
        /// 0 to 7.
        case syslog
    }

    /// A level name that ``named(_:)`` does not know.
    struct LibraryName {
        /// Where the name is a level in a text line.
        enum Use {
            /// In capitals anywhere in the header, since it is no common word.
            case distinct
            /// Only at a level's position.
            case positional
            /// Only at a level's position and in capitals, since it is also a common name of a component.
            case capitalized
        }

        let letters: UInt64
        let count: Int
        let level: LogLevel
        let use: Use
    }

    private static let libraryNameBytes = 3...13

    /// Of Java, Serilog, .NET, syslog, Monolog, loguru, structlog, winston, logrus and zap.
    private static let spellings: [(names: String, level: LogLevel, use: LibraryName.Use)] = [
        ("finest finer vrb trce trac", .trace, .distinct),
        ("silly", .trace, .positional),
        ("dbug debu", .debug, .distinct),
        ("fine verbose", .debug, .positional),
        ("notice informational", .info, .positional),
        ("config success", .info, .capitalized),
        ("severe erro", .error, .distinct),
        ("fail exception", .error, .positional),
        ("crit dpanic", .critical, .distinct),
        ("alert", .critical, .positional),
        ("ftl fata emerg", .fatal, .distinct),
        ("emergency panic", .fatal, .positional),
    ]

    private static let libraryNames = spellings.flatMap { names, level, use in
        words(names).map { LibraryName(letters: $0.withUnsafeBytes(letters), count: $0.count, level: level, use: use) }
    }

    /// Every name of a level begins with the first three letters of one of these.
    static let allNames = (allCases.map(\.name) + ["trc dbg wrn"] + spellings.map(\.names)).flatMap(words)

    private static func words(_ text: String) -> [[UInt8]] { text.utf8.split(separator: UInt8(ascii: " ")).map { Array($0) } }

    /// The letters in lower case, five bits each; of thirteen, the first loses a bit. 0 if the word has another byte.
    private static func letters(_ word: UnsafeRawBufferPointer) -> UInt64 {
        var letters: UInt64 = 0
        for byte in word {
            guard (byte | 0x20) &- 0x61 < 26 else { return 0 }
            letters = letters << 5 | UInt64(byte & 0x1F)
        }
        return letters
    }

    static func libraryName(_ word: UnsafeRawBufferPointer) -> LibraryName? {
        guard libraryNameBytes.contains(word.count) else { return nil }
        let letters = letters(word)
        return letters == 0 ? nil : libraryNames.first { $0.letters == letters && $0.count == word.count }
    }

    /// Any library's name of a level, in any case.
    public static func stated(_ word: UnsafeRawBufferPointer) -> LogLevel? {
        LevelWords.mayBegin(in: word, at: 0) ? named(word) ?? libraryName(word)?.level : nil
    }

    /// The value of a level field: a number, or a name, perhaps with color codes, padding or slog's offset (`INFO+2`).
    public static func value(_ text: UnsafeRawBufferPointer, scale: Scale) -> LogLevel? {
        if let level = named(text) { return level }
        if isNumber(text) { return number(text).flatMap { level(number: $0, scale: scale) } }
        var start = 0
        while let end = ColorCode.end(in: text, at: start) { start = end }
        let word = text[start...].drop { $0 == UInt8(ascii: " ") }.prefix(while: Bytes.isNameByte)
        let rest = text[word.endIndex...].drop { $0 == UInt8(ascii: " ") }
        let isOffset = (rest.first == UInt8(ascii: "+") || rest.first == UInt8(ascii: "-")) && rest.dropFirst().allSatisfy(Bytes.isDigit)
        guard rest.isEmpty || isOffset || ColorCode.end(in: text, at: rest.startIndex) != nil else { return nil }
        // The ordinary level of PostgreSQL and NestJS is too common a word to count in text.
        if word.elementsEqual("log".utf8, by: { $0 | 0x20 == $1 }) { return .info }
        return stated(UnsafeRawBufferPointer(rebasing: word))
    }

    /// Whether the value of a level field is a number. Where a line has both, the name is more reliable.
    public static func isNumber(_ text: UnsafeRawBufferPointer) -> Bool { text.first.map(Bytes.isDigit) ?? false }

    /// The level of an HTTP response. 000 means that the client left before it.
    public static func status(_ text: UnsafeRawBufferPointer) -> LogLevel? {
        guard text.count == 3, let status = number(text) else { return nil }
        switch status {
        case 100..<400: return .info
        case 0, 400..<500: return .warn
        case 500..<600: return .error
        default: return nil
        }
    }

    /// As ``status(_:)``, and also for `200.0`, which is how some encoders write every number.
    public static func status(ofField text: UnsafeRawBufferPointer) -> LogLevel? {
        status(text.count == 5 && text[...].ends(".0") ? text.prefix(3).buffer : text)
    }

    private static func number(_ text: UnsafeRawBufferPointer) -> Int? {
        text.count <= 3 ? Bytes.decimal(text, at: 0, digits: text.count) : nil
    }

    private static func level(number: Int, scale: Scale) -> LogLevel? {
        switch scale {
        case .library: level(library: number)
        case .python: LogLevel(rawValue: UInt8(min(number / 10, Int(LogLevel.critical.rawValue))))
        case .syslog: level(syslog: number)
        }
    }

    /// Custom levels lie halfway between the standard ones; any other number measures something else.
    private static func level(library number: Int) -> LogLevel? {
        guard number.isMultiple(of: number < 100 ? 5 : 50) else { return nil }
        switch number {
        case 10..<20: return .trace
        case 20..<30, 100..<200: return .debug
        case 30..<40, 200..<300: return .info
        case 40..<50, 300..<400: return .warn
        case 50..<60, 400..<500: return .error
        case 500..<600: return .critical
        case 60, 600: return .fatal
        default: return nil
        }
    }

    private static func level(syslog number: Int) -> LogLevel? {
        switch number {
        case 0: .fatal
        case 1, 2: .critical
        case 3: .error
        case 4: .warn
        case 5, 6: .info
        case 7: .debug
        default: nil
        }
    }
}
