import LogModel

/// The fields of a JSON or logfmt line that describe an error. All others, such as IDs and user
/// names, are ignored.
public struct ErrorFields: Sendable {
    public private(set) var message: [UInt8] = []
    /// The first line of each error field, one per line.
    public private(set) var details: [UInt8] = []
    /// The values that may contain a stack trace.
    public private(set) var traces: [UInt8] = []
    public private(set) var structured = StructuredTrace()
    /// The values that may describe a line without a message or an error, one per line.
    public private(set) var phrases: [UInt8] = []
    /// The top-level field names, which identify a line that has nothing else.
    public private(set) var names: [UInt8] = []
    /// The name that the application has given to the error's group.
    public private(set) var group: [UInt8] = []

    /// For display: the exception's type, and the whole text of the first error field.
    private(set) var errorType: [UInt8] = []
    private(set) var errorText: [UInt8] = []
    /// Whether the message has holes for the values of other fields.
    private(set) var isTemplate = false

    private var isForDisplay = false
    private var errorTextRank = Int.max
    private var messageRank = Int.max
    private var value: [UInt8] = []
    private var colorless: [UInt8] = []

    private static let errorKeys = Vocabulary(
        "err error errors exception @x thrown cause reason panic errmsg errormsg errormessage exceptionmessage errortype errorkind "
            + "errorclass errorcode exceptiontype exceptionclass grpccode grpcerror throwable")
    /// Members of an error object.
    private static let errorMemberKeys = Vocabulary(
        "msg message type kind class name code classname exctype excvalue")
    private static let traceKeys = Vocabulary("stack stacktrace traceback backtrace trace")
    private static let phraseKeys = Vocabulary(
        "action operation op type kind code status result outcome task job step logger component")
    private static let groupKeys = Vocabulary("errorgroup")
    private static let absentValues = Vocabulary("null nil <nil> none true false")
    private static let typeKeys = Vocabulary(
        "errortype errorkind errorclass exceptiontype exceptionclass")
    private static let typeMemberKeys = Vocabulary("type kind class name classname exctype")
    private static let secondaryKeys = Vocabulary("code errorcode grpccode reason cause")
    private static let messageDepthMax = 2

    public init() {}

    /// Also reads what released fingerprints do not cover.
    static var forDisplay: ErrorFields {
        var fields = ErrorFields()
        fields.isForDisplay = true
        fields.structured.isForDisplay = true
        return fields
    }

    /// Whether the value of a field with this name is part of the pattern.
    public static func describesError(_ key: LineText) -> Bool {
        errorKeys.contains(key) || LineMessage.Key(key) == .message
    }

    public mutating func read(_ line: LineText) {
        message.removeAll(keepingCapacity: true)
        details.removeAll(keepingCapacity: true)
        traces.removeAll(keepingCapacity: true)
        names.removeAll(keepingCapacity: true)
        phrases.removeAll(keepingCapacity: true)
        group.removeAll(keepingCapacity: true)
        structured.reset()
        messageRank = .max
        errorType.removeAll(keepingCapacity: true)
        errorText.removeAll(keepingCapacity: true)
        errorTextRank = .max
        isTemplate = false
        if line.trimmed.begins("{") { return readJSON(line) }
        let bytes = line.buffer
        var scanner = LogfmtScanner(bytes)
        while let pair = scanner.nextPair() {
            add(bytes[pair.value], key: bytes[pair.key], depth: 1, isErrorMember: false)
        }
    }

