import LogModel

/// The type and the message in a line that announces an exception.
struct ExceptionHeading {
    /// The relation to the exception that is printed before it.
    enum Link {
        case cause, wrapper
        /// Python's `raise … from`.
        case directWrapper
    }

    /// How surely it is one. Of the lines before some frames, the surest is their heading.
    enum Rank: Comparable { case mentioned, quoted, generic, inline, declared, marked }

    var type: LineText
    var message: LineText
    var rank = Rank.marked
    var link: Link?
    /// Whether it is an exception even without frames.
    var standsAlone = true

    /// Whether it may as well be a property that is printed with an error: `SqlState: 23505`.
    var mayBeProperty: Bool {
        rank == .mentioned
            || rank < .marked && !type.hasExceptionSuffix && !type.equals("error")
                && !type.contains { $0.isOne(of: ".:\\") }
    }

    private static let causeMarks: [StaticString] = [
        "Caused by: ", "---> ", "[cause]: ", "cause: ", "[previous exception] ",
    ]
    private static let wrapperMarks: [StaticString] = ["Next ", "Wrapped by: "]
    private static let phpLevels: [StaticString] = [
        "Fatal error", "Parse error", "Warning", "Notice", "Deprecated", "Recoverable fatal error",
    ]

    /// - Parameters:
    ///   - line: trimmed, and without a header.
    ///   - mayHaveFrames: false saves the search for types with unusual names.
    static func parse(_ line: LineText, mayHaveFrames: Bool) -> ExceptionHeading? {
        let cause = causeMarks.first(where: line.begins)
        let mark = cause ?? wrapperMarks.first(where: line.begins)
        let text = line.dropFirst(mark?.utf8CodeUnitCount ?? 0)
        var heading = php(text) ?? panic(text) ?? celery(text) ?? rails(text)
        if heading == nil, mayHaveFrames || text.includes("Error") || text.includes("Exception") {
            heading = named(in: text)
        }
        if mark != nil, let rank = heading?.rank, rank >= .generic {
            heading?.link = cause == nil ? .wrapper : .cause
        }
        return heading
    }

    /// Removes a cause that is printed within the message.
    mutating func popCause() -> ExceptionHeading? {
        var cause: ExceptionHeading?
        if let (own, rest) = message.cut(at: " ---> ") ?? message.cut(at: "; nested exception is ")
        {
            cause = Self.named(in: rest.before("] with root cause"))
            if cause != nil { message = own }
        } else if let (before, _) = message.cut(at: "(code: "),
            before.includes(".php:") || before.includes(".twig:")
        {
            let name = before.afterLast { $0 == 0x20 }
            cause = Self.monolog(message[name.startIndex...])
            if cause != nil { message = before[..<name.startIndex] }
        }
        cause?.link = .cause
        return cause
    }

    /// `KeyError: 'blue'`, with any name.
    static func plain(_ line: LineText) -> ExceptionHeading? {
        let name = line.prefix { StackTrace.isTypeByte($0) || $0.isOne(of: "<>") }
        let rest = line[name.endIndex...]
        guard name.contains(where: \.isLetter),
            rest.isEmpty || rest.equals(":") || rest.begins(": ")
        else { return nil }
        return ExceptionHeading(type: name, message: rest.dropFirst().trimmed)
    }

    /// Ruby and Rust print the message beside the first frame.
    static func beside(_ frame: StackFrame, in line: LineText) -> ExceptionHeading? {
        if frame.language == .rust, !frame.path.isEmpty,
            let (before, rest) = line.cut(at: " panicked at ")
        {
            let message =
                rest.begins("'")
                ? rest[..<frame.path.startIndex].dropFirst().without(suffix: "', ") : rest.suffix(0)
            return ExceptionHeading(
                type: line[before.endIndex...].dropFirst().prefix("panic".utf8.count),
                message: message)
        }
        guard frame.language == .ruby,
            let text = line[frame.function.endIndex...].after(prefix: "': ")
        else { return nil }
        guard let type = StackTrace.rubyType(in: text) else {
            return ExceptionHeading(type: text.prefix(0), message: text)
        }
        return ExceptionHeading(type: type, message: text[..<type.startIndex].dropLast(2))
    }

