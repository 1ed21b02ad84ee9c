import LogModel

/// The lines with which a framework ends a request whose method and path it has logged earlier.
///
///     Completed 500 Internal Server Error in 18ms     Sent 200 in 412µs     Request finished in 3.1ms 200 text/html
extension Request {
    /// The words of HTTP's reason phrases.
    static let reasonWords = Vocabulary(
        """
        continue switching protocols processing early hints ok created accepted non-authoritative \
        information no content reset partial multi-status already reported im used multiple \
        choices moved permanently found see other not modified use proxy temporary permanent \
        redirect bad request unauthorized payment required forbidden method allowed acceptable \
        authentication timeout conflict gone length precondition failed payload too large uri long \
        unsupported media type range satisfiable expectation misdirected unprocessable entity \
        locked dependency upgrade many requests header fields unavailable for legal reasons \
        internal server error implemented gateway service http version supported insufficient \
        storage loop detected network client closed
        """)

    static func response(_ head: LineText) -> Request? {
        guard var rest = textAfterResponseWord(in: head) else { return nil }
        var status = popWord(&rest)
        if head[..<status.startIndex].ends(" in ") {
            guard LoggedDuration.microseconds(status) != nil else { return nil }
            status = popWord(&rest)
        } else {
            var word = popWord(&rest)
            while word.first?.isUppercase == true || word.equals("for"), reasonWords.contains(word)
            {
                word = popWord(&rest)
            }
            guard word.equals("in"), LoggedDuration.microseconds(popWord(&rest)) != nil else {
                return nil
            }
        }
        guard LogLevel.status(status.buffer) != nil else { return nil }
        return Request(.response, status: status.indices)
    }

    static func mayHaveResponse(_ head: LineText) -> Bool { textAfterResponseWord(in: head) != nil }

    /// Colors may stand between the words.
    static func mayHaveResponseWord(_ text: UnsafeRawBufferPointer) -> Bool {
        text.end(of: "Completed") != nil || text.end(of: "Sent") != nil
            || text.end(of: "Chunked") != nil || text.end(of: "finished") != nil
    }

    @inline(__always)
    static func responseWordEnd(_ text: UnsafeRawBufferPointer, at start: Int) -> Int? {
        @inline(__always) func end(of word: StaticString) -> Int? {
            text.has(word, at: start) ? start + word.utf8CodeUnitCount : nil
        }
        return end(of: "Completed ") ?? end(of: "Sent ") ?? end(of: "Chunked ")
            ?? end(of: "Request finished in ")
    }

    /// Returns the text after the first such word that a digit follows.
    private static func textAfterResponseWord(in head: LineText) -> LineText? {
        let text = head.buffer
        var start = 0
        while start < text.count {
            if let end = responseWordEnd(text, at: start), end < text.count,
                Bytes.isDigit(text[end])
            {
                return head.dropFirst(end)
            }
            start = text.skip(from: start, to: text.count) { $0.spaces }
            start = text[start...].prefix { $0 > 0x20 }.endIndex + 1
        }
        return nil
    }
}
