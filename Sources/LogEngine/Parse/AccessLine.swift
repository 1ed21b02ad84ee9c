import LogModel
import LogScan

/// The places of the fields in a line of an access log.
///
///     10.0.0.7 - ann [01/Mar/2026:10:00:01 +0000] "GET /cart HTTP/1.1" 200 512 "https://shop/" "curl/8.5"
///
/// The common format is recognized by its structure alone, so that malformed requests have a status too, and a template shows whether its
/// lines have this format. In other formats, a well-formed request must be followed by a status code.
struct AccessLine {
    /// The labels, named as logship names the fields of AWS logs.
    enum Field: String, CaseIterable {
        case clientIP = "client_ip"
        case user, method, path, status, bytes, referer
        case userAgent = "user_agent"

        var isInRequest: Bool { self == .method || self == .path }
    }

    /// The part of the line that has this format.
    private(set) var extent: Range<Int>
    /// Without its quotes.
    let request: Range<Int>
    /// Whether a time in brackets precedes the request, and two numbers follow it.
    private(set) var isCommonFormat = false
    private let status: Range<Int>
    private var clientIP: Range<Int>?
    private var user: Range<Int>?
    private var method: Range<Int>?
    private var path: Range<Int>?
    private var bytes: Range<Int>?
    private var referer: Range<Int>?
    private var userAgent: Range<Int>?

    private static let quote = UInt8(ascii: "\"")
    private static let space = UInt8(ascii: " ")
    private static let dash = UInt8(ascii: "-")
    private static let protocolName = Array("HTTP/".utf8)

    /// Nil for a line of another format.
    init?(_ line: UnsafeRawBufferPointer) {
        var at = 0
        while let string = Self.nextString(line, from: at) {
            if let found = AccessLine(line, request: string) {
                self = found
                return
            }
            at = string.upperBound + 1
        }
        return nil
    }

    private init?(_ line: UnsafeRawBufferPointer, request: Range<Int>) {
        guard let status = Self.number(line, after: request.upperBound + 1) else { return nil }
        self.request = request
        self.status = status
        bytes = Self.number(line, after: status.upperBound)
        extent = request.lowerBound - 1..<(bytes ?? status).upperBound
        let bracket = Self.timeStart(line, before: extent.lowerBound)
        let hasProtocol = splitRequest(line)
        isCommonFormat = bracket != nil && bytes != nil
        guard isCommonFormat || hasProtocol && status.count == 3 && line[status].allSatisfy(Bytes.isDigit) else { return nil }
        if let bracket { readClient(line, before: bracket) }
        readHeaders(line)
    }

    subscript(field: Field) -> Range<Int>? {
        switch field {
        case .clientIP: clientIP
        case .user: user
        case .method: method
        case .path: path
        case .status: status
        case .bytes: bytes
        case .referer: referer
        case .userAgent: userAgent
        }
    }

    /// Whether a line of this text may be an access line, whatever is between its quotes.
    static func hasNumberAfterString(_ line: UnsafeRawBufferPointer) -> Bool {
        var at = 0
        while let string = nextString(line, from: at) {
            at = string.upperBound + 1
            if number(line, after: at) != nil { return true }
        }
        return false
    }

    /// Writes a short request with the same method.
    final class MethodExcerpt: SlotExcerpt {
        static let shared = MethodExcerpt()

        let mayReject = false

        func write(_ request: UnsafeRawBufferPointer, to output: UnsafeMutableRawBufferPointer) -> Int? {
            var end = 0
            let length = AccessLine.methodLength(request)
            output.append(request.prefix(length.map { $0 + 2 } ?? request.count), at: &end)
            if length != nil { output[end - 1] = UInt8(ascii: "0") }
            return end
        }
    }

    /// Nil unless the request has capital letters, a space, and a path.
    private static func methodLength(_ request: UnsafeRawBufferPointer) -> Int? {
        var at = 0
        while at < request.count && request[at] &- UInt8(ascii: "A") < 26 { at += 1 }
        return at > 0 && at + 1 < request.count && request[at] == space ? at : nil
    }

