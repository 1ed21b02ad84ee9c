/// Reads the members of JSON, and the pairs and objects of a text.
extension OutcomeFacts {
    /// Enough for `{"http":{"response":{"status_code":200}}}`.
    private static let depthMax = 3

    mutating func readText(fieldsOf line: UnsafeRawBufferPointer) {
        var parts = TextParts(line)
        var prose: LineText?
        while let part = parts.next() {
            switch part {
            case .object(let range):
                prose = prose ?? line[..<range.lowerBound]
                readJSON(line, from: range.lowerBound)
            case .pair(let pair):
                prose = prose ?? line[..<pair.key.lowerBound]
                if let key = OutcomeKey(line[pair.key]) { take(key, line[pair.value]) }
            }
        }
        guard let prose, !prose.isEmpty else { return }
        isForeign = isForeign || OutcomeWords.namesOutgoingCall(prose)
        // zap separates the message from its header by a tab.
        message = message ?? prose.trimmed.afterLast { $0 == 0x09 }
    }

    mutating func readJSON(_ line: UnsafeRawBufferPointer, from start: Int) {
        var tokens = JSONTokens(line, from: start)
        // The depths of the open objects of these kinds.
        var skipped = Int.max
        var headers = Int.max
        var response = Int.max
        while let token = tokens.next() {
            if token.depth > skipped { continue }
            skipped = .max
            if token.depth <= headers { headers = .max }
            if token.depth <= response { response = .max }
            guard token.depth > 0, token.kind != .objectEnd else { continue }
            if token.depth > headers {
                if case .userAgent? = OutcomeKey(line[token.key]) {
                    take(.userAgent, line[token.value])
                }
                continue
            }
            let key = token.isMember ? OutcomeKey(line[token.key]) : .data
            guard token.kind == .objectStart else {
                guard let key, token.depth <= Self.depthMax else { continue }
                take(token.depth > response ? key.inResponse : key, line[token.value])
                continue
            }
            switch key {
            case .headers?: headers = token.depth
            case .response?: response = min(response, token.depth)
            case .program(let unit)?:
                take(.program(unit), line[token.key])
                skipped = token.depth
            case .error?:
                hasCause = hasCause || !BareFailure.hasPlaceholderError(line)
                skipped = token.depth
            case .data?: skipped = token.depth
            default: break
            }
        }
    }
}

extension OutcomeKey {
    fileprivate var inResponse: OutcomeKey {
        switch self {
        case .status, .code: .httpStatus
        default: self
        }
    }
}
