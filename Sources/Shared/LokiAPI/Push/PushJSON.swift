import LogModel

/// Reads the JSON push body in one pass over its bytes, straight into columns.
///
///     {"streams":[{"stream":{"app":"shop"},"values":[["1787000000000000001","paid",{"user":"u1"}], …]}]}
///
/// A stream may also have the older form, with `labels` and `entries`. Keys come in any order and case, a missing line is empty, and a fourth
/// element is ignored. Timestamps and lines must be strings, and metadata values scalars. Unknown keys and trailing text are ignored,
/// unless they may hold the entries.
///
/// It cannot be copied: `text(try string())` would look the string up in a copy that was made before it was decoded.
struct PushJSON: ~Copyable {
    /// What is wrong: outside a stream object in the words of one of Loki's decoders, inside one in those of the other.
    enum Problem: Error {
        case inStream(StaticString)
        case whole(APIError)
    }

    /// A string of the body: where it stands there, or where it stands in `decoded`.
    enum Text {
        case plain(Range<Int>)
        case decoded(Range<Int>)

        var isEmpty: Bool {
            switch self {
            case .plain(let range), .decoded(let range): range.isEmpty
            }
        }
    }

    /// The body; ``DocumentReader`` ends it after the current line.
    var bytes: UnsafeRawBufferPointer
    /// Whether the whole body is UTF-8: then no string needs a second look.
    let isUTF8: Bool
    var at = 0
    /// Strings of the stream's labels or of the entry at hand, one behind the other, as far as they cannot be taken as they stand.
    var decoded: [UInt8] = []
    var builder: PushBuilder

    init(_ bytes: UnsafeRawBufferPointer, options: PushDecodeOptions) {
        self.bytes = bytes
        builder = PushBuilder(bodyBytes: bytes.count, options: options)
        isUTF8 = UTF8Text.isValid(bytes)
    }

    /// An entry without a timestamp: Go's zero time, whose nanoseconds wrap to this.
    static let noTimestamp: Timestamp = -6_795_364_578_871_345_152

    mutating func decode() throws(APIError) {
        if bytes.isEmpty { throw APIError(400, "EOF") }
        do throws(Problem) {
            // Some clients join the bodies of several pushes.
            repeat {
                try document()
                skipSpace()
            } while peek() == UInt8(ascii: "{")
            if bytes[at...].contains(UInt8(ascii: "\"")) { throw Problem.inStream("unexpected data after the push request") }
        } catch {
            switch error {
            case .whole(let error): throw error
            case .inStream(let reason): throw failure("\(reason)")
            }
        }
    }

    // MARK: the document

    mutating func document() throws(Problem) {
        skipSpace()
        switch peek() {
        case UInt8(ascii: "{"): at += 1
        case UInt8(ascii: "n"):
            guard literal("null") else { throw .whole(failure("skipThreeBytes: expect ull", at: at + 2)) }
            return
        default: throw .whole(unexpected("readObjectStart: expect { or n"))
        }
        skipSpace()
        if literal("}") { return }
        while true {
            skipSpace()
            guard peek() == UInt8(ascii: "\"") else { throw .whole(unexpected("loghttp.PushRequest.readFieldHash: expect \"")) }
            let key = try string()
            let isStreams = isEqual(key, "streams", ignoringCase: true)
            skipSpace()
            guard peek() == UInt8(ascii: ":") else { throw .whole(unexpected("loghttp.PushRequest.readFieldHash: expect :")) }
            at += 1
            if isStreams { try streams() } else { try skipValue() }
            skipSpace()
            switch peek() {
            case UInt8(ascii: ","): at += 1
            case UInt8(ascii: "}"):
                at += 1
                return
            default: throw .whole(unexpected("loghttp.PushRequest: expect , or }"))
            }
        }
    }

    static let streamsPath = "loghttp.PushRequest.Streams: []loghttp.LogProtoStream: "

