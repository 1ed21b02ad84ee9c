import LineReading

/// Spells the frames that a JSON logger writes as objects (structlog, Log4j, Monolog) as their
/// runtime prints them.
struct StructuredTrace {
    private(set) var text: [UInt8] = []

    /// The members of an exception or a frame, as ranges of the line.
    private struct Members {
        var className: Range<Int>?
        var function: Range<Int>?
        var file: Range<Int>?
        var message: Range<Int>?
    }

    private var members = Members()
    private var type: Range<Int>?
    private var isPython = false

    private static let typeKeys = Vocabulary("exctype name")
    private static let functionKeys = Vocabulary("name method")
    private static let fileKeys = Vocabulary("file filename")

    mutating func reset() {
        text.removeAll(keepingCapacity: true)
        members = Members()
        type = nil
        isPython = false
    }

    /// Notes a string in an error object, or in an object within it.
    mutating func add(_ value: LineText, key: LineText, isErrorMember: Bool) {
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

    /// Called at each brace within an error object.
    mutating func endFrame(in line: UnsafeRawBufferPointer) {
        defer { members = Members() }
        guard let file = members.file else { return }
        let none = file.prefix(0)
        switch (members.className, members.function) {
        case (let className?, let method?):
            append(
                [
                    ("", exchange(&type, with: nil) ?? none), ("\n\tat ", className), (".", method),
                    ("(", file), (")\n", none),
                ], line)
        case (nil, let function?) where line[file].ends(".py"):
            isPython = true
            append([("  File \"", file), ("\", line 1, in ", function), ("\n", none)], line)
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
        if isPython, let type { append([("", type), ("\n", type.prefix(0))], line) }
        type = nil
        isPython = false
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