    private static func php(_ text: LineText) -> ExceptionHeading? {
        if let heading = text.cut(at: "[object] (").flatMap({ monolog($0.after) }) {
            return heading
        }
        if let (_, rest) = text.cut(at: "Uncaught ") {
            let named =
                rest.after(prefix: "PHP Exception ") ?? rest.after(prefix: "exception '") ?? rest
            let type = StackTrace.typeName(at: named)
            let after = named[type.endIndex...]
            if text.includes(".php"),
                let message = after.after(prefix: ": ") ?? after.after(prefix: "' with message ")
            {
                return ExceptionHeading(type: type, message: message)
            }
        }
        let report = text.cut(at: "PHP message: ")?.after ?? text
        guard let (level, message) = (report.after(prefix: "PHP ") ?? report).cut(at: ": "),
            phpLevels.contains(where: level.equals),
            message.includes(" on line ")
        else { return nil }
        return ExceptionHeading(type: level, message: message.trimmed)
    }

    /// `TypeError(code: 0): Unsupported operand types at …`
    private static func monolog(_ text: LineText) -> ExceptionHeading? {
        guard let (type, rest) = text.cut(at: "(code: "), let (_, message) = rest.cut(at: "):")
        else { return nil }
        return ExceptionHeading(type: type, message: message.trimmed)
    }

    private static func panic(_ line: LineText) -> ExceptionHeading? {
        let text = line.after(prefix: "http: ") ?? line.after(prefix: "http2: ") ?? line
        guard
            text.begins("panic: ") || text.begins("fatal error: ") || text.begins("panic serving "),
            let (name, message) = text.cut(at: ": ")
        else { return nil }
        return ExceptionHeading(
            type: name.before(" serving"), message: message.before(" [recovered"))
    }

    /// `Task shop.pay[7] raised unexpected: KeyError('blue')`
    private static func celery(_ text: LineText) -> ExceptionHeading? {
        guard let (_, rest) = text.cut(at: " raised unexpected: ") else { return nil }
        let type = StackTrace.typeName(at: rest)
        return rest[type.endIndex...].after(prefix: "(").map {
            ExceptionHeading(type: type, message: argument($0))
        }
    }

    /// `ActiveRecord::RecordNotFound (Couldn't find Order):`
    private static func rails(_ text: LineText) -> ExceptionHeading? {
        let type = StackTrace.typeName(at: text)
        guard type.first?.isUppercase == true,
            let message = text[type.endIndex...].after(prefix: " (")
        else { return nil }
        let isError =
            type.hasExceptionSuffix && !StackTrace.isGeneric(type)
            && !type.contains(UInt8(ascii: "."))
        guard isError || type.includes("::"),
            !message.before(" ").ends("):") || !message.contains(0x20)
        else { return nil }
        let isClosed =
            message.count { $0 == UInt8(ascii: ")") } > message.count { $0 == UInt8(ascii: "(") }
        return ExceptionHeading(
            type: type,
            message: isClosed ? message.without(suffix: ":").without(suffix: ")") : message)
    }