    mutating func streams() throws(Problem) {
        skipSpace()
        if literal("null") { return }
        guard peek() == UInt8(ascii: "[") else { throw .whole(unexpected(Self.streamsPath + "decode slice: expect [ or n")) }
        at += 1
        skipSpace()
        if peek() == UInt8(ascii: "]") {
            at += 1
            return
        }
        while true {
            skipSpace()
            let start = at
            do {
                try stream()
            } catch {
                guard case .inStream(let reason) = error else { throw error }
                // Loki's decoder has taken the stream object off the body before it reads it, so its position is the object's end.
                at = start
                try skipValue()
                let problem = failure(Self.streamsPath + "unmarshalerDecoder: \(reason)")
                guard builder.repairs else { throw .whole(problem) }
                do throws(APIError) { try builder.endStream(refusedFor: problem.message, entriesMin: 1) } catch { throw .whole(error) }
            }
            skipSpace()
            switch peek() {
            case UInt8(ascii: ","): at += 1
            case UInt8(ascii: "]"):
                at += 1
                return
            default: throw .whole(unexpected(Self.streamsPath + "decode slice: expect , or ]"))
            }
        }
    }

    // MARK: a stream

    mutating func stream() throws(Problem) {
        var labels = StreamLabels.valid(Labels())
        var isFirst = true
        decoded.removeAll(keepingCapacity: true)
        try open(UInt8(ascii: "{"), orSay: Self.noObject)
        var hasStreamKey = false
        var hasEntriesKey = false
        var hasUnknownKey = false
        while let key = try nextKey(&isFirst) {
            skipSpace()
            if isEqual(key, "stream", ignoringCase: true) {
                labels = try streamLabels()
                hasStreamKey = true
            } else if isEqual(key, "values", ignoringCase: true) {
                try values()
                hasEntriesKey = true
            } else if isEqual(key, "labels", ignoringCase: true) && !hasStreamKey {
                labels = try legacyLabels()
            } else if isEqual(key, "entries", ignoringCase: true) && (peek() == UInt8(ascii: "[") || peek() == UInt8(ascii: "n")) {
                try legacyEntries()
                hasEntriesKey = true
            } else {
                try skipValue()
                hasUnknownKey = true
            }
        }
        if hasUnknownKey && !hasEntriesKey { throw .inStream("a stream has unknown keys instead of `values` or `entries`") }
        do throws(APIError) { try builder.endStream(labels) } catch { throw .whole(error) }
    }

    mutating func streamLabels() throws(Problem) -> StreamLabels {
        var pairs: [Label] = []
        var isFirst = true
        try open(UInt8(ascii: "{"), orSay: Self.noObject)
        while let key = try nextKey(&isFirst) {
            // Far beyond any limit on labels, which is applied later; sorting copies each pair several times.
            if pairs.count > 256 { do throws(APIError) { try builder.reserve(256) } catch { throw .whole(error) } }
            let name = text(key)
            skipSpace()
            if peek() == UInt8(ascii: "\"") {
                let value = try string()
                pairs.append(Label(name, text(value)))
            } else {
                // Some clients send numbers and booleans; their text is taken.
                let start = at
                try skipValue()
                pairs.append(Label(name, String(decoding: bytes[start..<at], as: UTF8.self)))
            }
        }
        if pairs.allSatisfy({ LabelName.isValid($0.name) }) { return .valid(PushedLabels.make(pairs)) }
        if builder.repairs { return .corrected(LabelNameRepair.corrected(pairs)) }
        // A bad name refuses the request in the words of the parser of label texts, so it is asked.
        let shown = Array(PushedLabels.text(pairs).utf8)
        do {
            return .valid(PushedLabels.make(try shown.withBytes { (text) throws(APIError) in try LabelText.parse(text) }))
        } catch { throw .whole(error) }
    }