    /// A truncated line stays in its group.
    private mutating func readJSON(_ line: LineText) {
        let bytes = line.trimmed.buffer
        var tokens = JSONTokens(bytes, from: 0)
        var depth = 0
        var errorDepth: Int?
        var frame = GoLambdaFrame()
        while let token = tokens.next() {
            if depth > 1 {
                if token.kind == .objectEnd { frame.end(appendingTo: &traces) }
                if token.kind == .string || token.kind == .literal {
                    frame.add(bytes[token.value], key: bytes[token.key])
                }
            }
            switch token.kind {
            case .string, .openString:
                add(
                    bytes[token.value], key: bytes[token.key], depth: depth,
                    isErrorMember: depth == errorDepth)
                if errorDepth != nil {
                    structured.add(
                        bytes[token.value], key: bytes[token.key],
                        isErrorMember: depth == errorDepth)
                }
            case .objectStart:
                structured.endFrame(in: bytes)
                depth += 1
                if errorDepth == nil && Self.errorKeys.contains(bytes[token.key]) {
                    errorDepth = depth
                }
            case .objectEnd:
                structured.endFrame(in: bytes)
                if errorDepth == depth {
                    structured.endError(in: bytes)
                    errorDepth = nil
                }
                depth -= 1
            case .literal:
                if errorDepth != nil {
                    structured.add(number: bytes[token.value], key: bytes[token.key])
                }
            }
        }
    }

    /// Returns the value of the field that names the group of a text line.
    public static func group(inText line: LineText) -> LineText? {
        let bytes = line.buffer
        let mayHaveKey =
            bytes.end(of: "_group") != nil || bytes.end(of: "Group") != nil
            || bytes.end(of: ".group") != nil
        guard mayHaveKey else { return nil }
        var found: LineText?
        LineStructure(bytes).forEachField { field in
            if found == nil && !field.value.isEmpty && groupKeys.contains(bytes[field.key]) {
                found = bytes[field.value]
            }
        }
        return found
    }

    private mutating func add(_ escaped: LineText, key: LineText, depth: Int, isErrorMember: Bool) {
        if depth == 1 {
            names.append(contentsOf: key)
            names.append(0x20)
        }
        if escaped.isEmpty || Self.absentValues.contains(escaped) { return }
        let isDetail =
            Self.errorKeys.contains(key) || isErrorMember && Self.errorMemberKeys.contains(key)
        let rank = isDetail || depth > Self.messageDepthMax ? nil : LineMessage.Key(key)?.rawValue
        let mayBeTrace = Self.traceKeys.contains(key) || escaped.cut(at: "\\n") != nil
        if group.isEmpty {
            let namesGroup = Self.groupKeys.contains(key) || isErrorMember && key.equals("group")
            if namesGroup { group.append(contentsOf: escaped) }
        }
        guard isDetail || rank != nil || mayBeTrace else {
            if message.isEmpty && depth <= Self.messageDepthMax { addPhrase(escaped, key: key) }
            return
        }
        decode(escaped)
        if mayBeTrace {
            traces.append(contentsOf: value)
            traces.append(0x0A)
        }
        if isDetail {
            details.append(contentsOf: value.prefix { $0 != 0x0A })
            details.append(0x0A)
            if isForDisplay { noteError(key: key) }
        } else if let rank, rank * Self.messageDepthMax + depth < messageRank {
            messageRank = rank * Self.messageDepthMax + depth
            isTemplate = rank == LineMessage.Key.template.rawValue
            swap(&message, &value)
        }
    }

    private mutating func noteError(key: LineText) {
        if Self.typeKeys.contains(key) || Self.typeMemberKeys.contains(key) {
            if errorType.isEmpty { errorType.append(contentsOf: value) }
            return
        }
        var rank = Self.secondaryKeys.contains(key) ? 2 : 1
        if key.begins("exception") { rank = 0 }
        guard rank < errorTextRank else { return }
        errorTextRank = rank
        swap(&errorText, &value)
    }

    /// Times and user agents have spaces too, but also digits.
    private mutating func addPhrase(_ value: LineText, key: LineText) {
        let isSentence =
            value.count { $0 == 0x20 } > 1 && !value.before(" ").contains(where: Bytes.isDigit)
        guard isSentence || Self.phraseKeys.contains(key) else { return }
        phrases.append(contentsOf: value)
        phrases.append(0x0A)
    }

    private mutating func decode(_ escaped: LineText) {
        value.removeAll(keepingCapacity: true)
        colorless.removeAll(keepingCapacity: true)
        LogfmtScanner.decode(escaped.base, escaped.startIndex..<escaped.endIndex, into: &value)
        if value.contains(0x1B), value.withUnsafeBytes({ Decolorizer.strip($0, into: &colorless) })
        {
            swap(&value, &colorless)
        }
    }
}
