import LogModel

/// `| fingerprint`: identifies the error in a line by its exception's type and frames, or else by its message's pattern.
///
/// Silences and links contain fingerprints, so a change to any file of this directory must keep them (docs/reference/fingerprints.md).
/// The buffers are reused from line to line.
public struct ErrorFingerprint: Sendable {
    /// Sixteen hexadecimal digits.
    public private(set) var digits: [UInt8] = []
    /// A description in valid UTF-8, which is the same for all lines with this fingerprint.
    public private(set) var title: [UInt8] = []

    private var group = ErrorGroup()
    private var fields = ErrorFields()
    private var wrappedFields = ErrorFields()
    private var colorless: [UInt8] = []

    private static let titleBytesMax = 200

    public init() {}

    public mutating func read(_ line: UnsafeRawBufferPointer) {
        var stripped: [UInt8] = []
        swap(&stripped, &colorless)
        stripped.removeAll(keepingCapacity: true)
        if line.contains(0x1B) && Decolorizer.strip(line, into: &stripped) {
            stripped.withUnsafeBytes { identify($0[...]) }
        } else {
            identify(line[...])
        }
        swap(&stripped, &colorless)

        let hash = group.key.withUnsafeBytes { KeyedHash.stable($0) }
        digits.removeAll(keepingCapacity: true)
        for shift in stride(from: 60, through: 0, by: -4) { digits.append(Hex.lower[Int(hash >> UInt64(shift) & 15)]) }
        var end = min(group.title.count, Self.titleBytesMax)
        while end > 0 && end < group.title.count && group.title[end] & 0xC0 == 0x80 { end -= 1 }
        title.removeAll(keepingCapacity: true)
        group.title.withUnsafeBytes { UTF8Text.appendRepaired($0[..<end].buffer, to: &title) }
    }

    private mutating func identify(_ line: ErrorText) {
        guard ErrorFields.isStructured(line) else { return group.read(text: line) }
        fields.read(line)
        // Docker and log forwarders wrap the application's line in a field.
        let isWrapped = fields.details.isEmpty && fields.message.withUnsafeBytes { ErrorFields.isStructured($0[...]) }
        guard isWrapped else { return group.read(fields) }
        fields.message.withUnsafeBytes { wrappedFields.read($0[...]) }
        group.read(wrappedFields)
    }
}

/// Combines a line's stack trace and message into the text that is hashed.
private struct ErrorGroup {
    private(set) var key: [UInt8] = []
    private(set) var title: [UInt8] = []

    private var trace = StackTrace()
    private var pattern = MessagePattern()
    private var unescaped: [UInt8] = []

    mutating func read(text: ErrorText) {
        trace.read(text)
        let isOneLine = !text.trimmed.contains(0x0A)
        // A trace that was shipped line by line would otherwise make a group of every frame.
        if isOneLine && text.trimmed.begins("at ") && !trace.isEmpty { return set("a stack frame without its exception") }
        if isOneLine && text.cut(at: "\\n") != nil {
            unescaped.removeAll(keepingCapacity: true)
            LogfmtScanner.decode(text.base, text.indices, into: &unescaped)
            unescaped.withUnsafeBytes { trace.read($0[...]) }
        }
        pattern.reset()
        if needsPattern { pattern.append(message: text, hasHeader: true) }
        combine()
    }

    mutating func read(_ fields: ErrorFields) {
        fields.traces.withUnsafeBytes { trace.read($0[...]) }
        if trace.isEmpty && fields.details.isEmpty && !fields.message.isEmpty {
            return fields.message.withUnsafeBytes { read(text: $0[...]) }
        }
        pattern.reset()
        if needsPattern {
            let message = fields.message.isEmpty && fields.details.isEmpty && trace.isEmpty ? fields.names : fields.message
            message.withUnsafeBytes { pattern.append(message: $0[...], hasHeader: true) }
            fields.details.withUnsafeBytes { pattern.append(details: $0[...]) }
        }
        combine()
    }

    /// Go's and Rust's errors have no type, and a failed connection in Node has no frames of its own.
    private var needsPattern: Bool { !trace.hasType || !trace.hasFrames }

    private mutating func combine() {
        set("")
        if !trace.hasFrames { trace.heading.withUnsafeBytes { pattern.append(details: $0[...]) } }
        key.append(contentsOf: pattern.bytes)
        title.append(contentsOf: pattern.bytes)
        if trace.hasFrames { trace.describe(key: &key, title: &title) }
        if title.isEmpty { title.append(contentsOf: "<_>".utf8) }
    }

    private mutating func set(_ text: StaticString) {
        key.removeAll(keepingCapacity: true)
        title.removeAll(keepingCapacity: true)
        text.withUTF8Buffer {
            key.append(contentsOf: $0)
            title.append(contentsOf: $0)
        }
    }
}