    mutating func values() throws(Problem) {
        skipSpace()
        if literal("null") { return }
        try open(UInt8(ascii: "["), orSay: Self.malformed)
        var isFirst = true
        while try nextElement(&isFirst) { try entryOrRepair(isLegacy: false) }
    }

    /// `["1787000000000000001", "paid order 7", {"user": "u1"}]`
    mutating func entry() throws(Problem) {
        try open(UInt8(ascii: "["), orSay: Self.malformed)
        decoded.removeAll(keepingCapacity: true)
        var time = Self.noTimestamp
        var line = Text.plain(0..<0)
        var hasMetadata = false
        var isFirst = true
        var index = 0
        while try nextElement(&isFirst) {
            switch index {
            case 0: time = try timestamp()
            case 1: line = try stringValue()
            case 2: hasMetadata = try metadata()
            default: try skipValue()
            }
            index += 1
        }
        try append(time: time, line: line, hasMetadata: hasMetadata)
    }

    /// Adds an entry; its line goes from where it stands to the columns.
    mutating func append(time: Timestamp, line: Text, hasMetadata: Bool) throws(Problem) {
        do { try appendEntry(time: time, line: line, hasMetadata: hasMetadata) } catch { throw .whole(error) }
    }

    @inline(__always)
    mutating func appendEntry(time: Timestamp, line: Text, hasMetadata: Bool) throws(APIError) {
        switch line {
        case .plain(let range):
            try builder.append(time: time, line: UnsafeRawBufferPointer(rebasing: bytes[range]), hasMetadata: hasMetadata)
        case .decoded(let range):
            try decoded[range].withBytes { (line) throws(APIError) in
                try builder.append(time: time, line: line, hasMetadata: hasMetadata)
            }
        }
    }

    /// Decimal nanoseconds in a string.
    mutating func timestamp() throws(Problem) -> Timestamp {
        guard peek() == UInt8(ascii: "\"") else { throw .inStream(Self.noNumber) }
        at += 1
        var isNegative = false
        if peek() == UInt8(ascii: "-") {
            isNegative = true
            at += 1
        }
        let start = at
        // Eighteen digits cannot overflow.
        var value: Int64 = 0
        var end = start
        let limit = min(bytes.count, start + 18)
        while end < limit, bytes[end] &- 0x30 < 10 {
            value = value &* 10 &+ Int64(bytes[end] &- 0x30)
            end &+= 1
        }
        at = end
        if isNegative { value = -value }
        while at < bytes.count, bytes[at] &- 0x30 < 10 {
            let (scaled, overflow) = value.multipliedReportingOverflow(by: 10)
            let digit = Int64(bytes[at] &- 0x30)
            let (sum, overflow2) = isNegative ? scaled.subtractingReportingOverflow(digit) : scaled.addingReportingOverflow(digit)
            if overflow || overflow2 { throw .inStream(Self.noNumber) }
            value = sum
            at += 1
        }
        guard at > start, peek() == UInt8(ascii: "\"") else { throw .inStream(Self.noNumber) }
        at += 1
        return value
    }

    /// `{"trace_id": "9f"}`; whether it holds any pair.
    mutating func metadata() throws(Problem) -> Bool {
        try open(UInt8(ascii: "{"), orSay: Self.noObject)
        var isFirst = true
        var hasPairs = false
        while let key = try nextKey(&isFirst) {
            skipSpace()
            guard let value = try scalar() else { continue }
            do {
                if case (.plain(let name), .plain(let value)) = (key, value) {
                    try builder.metadata.add(
                        name: UnsafeRawBufferPointer(rebasing: bytes[name]), value: UnsafeRawBufferPointer(rebasing: bytes[value]))
                } else {
                    try copy(key).withBytes { (name) throws(APIError) in
                        try copy(value).withBytes { (value) throws(APIError) in try builder.metadata.add(name: name, value: value) }
                    }
                }
            } catch { throw .whole(error) }
            hasPairs = true
        }
        return hasPairs
    }
}
