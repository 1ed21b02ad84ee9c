import LogModel

/// The formats that quote the request line. Most are recognized by their structure, so that
/// malformed requests have a status too.
extension Request {
    private static let quote = UInt8(ascii: "\"")
    private static let space = UInt8(ascii: " ")
    /// Three durations, two statuses and two sizes.
    private static let loadBalancerNumbers = 7
    /// Counted from the last of them.
    private static let loadBalancerStatusPlace = 3

    static func quoted(_ line: UnsafeRawBufferPointer) -> Request? {
        guard var string = nextString(line, from: 0) else { return nil }
        if let found = haproxy(line, string) ?? loadBalancer(line, string) { return found }
        if let found = phpFPM(line, string) { return found }
        while true {
            if let found = Request(line, requestLine: string) ?? chi(line, string) { return found }
            guard let next = nextString(line, from: string.upperBound + 1) else { return nil }
            string = next
        }
    }

    /// Returns the status if the string that opens here is a well-formed request line. It is the
    /// part of ``init(text:)`` that a level needs.
    public static func status(
        afterStringAt opening: Int, in line: UnsafeRawBufferPointer
    ) -> LineText? {
        guard let end = line.position(of: quote, in: opening + 1..<line.count),
            line.has(" ", at: end + 1)
        else { return nil }
        // The version is `1.1` or `2`.
        let text = line[opening + 1..<end]
        guard text.dropLast(3).ends(" HTTP/") || text.dropLast().ends(" HTTP/") else { return nil }
        return line[(end + 2)...].prefix(while: Bytes.isNameByte)
    }

    /// The same for a line of a load balancer.
    public static func status(ofLoadBalancer line: UnsafeRawBufferPointer) -> LineText? {
        guard let opening = line.position(of: quote, in: line.indices) else { return nil }
        var word = opening..<opening
        for _ in 0...loadBalancerStatusPlace {
            guard let previous = line.word(before: word.lowerBound) else { return nil }
            word = previous
        }
        return line[word]
    }

    /// Whether a line of this text may have the format ``Format/quoted``, whatever is between its
    /// quotes.
    public static func hasNumberAfterString(_ line: UnsafeRawBufferPointer) -> Bool {
        var at = 0
        while let string = nextString(line, from: at) {
            at = string.upperBound + 1
            if number(line, after: at) != nil || line.has(" from ", at: at) { return true }
        }
        return false
    }

    /// Returns nil unless the text has capital letters, a space, and a path.
    public static func split(
        requestLine text: LineText
    ) -> (method: Range<Int>, target: Range<Int>, hasProtocol: Bool)? {
        let method = text.prefix(while: \.isUppercase)
        let rest = text[method.endIndex...]
        guard !method.isEmpty, rest.count > 1, rest.begins(" ") else { return nil }
        let last = rest.afterLast { $0 == space }
        let hasProtocol = last.startIndex > rest.startIndex + 2 && last.begins("HTTP/")
        let targetEnd = hasProtocol ? last.startIndex - 1 : text.endIndex
        return (method.indices, rest.startIndex + 1..<targetEnd, hasProtocol)
    }

    /// Returns the request that the line would have if its first string were a request line with
    /// a protocol, and the number after it had three digits.
    public static func assumedInFirstString(of line: UnsafeRawBufferPointer) -> Request? {
        nextString(line, from: 0).flatMap { Request(line, requestLine: $0, isAssumed: true) }
    }

    private init?(
        _ line: UnsafeRawBufferPointer, requestLine string: Range<Int>, isAssumed: Bool = false
    ) {
        guard let status = Self.number(line, after: string.upperBound + 1) else { return nil }
        self.init(.common, status: status)
        bytes = Self.number(line, after: status.upperBound)
        numbers = status.lowerBound..<(bytes ?? status).upperBound
        end = numbers.upperBound
        let bracket = Self.timeStart(line, before: string.lowerBound - 1)
        let hasProtocol = read(requestLine: string, line)
        if bracket == nil || bytes == nil {
            let hasStatus = status.count == 3 && line[status].allSatisfy(Bytes.isDigit)
            // Envoy writes 0 if there was no response.
            let isRequest = hasProtocol && (hasStatus || line[status].equals("0"))
            guard isAssumed || isRequest else { return nil }
            format = .quoted
        }
        if let bracket { readClient(line, before: bracket) }
        readHeaders(line)
        if format == .quoted && forwarded == nil { findForwarded(line) }
    }

    /// `"GET http://shop/cart HTTP/1.1" from 10.0.0.7:2817 - 200 512B in 1.2ms`
    private static func chi(_ line: UnsafeRawBufferPointer, _ string: Range<Int>) -> Request? {
        guard line.has(" from ", at: string.upperBound + 1) else { return nil }
        let client = line[(string.upperBound + 1)...].dropFirst(6).prefix { $0 > space }
        guard line.has(" -", at: client.endIndex),
            let status = number(line, after: client.endIndex + 2)
        else { return nil }
        var request = Request(.quoted, status: status)
        return request.read(requestLine: string, line) ? request : nil
    }

    /// `10.0.0.7 -  20/Aug/2026:10:00:00 +0000 "GET /index.php" 200`
    private static func phpFPM(_ line: UnsafeRawBufferPointer, _ string: Range<Int>) -> Request? {
        guard let zone = line.word(before: string.lowerBound - 1), zone.count == 5,
            line[zone.lowerBound].isOne(of: "+-"), mayBePHPFPM(line),
            let status = number(line, after: string.upperBound + 1), status.count == 3
        else { return nil }
        var request = Request(.quoted, status: status)
        guard !request.read(requestLine: string, line), let method = request.method else {
            return nil
        }
        return isMethod(line[method]) ? request : nil
    }

