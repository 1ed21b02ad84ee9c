/// Spells the frames that a JSON logger writes as objects (structlog, Log4j, Monolog) as their
/// runtime prints them.
public struct StructuredTrace: Sendable {
    public private(set) var text: [UInt8] = []
    /// Whether to spell messages, causes and line numbers too.
    var isForDisplay = false

    /// The members of an exception or a frame, as ranges of the line.
    private struct Members {
        var className: Range<Int>?
        var function: Range<Int>?
        var file: Range<Int>?
        var message: Range<Int>?
        var line: Range<Int>?
    }

    private var members = Members()
    private var type: Range<Int>?
    private var typeMessage: Range<Int>?
    private var isPython = false

    private static let typeKeys = Vocabulary("exctype name")
    private static let functionKeys = Vocabulary("name method")
    private static let messageKeys = Vocabulary("message excvalue")
    private static let lineKeys = Vocabulary("line lineno")
    private static let fileKeys = Vocabulary("file filename")

    mutating func reset() {
        text.removeAll(keepingCapacity: true)
        members = Members()
        type = nil
        typeMessage = nil
        isPython = false
    }

    /// Notes a string in an error object, or in an object within it.
    mutating func add(_ value: LineText, key: LineText, isErrorMember: Bool) {
        if isForDisplay && isErrorMember && Self.messageKeys.contains(key) {
            typeMessage = value.indices
        }
        if isErrorMember && Self.typeKeys.contains(key) {
            type = value.indices
        } else if Self.functionKeys.contains(key) {
            members.function = value.indices
        } else if Self.fileKeys.contains(key) {
            members.file = value.indices
        } else if key.equals("class") {
            members.className = value.indices
        } else if key.equals("message") {
            members.message = value.indices
        }
    }

    mutating func add(number: LineText, key: LineText) {
        if isForDisplay && Self.lineKeys.contains(key) { members.line = number.indices }
    }

    /// Called at each brace within an error object.
    mutating func endFrame(in line: UnsafeRawBufferPointer) {
        defer { members = Members() }
        guard let file = members.file else { return appendCause(in: line) }
        let none = file.prefix(0)
        switch (members.className, members.function) {
        case (let className?, let method?):
            appendHeading(in: line)
            append([("\tat ", className), (".", method), ("(", file)], line)
            if let number = members.line { append([(":", number)], line) }
            append([(")\n", none)], line)
        case (nil, let function?) where line[file].ends(".py"):
            isPython = true
            append(
                [
                    ("  File \"", file), ("\", line ", members.line ?? none), (", in ", function),
                    ("\n", none),
                ], line)
        case (let className?, nil):
            let message = members.message ?? none
            append(
                [
                    ("[object] (", className), ("(code: 0): ", message), (" at ", file),
                    (")\n#0 {main}\n", none),
                ], line)
        default: break
        }
    }

    /// Called after the last brace of an error object.
    mutating func endError(in line: UnsafeRawBufferPointer) {
        if isPython { appendHeading(in: line) }
        typeMessage = nil
        type = nil
        isPython = false
    }

    private mutating func appendHeading(in line: UnsafeRawBufferPointer) {
        guard let name = exchange(&type, with: nil) else { return }
        append([("", name)], line)
        if let typeMessage { append([(": ", typeMessage)], line) }
        text.append(0x0A)
    }

    private mutating func appendCause(in line: UnsafeRawBufferPointer) {
        guard isForDisplay, let name = members.function, let message = members.message else {
            return
        }
        appendHeading(in: line)
        append([("Caused by: ", name), (": ", message)], line)
        text.append(0x0A)
    }

    private mutating func append(
        _ parts: [(before: StaticString, value: Range<Int>)], _ line: UnsafeRawBufferPointer
    ) {
        for (before, value) in parts {
            before.withUTF8Buffer { text.append(contentsOf: $0) }
            LogfmtScanner.decode(line, value, into: &text)
        }
    }
}