    /// Sets `method` and `path`, and returns whether a protocol follows them.
    private mutating func splitRequest(_ line: UnsafeRawBufferPointer) -> Bool {
        guard let length = Self.methodLength(UnsafeRawBufferPointer(rebasing: line[request])) else { return false }
        let at = request.lowerBound + length
        var lastWord = request.upperBound
        while line[lastWord - 1] != Self.space { lastWord -= 1 }
        let hasProtocol = lastWord > at + 2 && Bytes.hasPrefix(line, Self.protocolName, at: lastWord)
        method = request.lowerBound..<at
        path = at + 1..<(hasProtocol ? lastWord - 1 : request.upperBound)
        return hasProtocol
    }

    /// Reads the three words before the time. After other text, such as a virtual host, the second one must be `-`.
    private mutating func readClient(_ line: UnsafeRawBufferPointer, before bracket: Int) {
        extent = bracket..<extent.upperBound
        guard let user = Self.word(line, before: bracket), let identity = Self.word(line, before: user.lowerBound),
            let client = Self.word(line, before: identity.lowerBound), client.lowerBound == 0 || Self.isDash(line, identity)
        else { return }
        clientIP = client
        if !Self.isDash(line, user) { self.user = user }
        extent = client.lowerBound..<extent.upperBound
    }

    /// Reads the strings after the numbers. nginx has a third one by default.
    private mutating func readHeaders(_ line: UnsafeRawBufferPointer) {
        var first: Range<Int>?
        while case let at = extent.upperBound, at + 1 < line.count, line[at] == Self.space, line[at + 1] == Self.quote,
            let string = Self.nextString(line, from: at + 1)
        {
            if first == nil {
                first = string
            } else if userAgent == nil {
                referer = first
                userAgent = string
            }
            extent = extent.lowerBound..<string.upperBound + 1
        }
    }

    /// The content of the next quoted string.
    private static func nextString(_ line: UnsafeRawBufferPointer, from start: Int) -> Range<Int>? {
        var at = start
        while at < line.count && line[at] != quote { at += 1 }
        return JSONScan.stringEnd(line, at + 1, line.count).map { at + 1..<$0.quote }
    }

    /// The word after the space at this position, if it is `-` or has the characters of a number. These are the ones that
    /// ``SlotRule/scalar(orNull:)`` admits.
    private static func number(_ line: UnsafeRawBufferPointer, after position: Int) -> Range<Int>? {
        let start = position + 1
        guard start < line.count, line[position] == space, Bytes.isDigit(line[start]) || line[start] == dash else { return nil }
        var end = start
        while end < line.count && line[end] > space {
            guard Bytes.isDigit(line[end]) || "-.eE+".utf8.contains(line[end]) else { return nil }
            end += 1
        }
        return start..<end
    }

    /// The word that one space separates from this position, unless it has a quote or an equals sign.
    private static func word(_ line: UnsafeRawBufferPointer, before position: Int) -> Range<Int>? {
        let end = position - 1
        guard end > 0, line[end] == space else { return nil }
        var start = end
        while start > 0 && line[start - 1] > space {
            start -= 1
            if line[start] == quote || line[start] == UInt8(ascii: "=") { return nil }
        }
        return start < end ? start..<end : nil
    }

    /// Where the time before this position begins: two words in brackets, each with a digit.
    private static func timeStart(_ line: UnsafeRawBufferPointer, before position: Int) -> Int? {
        guard let zone = word(line, before: position), line[zone.upperBound - 1] == UInt8(ascii: "]"),
            let date = word(line, before: zone.lowerBound), line[date.lowerBound] == UInt8(ascii: "["),
            line[date].contains(where: Bytes.isDigit), line[zone].contains(where: Bytes.isDigit)
        else { return nil }
        return date.lowerBound
    }

    private static func isDash(_ line: UnsafeRawBufferPointer, _ word: Range<Int>) -> Bool {
        word.count == 1 && line[word.lowerBound] == dash
    }
}
