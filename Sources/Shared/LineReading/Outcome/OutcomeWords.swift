import LogModel

/// Judges the message and the logger of an entry that has the fields of a request.
enum OutcomeWords {
    private static let outgoing = Vocabulary(
        "outgoing outbound upstream httpclient httpx urllib okhttp faraday botocore yarp")
    /// These log a request's status beside the access log.
    private static let repeatingLoggers: [StaticString] = [
        "http.log.error", "django.request", "Microsoft.AspNetCore.Mvc", "Microsoft.AspNetCore.Http",
    ]
    private static let generic = Vocabulary(
        """
        request response http https access log handled completed complete finished served errored \
        responded incoming done end sent with status code in ms unary call job task fail info warn \
        warning get head post put patch delete options
        """)

    static func isForeign(logger: LineText) -> Bool {
        logger.begins(anyOf: repeatingLoggers) || namesOutgoingCall(logger)
    }

    static func namesOutgoingCall(_ text: LineText) -> Bool {
        var rest = text
        while !rest.isEmpty {
            let word = rest.prefix { ($0 | 0x20).isLowercase }
            // A message may have the path of its request.
            let isInPath = text[..<word.startIndex].ends("/")
            if word.count > 3 && !isInPath && outgoing.contains(word) { return true }
            rest = rest[word.endIndex...].dropFirst()
        }
        return false
    }

    /// Whether a message has only paths, numbers and words that fit any request or job.
    static func saysNothing(_ message: LineText) -> Bool {
        var rest = message
        while case let text = Request.popWord(&rest), !text.isEmpty {
            if text.contains(where: { Bytes.isDigit($0) || $0.isOne(of: "/") }) { continue }
            let word = text.drop { !Bytes.isNameByte($0) }.prefix(while: Bytes.isNameByte)
            guard word.isEmpty || generic.contains(word) || Request.reasonWords.contains(word)
            else {
                return false
            }
        }
        return true
    }
}

extension Outcome.Result {
    private static let words: [(result: Outcome.Result, words: Vocabulary)] = [
        (.ok, Vocabulary("ok success succeeded successful done completed finished")),
        (.failed, Vocabulary("failed fail failure error errored timeout")),
        (.rejected, Vocabulary("rejected")),
        (.abandoned, Vocabulary("abandoned canceled cancelled")),
    ]
    private static let grpcCodes: [(result: Outcome.Result, words: Vocabulary)] = [
        (.ok, Vocabulary("ok 0")),
        (.abandoned, Vocabulary("canceled cancelled 1")),
        (
            .failed,
            Vocabulary("unknown deadline_exceeded internal unavailable data_loss 2 4 13 14 15")
        ),
        (
            .rejected,
            Vocabulary(
                """
                invalid_argument not_found already_exists permission_denied resource_exhausted \
                failed_precondition aborted out_of_range unimplemented unauthenticated \
                3 5 6 7 8 9 10 11 12 16
                """)
        ),
    ]

    init?(word: LineText) {
        guard let entry = Self.words.first(where: { $0.words.contains(word) }) else { return nil }
        self = entry.result
    }

    init?(grpcCode: LineText) {
        guard let entry = Self.grpcCodes.first(where: { $0.words.contains(grpcCode) }) else {
            return nil
        }
        self = entry.result
    }

    /// - Parameter status: 0 if no response was sent. 460 is AWS's status for that, and 499 nginx's.
    ///   Any client can cause 501 and 505, with an unknown method or protocol.
    init(status: Int) {
        switch status {
        case 0, 460, 499: self = .abandoned
        case 400..<500, 501, 505: self = .rejected
        case 500...: self = .failed
        default: self = .ok
        }
    }
}
