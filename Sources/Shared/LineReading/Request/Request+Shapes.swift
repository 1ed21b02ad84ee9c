import LogModel

/// The formats that depend on the values in a line, for all lines of a shape.
///
/// Each function gets the shape's example, which has a digit in every slot.
extension Request {
    /// Method, path, query, port, user, client, and four numbers.
    private static let iisWordsMin = 9

    /// Whether its lines may have ``Format/iis``.
    public static func mayBeIIS(example: UnsafeRawBufferPointer) -> Bool {
        let head = messageHead(of: example)
        guard head.trimmed.last.map(Bytes.isDigit) == true, let method = methodWord(in: head) else {
            return false
        }
        var rest = head[method.endIndex...]
        for place in 0..<iisWordsMin {
            let word = popWord(&rest)
            let isPort = place == 2
            if word.isEmpty || isPort && !word.allSatisfy(Bytes.isDigit) { return false }
        }
        return true
    }

    /// False if no line has ``Format/words``.
    public static func mayHaveWords(example: UnsafeRawBufferPointer) -> Bool {
        let head = messageHead(of: example)
        guard let method = methodWord(in: head) else { return false }
        var rest = head[method.endIndex...]
        let target = popWord(&rest)
        guard isTarget(target) || target.first.map(Bytes.isDigit) == true else { return false }
        var hasDigit = false
        while case let word = popWord(&rest), !word.isEmpty {
            if isProse(word) { return false }
            hasDigit = hasDigit || word.contains(where: Bytes.isDigit)
        }
        return hasDigit
    }

    /// False if no line has ``Format/response``.
    public static func mayHaveResponse(example: UnsafeRawBufferPointer) -> Bool {
        mayHaveResponse(messageHead(of: example)) && !durations(inExample: example).isEmpty
    }

    /// Returns the words that a response may take for its duration.
    public static func durations(inExample example: UnsafeRawBufferPointer) -> [Range<Int>] {
        var rest = messageHead(of: example)
        var found: [Range<Int>] = []
        var followsIn = false
        while case let word = popWord(&rest), !word.isEmpty {
            if followsIn { found.append(word.indices) }
            followsIn = word.equals("in")
        }
        return found
    }

    /// Returns where the word after the method begins.
    public static func targetStart(inExample example: UnsafeRawBufferPointer) -> Int? {
        let head = messageHead(of: example)
        guard let method = methodWord(in: head) else { return nil }
        var rest = head[method.endIndex...]
        return popWord(&rest).startIndex
    }

    /// False if ``init(text:)`` finds no request in any line, whatever its slots hold.
    public static func mayOccur(inExample example: UnsafeRawBufferPointer) -> Bool {
        let quote = example.position(of: UInt8(ascii: "\""), in: example.indices)
        if quote != nil && (hasNumberAfterString(example) || quoted(example) != nil) { return true }
        guard mayBeginUnquoted(example[..<(quote ?? example.count)].buffer) else { return false }
        return Request(text: example) != nil || mayBeIIS(example: example)
            || mayHaveWords(example: example) || mayHaveResponse(example: example)
    }
}
