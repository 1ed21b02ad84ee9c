import LogModel

/// The places of an HTTP request in a line of an access log. A new format is a case and a
/// recognizer in ``init(text:)``, and the tests in Request+Cues.swift must admit it.
public struct Request {
    public enum Format {
        /// `10.0.0.7 - ann [01/Mar/2026:10:00:01 +0000] "GET /cart HTTP/1.1" 200 512
        /// "https://shop/" "curl/8.5"`
        case common
        /// Any other text with `"GET /cart HTTP/1.1" 200`, and the variants of chi and php-fpm.
        case quoted
        /// AWS's application and classic load balancers.
        case loadBalancer
        case haproxy, cloudFront, gin, uwsgi
        /// `GET /cart 200 12 ms`, as morgan, Serilog and Tornado write it.
        case words
        case iis
        /// A status without its request: `Completed 200 OK in 3ms` of Rails, or Phoenix's `Sent`.
        case response
        /// Fields for the path and the status.
        case fields

        /// Whether only literal text and the places of numbers decide it, so that a template shows
        /// whether its lines have it.
        public var isStructural: Bool {
            switch self {
            case .common, .loadBalancer, .haproxy, .cloudFront, .gin, .uwsgi: true
            case .quoted, .words, .iis, .response, .fields: false
            }
        }
    }

    public var format: Format
    /// Not necessarily three digits.
    public var status: Range<Int>
    public var method: Range<Int>?
    /// A path or a URL.
    public var target: Range<Int>?
    /// `GET /cart HTTP/1.1`, without its quotes.
    public var requestLine: Range<Int>?
    /// Load balancers and HAProxy add the port.
    public var client: Range<Int>?
    public var user: Range<Int>?
    public var bytes: Range<Int>?
    /// How long the target or the edge took, in the logs of AWS.
    public var seconds: Range<Int>?
    public var referer: Range<Int>?
    public var userAgent: Range<Int>?
    /// Where `X-Forwarded-For` is, if the server logs it.
    public var forwarded: Range<Int>?
    /// The words that must be numbers.
    public var numbers = 0..<0
    /// The end of the part that has this format.
    public var end = 0
    /// For ``Format/fields``, where the keys begin.
    public var keyStarts = (method: 0, target: 0, status: 0)

    private static let methods = Vocabulary("get head post put patch delete options connect trace")
    private static let requestWords = Vocabulary("request access")
    private static let genericWords = Vocabulary("http log handled completed finished")

    init(_ format: Format, status: Range<Int>) {
        self.format = format
        self.status = status
        numbers = status
        end = status.upperBound
    }

    public init?(text line: UnsafeRawBufferPointer) {
        let quote = line.position(of: UInt8(ascii: "\""), in: line.indices)
        let mayBeUnquoted = Self.mayBeginUnquoted(line[..<(quote ?? line.count)].buffer)
        guard mayBeUnquoted || quote != nil else { return nil }
        guard let found = mayBeUnquoted ? Self.find(in: line) : Self.quoted(line) else {
            return nil
        }
        self = found
    }

    private static func find(in line: UnsafeRawBufferPointer) -> Request? {
        let head = messageHead(of: line)
        if let found = bracketed(line, head) ?? cloudFront(head) ?? quoted(line) { return found }
        return iis(head) ?? words(head) ?? response(head)
    }

    /// Nil unless the status is an HTTP status.
    public func level(in line: UnsafeRawBufferPointer) -> LogLevel? {
        // Other records have a path and a code too.
        if format == .fields && target.map({ Self.isTarget(line[$0]) }) != true { return nil }
        return LogLevel.status(ofField: line[status].buffer)
    }

    /// Whether a server gives every request this message, or its path.
    public static func isGeneric(message: LineText) -> Bool {
        guard let (first, second) = message.cut(at: " ") else {
            return message.begins("/") || requestWords.contains(message)
        }
        return requestWords.contains(first) && genericWords.contains(second)
            || genericWords.contains(first) && requestWords.contains(second)
    }

    /// Whether the text before a line's fields is only a header and such a message, as with zap:
    /// `10:00:01⇥INFO⇥log/gin.go:39⇥/cart⇥{"status": 200, …}`.
    public static func hasGenericHeader(_ structure: LineStructure) -> Bool {
        guard let object = structure.object else { return false }
        let header = structure.line[..<object.lowerBound]
        if let own = LineMessage(structure.line[object].buffer) {
            guard isGeneric(message: structure.line[object].buffer[own.text]) else { return false }
        }
        guard header.ends("\t") else { return LinePrefix(structure.line)?.end == header.endIndex }
        let message = header.dropLast().afterLast { $0 == 0x09 }
        return message.isEmpty || isGeneric(message: message)
            || LogLevel.stated(message.buffer) != nil
    }

    public static func isMethod(_ word: LineText) -> Bool {
        word.allSatisfy(\.isUppercase) && methods.contains(word)
    }

    /// Whether it is a path, also as PHP escapes it in JSON, or a URL.
    public static func isTarget(_ text: LineText) -> Bool {
        text.begins("/") || text.begins("\\/") || text.begins("http")
    }

    /// Whether it is `-` or has the characters of a number, which are those that a slot's rule for
    /// scalars admits.
    static func isNumber(_ word: LineText) -> Bool {
        guard let first = word.first, Bytes.isDigit(first) || first == UInt8(ascii: "-") else {
            return false
        }
        return word.allSatisfy { Bytes.isDigit($0) || $0.isOne(of: "-.eE+") }
    }

    /// The first line, up to its first quoted text.
    static func head(of line: UnsafeRawBufferPointer) -> LineText {
        var end = line.position(of: 0x0A, in: line.indices) ?? line.count
        end = line.position(of: UInt8(ascii: "\""), in: 0..<end) ?? end
        return line[..<(line.end(of: "='", before: end) ?? end)]
    }

    /// The same, but of the second line where ASP.NET Core's console logger has the request there.
    static func messageHead(of line: UnsafeRawBufferPointer) -> LineText {
        let first = head(of: line)
        guard continuesWithRequest(line, at: first.endIndex) else { return first }
        let rest = line[(first.endIndex + 1)...]
        return rest.prefix(head(of: rest.buffer).count)
    }

    static func continuesWithRequest(_ line: UnsafeRawBufferPointer, at lineBreak: Int) -> Bool {
        line.has("\n      Request finished ", at: lineBreak)
    }
}
