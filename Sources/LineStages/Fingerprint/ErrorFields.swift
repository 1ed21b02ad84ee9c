import LogModel

/// The fields of a JSON or logfmt line that describe an error. All others, such as IDs and user names, are ignored.
struct ErrorFields {
    private(set) var message: [UInt8] = []
    /// The first line of each error field, one per line.
    private(set) var details: [UInt8] = []
    /// The values that may contain a stack trace.
    private(set) var traces: [UInt8] = []
    /// The top-level field names, which identify a line without a message or an error.
    private(set) var names: [UInt8] = []

    private var messageRank = Int.max
    private var value: [UInt8] = []
    private var colorless: [UInt8] = []

    /// In the order of precedence.
    private static let messageKeys = [
        Vocabulary("@mt messagetemplate"), Vocabulary("msg message @m @message shortmessage"),
        Vocabulary("log body event text textpayload"),
    ]
    private static let errorKeys = Vocabulary(
        "err error errors exception @x thrown cause reason panic errmsg errormsg errormessage exceptionmessage errortype errorkind "
            + "errorclass errorcode exceptiontype exceptionclass grpccode grpcerror")
    /// Members of an error object.
    private static let errorMemberKeys = Vocabulary("msg message type kind class name code")
    private static let traceKeys = Vocabulary("stack stacktrace traceback backtrace trace")
    private static let absentValues = Vocabulary("null nil <nil> none true false")
    private static let messageDepthMax = 2

    /// Whether the value of a field with this name is part of the pattern.
    static func describesError(_ key: ErrorText) -> Bool { errorKeys.contains(key) || messageKeys[1].contains(key) }

    /// Whether the line is JSON or logfmt.
    static func isStructured(_ line: ErrorText) -> Bool {
        let line = line.trimmed
        if line.begins("{") { return line.dropFirst().trimmed.begins("\"") }
        var scanner = LogfmtScanner(line.buffer)
        // Text may follow the first fields: `user=7 cannot pay`.
        while let pair = scanner.nextPair() {
            guard line.dropFirst(pair.key.upperBound).begins("=") else { return false }
        }
        return line.contains(UInt8(ascii: "="))
    }

    mutating func read(_ line: ErrorText) {
        message.removeAll(keepingCapacity: true)
        details.removeAll(keepingCapacity: true)
        traces.removeAll(keepingCapacity: true)
        names.removeAll(keepingCapacity: true)
        messageRank = .max
        if line.trimmed.begins("{") { return readJSON(line) }
        let bytes = line.buffer
        var scanner = LogfmtScanner(bytes)
        while let pair = scanner.nextPair() { add(bytes[pair.value], key: bytes[pair.key], depth: 1, isErrorMember: false) }
    }

    /// Visits the strings without validating the JSON, so that a truncated line stays in its group.
    private mutating func readJSON(_ line: ErrorText) {
        var rest = line
        var key = line.prefix(0)
        var depth = 0
        var errorDepth: Int?
        while let byte = rest.first {
            if byte == UInt8(ascii: "\"") {
                let string = rest.popQuoted()
                if rest.drop(while: Bytes.isSpace).begins(":") {
                    key = string
                } else {
                    add(string, key: key, depth: depth, isErrorMember: depth == errorDepth)
                }
                continue
            }
            if byte == UInt8(ascii: "{") {
                depth += 1
                if errorDepth == nil && Self.errorKeys.contains(key) { errorDepth = depth }
            } else if byte == UInt8(ascii: "}") {
                if errorDepth == depth { errorDepth = nil }
                depth -= 1
            }
            rest.removeFirst()
        }
    }

    private mutating func add(_ escaped: ErrorText, key: ErrorText, depth: Int, isErrorMember: Bool) {
        if depth == 1 {
            names.append(contentsOf: key)
            names.append(0x20)
        }
        if escaped.isEmpty || Self.absentValues.contains(escaped) { return }
        let isDetail = Self.errorKeys.contains(key) || isErrorMember && Self.errorMemberKeys.contains(key)
        let rank = isDetail || depth > Self.messageDepthMax ? nil : Self.messageKeys.firstIndex { $0.contains(key) }
        let mayBeTrace = Self.traceKeys.contains(key) || escaped.cut(at: "\\n") != nil
        guard isDetail || rank != nil || mayBeTrace else { return }
        decode(escaped)
        if mayBeTrace {
            traces.append(contentsOf: value)
            traces.append(0x0A)
        }
        if isDetail {
            details.append(contentsOf: value.prefix { $0 != 0x0A })
            details.append(0x0A)
        } else if let rank, rank * Self.messageDepthMax + depth < messageRank {
            messageRank = rank * Self.messageDepthMax + depth
            swap(&message, &value)
        }
    }

    private mutating func decode(_ escaped: ErrorText) {
        value.removeAll(keepingCapacity: true)
        colorless.removeAll(keepingCapacity: true)
        LogfmtScanner.decode(escaped.base, escaped.indices, into: &value)
        if value.contains(0x1B), value.withUnsafeBytes({ Decolorizer.strip($0, into: &colorless) }) { swap(&value, &colorless) }
    }
}
