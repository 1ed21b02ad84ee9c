import LogModel

/// Reads what the text of an access log has besides the parts of its ``Request``.
extension OutcomeFacts {
    /// Returns false if the line reports no request that this service has served.
    mutating func take(_ request: Request, in line: UnsafeRawBufferPointer) -> Bool {
        isAccessLog = true
        method = request.method.map { line[$0] }
        target = request.target.map { line[$0] }
        userAgent = request.userAgent.map { line[$0] }
        status = Self.status(line[request.status])
        let rest = line[request.end...]
        switch request.format {
        case .common:
            // morgan has no status for a request whose client has left.
            if line[request.status].equals("-") && target != nil { status = 0 }
            microseconds = Self.appendedDuration(in: rest)
        case .quoted: readQuoted(request, line)
        case .haproxy: readHAProxy(request, line)
        case .loadBalancer, .cloudFront:
            microseconds = request.seconds.flatMap {
                LoggedDuration.microseconds(line[$0], unit: .seconds)
            }
        case .iis:
            let last = rest.trimmed.afterLast { $0 == 0x20 }
            microseconds = LoggedDuration.microseconds(last, unit: .milliseconds)
        case .gin: microseconds = LoggedDuration.first(in: line[request.status.upperBound...])
        case .uwsgi:
            microseconds = line[...].cut(at: " bytes in ").flatMap {
                LoggedDuration.microseconds($0.after)
            }
        case .response:
            // ASP.NET Core before version 5 has the duration before the status.
            let before = line[..<request.status.lowerBound].trimmed.afterLast { $0 == 0x20 }
            microseconds = LoggedDuration.first(in: rest) ?? LoggedDuration.microseconds(before)
        case .words: readWords(request, line)
        case .fields: return false
        }
        return status != nil && !isForeign
    }

    private mutating func readWords(_ request: Request, _ line: UnsafeRawBufferPointer) {
        guard let method, let target else { return }
        microseconds = LoggedDuration.first(in: line[target.endIndex...])
        let before = line[..<method.startIndex]
        if before.cut(at: "Request finished HTTP/") != nil { return }
        isForeign = target.begins("http") || OutcomeWords.namesOutgoingCall(before)
        let word = before.trimmed.afterLast { $0 <= 0x20 }
        if word.first?.isLowercase == true && !OutcomeWords.saysNothing(word) { hasCause = true }
    }

    private mutating func readQuoted(_ request: Request, _ line: UnsafeRawBufferPointer) {
        guard let string = request.requestLine else { return }
        let word = line[..<(string.lowerBound - 1)].trimmed.afterLast { $0 <= 0x20 }
        // urllib3 writes the server's URL before the request.
        isForeign = word.cut(at: "://") != nil
        if word.ends("Z]"), readEnvoy(line[request.status.upperBound...]) { return }
        microseconds = Self.appendedDuration(in: line[request.end...])
    }

    /// `DC 0 512 4687 - "10.0.0.7" "curl/8.5"`: the flags come first, and the duration is the last
    /// but one word before the headers. Istio has further words and a string between them.
    private mutating func readEnvoy(_ text: LineText) -> Bool {
        var rest = text
        // The client has left during a long response.
        isStream = Request.popWord(&rest).cut(at: "DC") != nil && status != 0
        var numbers = 0
        var duration = rest.prefix(0)
        while case let word = Request.popWord(&rest), !word.isEmpty {
            if numbers == 3 {
                microseconds = LoggedDuration.microseconds(duration, unit: .milliseconds)
                let forwarded = Request.nextString(rest.base, from: rest.startIndex)
                let agent = forwarded.flatMap {
                    Request.nextString(rest.base, from: $0.upperBound + 1)
                }
                userAgent = agent.map { rest.base[$0] }
                return true
            }
            numbers = word.allSatisfy(Bytes.isDigit) ? numbers + 1 : 0
            duration = word
        }
        return false
    }

    /// `10/0/30/69/109 502 2750 - - SH-- …`. The flags say who has ended the session, and when.
    private mutating func readHAProxy(_ request: Request, _ line: UnsafeRawBufferPointer) {
        let total = line[..<request.status.lowerBound].trimmed.afterLast { $0.isOne(of: "/+ ") }
        microseconds = LoggedDuration.microseconds(total, unit: .milliseconds)
        var rest = line[request.status.upperBound...]
        for _ in 0..<3 { _ = Request.popWord(&rest) }
        let flags = Request.popWord(&rest)
        if line[request.status].equals("-1") { status = 0 }
        guard flags.count == 4, flags[flags.startIndex].isOne(of: "Cc") else { return }
        // In the queue, while connecting, or while waiting for the headers of the response.
        isAbandoned = flags[flags.startIndex + 1].isOne(of: "QCH")
        isStream = flags[flags.startIndex + 1].isOne(of: "DL")
    }

    /// Returns a duration that was added to a standard format: `rt=0.004`, `4ms`, or nginx's `0.004`.
    private static func appendedDuration(in text: LineText) -> Int64? {
        var rest = text
        while case let word = Request.popWord(&rest), !word.isEmpty {
            if let (name, value) = word.cut(at: "=") {
                guard case .duration(let unit)? = OutcomeKey(name) else { continue }
                let number = value.drop { $0.isOne(of: "\"") }.before("\"")
                if let found = LoggedDuration.microseconds(number, unit: unit) { return found }
                continue
            }
            // A time in seconds since 1970 has more digits.
            let parts = word.cut(at: ".")
            let isSeconds = parts.map { $0.before.count <= 5 && $0.after.count >= 3 } ?? false
            let found = LoggedDuration.microseconds(word, unit: isSeconds ? .seconds : nil)
            if let found { return found }
        }
        return nil
    }
}