    private static func named(in text: LineText) -> ExceptionHeading? {
        let first = StackTrace.typeName(at: text)
        let name = first.afterLast { $0.isOne(of: ".\\") }
        let isQualified = name.count < first.count && name.first?.isUppercase == true
        let isDeclared = (isSpecific(first) || isQualified) && text[first.endIndex...].begins(":")
        guard
            let type = isDeclared
                ? first
                : inlineType(in: text) ?? StackTrace.typeCandidate(in: text.before(" ---> "))?.name
        else {
            // node-postgres names its errors in lowercase.
            guard let (before, message) = text.cut(at: "error: "),
                before.isEmpty || before.ends(": ")
            else { return nil }
            return ExceptionHeading(
                type: text[before.endIndex..<message.startIndex - 2], message: message,
                rank: .quoted, standsAlone: false)
        }
        let before = text[..<type.startIndex]
        let after = withoutCode(text[type.endIndex...])
        let isSpecific = isSpecific(type)
        var heading = ExceptionHeading(
            type: type, message: after.suffix(0), rank: .mentioned, standsAlone: false)
        if type.first?.isLowercase == true && type.isWord { return nil }
        if before.ends(" (") && after.equals(")") {
            heading.message = before.dropLast(2)
            heading.rank = .inline
        } else if after.begins("('") || after.begins("(\"") {
            heading.message = argument(after.dropFirst())
            heading.rank = .quoted
            heading.standsAlone = isSpecific
        } else if after.isEmpty || after.first?.isOne(of: ":;") == true || after.begins(" - ") {
            heading.message = after.trimmed.dropFirst().trimmed
            heading.message = heading.message.before("] with root cause")
            if before.ends("[") {
                heading.message = heading.message.without(suffix: " {").without(suffix: "]")
            }
            // Node may have only a code: `AggregateError [ECONNREFUSED]:`.
            if heading.message.isEmpty {
                heading.message = text[type.endIndex..<after.startIndex].trimmed.dropFirst()
                    .dropLast()
            }
            if before.ends("#<") { heading.message = heading.message.without(suffix: ">") }
            let isFirst =
                before.isEmpty || before.begins("Exception in thread ")
                || before.equals("Unhandled exception. ")
            heading.rank = isSpecific && !after.isEmpty ? .inline : .generic
            if isFirst && !heading.mayBeProperty { heading.rank = .declared }
            heading.standsAlone = isSpecific && (isFirst || !heading.message.isEmpty)
        }
        return heading
    }

    /// False for `Error`, and for a variable such as `lastError`.
    private static func isSpecific(_ type: LineText) -> Bool {
        guard type.hasExceptionSuffix || type.before("$").hasExceptionSuffix,
            !StackTrace.isGeneric(type)
        else { return false }
        return type.afterLast { $0.isOne(of: ".\\:") }.first?.isLowercase == false
    }

    /// The first type that a message follows.
    private static func inlineType(in text: LineText) -> LineText? {
        var rest = text
        while let (before, after) = rest.cut(at: ": ") {
            let word = withoutTrailingCode(before).afterLast {
                !StackTrace.isTypeByte($0) && $0 != UInt8(ascii: ":")
            }
            let name = word.includes("::") ? word : word.afterLast { $0 == UInt8(ascii: ":") }
            if isSpecific(name) || name.equals("Error") && !after.before(":").hasExceptionSuffix {
                return name
            }
            if name.startIndex == text.startIndex && name.includes("::") { return nil }
            rest = after
        }
        return nil
    }

    private static func withoutTrailingCode(_ text: LineText) -> LineText {
        guard text.last?.isOne(of: "])") == true, let space = text.lastIndex(of: 0x20) else {
            return text
        }
        return text[..<space]
    }

    /// Skips Node's ` [ERR_X]` and .NET's ` (0x80004005)`.
    private static func withoutCode(_ text: LineText) -> LineText {
        guard text.begins("[") || text.begins(" [") || text.begins(" ("),
            let (code, _) = text.cut(at: ":"), code.last?.isOne(of: "])") == true
        else { return text }
        return text[code.endIndex...]
    }

    /// The message in Python's `Error('message')`, from the quote on.
    private static func argument(_ text: LineText) -> LineText {
        var rest = text
        if text.first?.isOne(of: "'\"") == true {
            let content = rest.popQuoted()
            if content.contains(0x20) && (rest.begins(")") || rest.begins(",)")) {
                return content.before("\\n")
            }
        }
        return text.without(suffix: ")")
    }
}