    /// Whether a time without brackets may precede the first string, and a number follows it.
    static func mayBePHPFPM(_ line: UnsafeRawBufferPointer) -> Bool {
        guard let string = nextString(line, from: 0),
            number(line, after: string.upperBound + 1) != nil,
            let zone = line.word(before: string.lowerBound - 1)
        else { return false }
        return Bytes.isDigit(line[zone.upperBound - 1])
            && line.end(of: " - ", before: zone.lowerBound) != nil
    }

    /// `… 10.0.0.7:2817 10.0.0.1:80 0.000 0.001 0.000 502 502 34 366 "GET http://shop:80/ HTTP/1.1"
    /// "curl"`
    private static func loadBalancer(
        _ line: UnsafeRawBufferPointer, _ string: Range<Int>
    ) -> Request? {
        var request = Request(.loadBalancer, status: 0..<0)
        var start = string.lowerBound - 1
        for place in 0..<loadBalancerNumbers {
            guard let word = line.word(before: start), isNumber(line[word]) else { return nil }
            if place == 0 { request.bytes = word }
            if place == loadBalancerStatusPlace { request.status = word }
            if place == 5 { request.seconds = word }
            start = word.lowerBound
        }
        guard let target = line.word(before: start),
            let client = line.word(before: target.lowerBound)
        else { return nil }
        request.client = client
        request.numbers = start..<string.lowerBound - 1
        request.read(requestLine: string, line)
        request.userAgent = adjacentString(line, after: string.upperBound + 1)
        request.end = (request.userAgent ?? string).upperBound + 1
        return request
    }

    /// `10.0.0.7:33317 [01/Mar/2026:10:00:03.655] web shop/one 10/0/30/69/109 502 2750 - - ----
    /// 1/1/1/1/0 0/0 {host} "GET / HTTP/1.1"`
    private static func haproxy(_ line: UnsafeRawBufferPointer, _ string: Range<Int>) -> Request? {
        var start = string.lowerBound - 1
        while line[..<start].ends("} "), let brace = line[..<start].lastIndex(of: UInt8(ascii: "{"))
        { start = brace }
        var request = Request(.haproxy, status: 0..<0)
        for place in 0...11 {
            guard let word = line.word(before: start) else { return nil }
            switch place {
            case 5: request.bytes = word
            case 6: request.status = word
            case 10: guard line[word].begins("["), line[word].ends("]") else { return nil }
            default: request.client = word
            }
            start = word.lowerBound
        }
        guard isNumber(line[request.status]) else { return nil }
        request.numbers = request.status
        request.read(requestLine: string, line)
        request.end = string.upperBound + 1
        return request
    }

    /// Returns whether a protocol follows the method and the path.
    @discardableResult
    private mutating func read(
        requestLine string: Range<Int>, _ line: UnsafeRawBufferPointer
    ) -> Bool {
        requestLine = string
        guard let parts = Self.split(requestLine: line[string]) else { return false }
        method = parts.method
        target = parts.target
        return parts.hasProtocol
    }

    /// Reads the three words before the time. After other text, such as a virtual host, the second
    /// one must be `-`.
    private mutating func readClient(_ line: UnsafeRawBufferPointer, before bracket: Int) {
        guard let user = line.word(before: bracket),
            let identity = line.word(before: user.lowerBound),
            let client = line.word(before: identity.lowerBound),
            client.lowerBound == 0 || line[identity].equals("-")
        else { return }
        self.client = client
        if !line[user].equals("-") { self.user = user }
    }

    /// Reads the strings after the numbers. nginx has a third one by default.
    private mutating func readHeaders(_ line: UnsafeRawBufferPointer) {
        var first: Range<Int>?
        while forwarded == nil, let string = Self.adjacentString(line, after: end) {
            if first == nil {
                first = string
            } else if userAgent == nil {
                referer = first
                userAgent = string
            } else {
                forwarded = string
            }
            end = string.upperBound + 1
        }
    }

    /// Envoy has the header in the first string after its numbers.
    private mutating func findForwarded(_ line: UnsafeRawBufferPointer) {
        guard userAgent == nil, let string = Self.nextString(line, from: end),
            Self.firstAddress(in: line[string]) != nil
        else { return }
        forwarded = string
    }

    /// The content of the next quoted string.
    static func nextString(_ line: UnsafeRawBufferPointer, from start: Int) -> Range<Int>? {
        guard start < line.count, let opening = line.position(of: quote, in: start..<line.count)
        else { return nil }
        return JSONScan.stringEnd(line, opening + 1, line.count).map { opening + 1..<$0.quote }
    }

    private static func adjacentString(
        _ line: UnsafeRawBufferPointer, after position: Int
    ) -> Range<Int>? {
        line.has(" \"", at: position) ? nextString(line, from: position) : nil
    }

    /// The word after the space at this position, if it is a number.
    private static func number(_ line: UnsafeRawBufferPointer, after position: Int) -> Range<Int>? {
        guard line.has(" ", at: position) else { return nil }
        let word = line[(position + 1)...].prefix { $0 > space }
        return isNumber(word) ? word.indices : nil
    }

    /// Where the time before this position begins: two words in brackets, each with a digit.
    private static func timeStart(_ line: UnsafeRawBufferPointer, before position: Int) -> Int? {
        guard let zone = line.word(before: position), line[zone].ends("]") else { return nil }
        guard let date = line.word(before: zone.lowerBound) else { return nil }
        guard line[date].begins("["), line[date].contains(where: Bytes.isDigit) else { return nil }
        guard line[zone].contains(where: Bytes.isDigit) else { return nil }
        return date.lowerBound
    }
}
