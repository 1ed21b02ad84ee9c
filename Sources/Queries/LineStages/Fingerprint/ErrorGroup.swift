import LineReading
import LogModel

/// Combines a line's stack trace and message into the text that is hashed, and into a title that
/// depends on nothing else.
struct ErrorGroup {
    private(set) var key: [UInt8] = []
    private(set) var title: [UInt8] = []

    private var trace = StackTrace()
    private var pattern = MessagePattern()
    private var unescaped: [UInt8] = []
    private(set) var isNamed = false
    private var lacksMessage = false

    /// A longer message with an exception begins with what a framework says of all exceptions.
    private static let briefBytesMax = 120

    /// Whether frames or a name identify the error.
    var hasFrames: Bool { isNamed || trace.hasFrames }

    /// Whether the key has the message's pattern.
    var coversMessage: Bool { needsPattern || !trace.message.isEmpty }

    var hasVariants: Bool { !isNamed && !lacksMessage }

    /// Whether the key is only a request's status.
    var isStatus: Bool { pattern.isStatus }

    mutating func set(name: LineText) {
        set("")
        isNamed = true
        // No other key has this byte.
        key.append(1)
        key.append(contentsOf: name)
        title.append(contentsOf: name)
    }

    mutating func set(bareFailure title: String) {
        trace.read(UnsafeRawBufferPointer(start: nil, count: 0)[...])
        pattern.set(title)
        combine()
        // A status is refined by its route instead.
        lacksMessage = !isStatus
    }

    /// Adds the name of a job, which the pattern would take for a value.
    mutating func add(job name: LineText) {
        key.append(contentsOf: name)
        title.append(contentsOf: " in ".utf8)
        title.append(contentsOf: name)
    }

    mutating func read(text: LineText) {
        trace.read(text)
        pattern.reset()
        let isOneLine = !text.trimmed.contains(0x0A)
        // A trace that was shipped line by line would otherwise make a group of every frame.
        if isOneLine && text.trimmed.begins("at ") && !trace.isEmpty {
            set("a stack frame without its exception")
            lacksMessage = true
            return
        }
        if isOneLine && text.cut(at: "\\n") != nil {
            unescaped.removeAll(keepingCapacity: true)
            LogfmtScanner.decode(text.base, text.startIndex..<text.endIndex, into: &unescaped)
            unescaped.withUnsafeBytes { trace.read($0[...]) }
        }
        if needsPattern { pattern.append(message: withoutRepeatedHeader(text), hasHeader: true) }
        combine()
    }

    /// The header on each line of a trace names a host and a process, which must not split the group.
    private func withoutRepeatedHeader(_ text: LineText) -> LineText {
        guard trace.hasFrames, let (_, rest) = text.cut(at: "\n") else { return text }
        guard let first = LinePrefix(text.buffer) else {
            return text.dropFirst(RepeatedPrefix(ofEntry: text)?.end ?? 0)
        }
        return LinePrefix(rest.buffer)?.writer == first.writer ? text.dropFirst(first.end) : text
    }

    mutating func read(_ fields: ErrorFields, of structure: LineStructure) {
        if !fields.group.isEmpty { return fields.group.withUnsafeBytes { set(name: $0[...]) } }
        fields.traces.withUnsafeBytes { trace.read($0[...]) }
        if trace.isEmpty { fields.structured.text.withUnsafeBytes { trace.read($0[...]) } }
        pattern.reset()
        if trace.isEmpty && fields.details.isEmpty {
            return read(withoutError: fields, of: structure)
        }
        if needsPattern {
            fields.message.withUnsafeBytes { pattern.append(message: $0[...], hasHeader: true) }
            fields.details.withUnsafeBytes { pattern.append(details: $0[...]) }
        }
        combine()
    }

    /// Adds the exception that a logger sends beside the line, unless the line has one.
    ///
    /// - Parameter heading: its type and message, one per line; nil if the line has them.
    mutating func add(trace text: LineText, heading: LineText?) {
        if hasFrames { return }
        trace.read(text)
        guard trace.hasFrames || heading != nil else { return }
        if !needsPattern {
            pattern.reset()
        } else if let heading {
            pattern.append(details: heading)
        }
        combine()
    }

    private mutating func read(withoutError fields: ErrorFields, of structure: LineStructure) {
        let saysNothing = fields.message.withUnsafeBytes {
            $0.isEmpty || Request.isGeneric(message: $0[...])
        }
        if saysNothing, let request = structure.request, pattern.append(request, in: structure.line)
        {
            return combine()
        }
        if !fields.message.isEmpty { return fields.message.withUnsafeBytes { read(text: $0[...]) } }
        fields.phrases.withUnsafeBytes { pattern.append(details: $0[...]) }
        guard pattern.bytes.isEmpty else { return combine() }
        fields.names.withUnsafeBytes { pattern.append(message: $0[...], hasHeader: true) }
        combine()
        lacksMessage = true
        title.replaceSubrange(title.indices, with: "an error without a message".utf8)
    }

    /// Go's and Rust's errors have no type, and a failed connection in Node has no frames of its own.
    private var needsPattern: Bool { !trace.hasType || !trace.hasFrames }

    private mutating func combine() {
        set("")
        if !trace.hasFrames { trace.heading.withUnsafeBytes { pattern.append(details: $0[...]) } }
        key.append(contentsOf: pattern.bytes)
        pattern.bytes.withUnsafeBytes { bytes in
            let isBrief = bytes.count <= Self.briefBytesMax
            title.append(
                contentsOf: isBrief
                    ? bytes[...] : MessagePattern.lastException(in: bytes[...]) ?? bytes[...])
        }
        if trace.hasFrames { describeTrace() }
        if title.isEmpty { title.append(contentsOf: "<_>".utf8) }
    }

    private mutating func describeTrace() {
        trace.describe(key: &key, title: &title)
        // Monolog doubles the backslashes of PHP's names.
        if title.contains(UInt8(ascii: "\\")) { title.replace("\\\\".utf8, with: "\\".utf8) }
        guard !trace.message.isEmpty else { return }
        pattern.reset()
        trace.message.withUnsafeBytes { pattern.append(details: $0[...]) }
        key.append(contentsOf: pattern.bytes)
        title.append(contentsOf: ": ".utf8)
        title.append(contentsOf: pattern.bytes)
    }

    private mutating func set(_ text: StaticString) {
        isNamed = false
        lacksMessage = false
        key.removeAll(keepingCapacity: true)
        title.removeAll(keepingCapacity: true)
        text.withUTF8Buffer {
            key.append(contentsOf: $0)
            title.append(contentsOf: $0)
        }
    }
}
