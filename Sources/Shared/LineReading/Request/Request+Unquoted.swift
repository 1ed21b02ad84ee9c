import LogModel

/// The text formats without a quoted request line. Each gets the ``head(of:)`` of the line.
extension Request {
    private static let wordsBeforeMethodMax = 16
    private static let cloudFrontColumns = 20
    private static let fillers = Vocabulary("responded in ms bytes null")

    /// The formats that begin with a name in brackets, perhaps after a collector's header.
    static func bracketed(_ line: UnsafeRawBufferPointer, _ head: LineText) -> Request? {
        var at = 0
        while let bracket = line.position(of: UInt8(ascii: "["), in: at..<head.endIndex) {
            at = bracket + 1
            guard bracket == 0 || line[bracket - 1] == 0x20 else { continue }
            if line.has("[GIN] ", at: bracket) { return gin(line, head[bracket...]) }
            if line.has("[pid: ", at: bracket) { return uwsgi(head[bracket...]) }
        }
        return nil
    }

    /// `[GIN] 2026/03/01 - 10:00:03 | 502 |  1.2ms |  10.0.0.7 | GET      "/cart"`
    private static func gin(_ line: UnsafeRawBufferPointer, _ head: LineText) -> Request? {
        guard let (_, afterTime) = head.cut(at: " | ") else { return nil }
        let status = afterTime.before(" ")
        guard isNumber(status) else { return nil }
        var request = Request(.gin, status: status.indices)
        guard let (_, afterStatus) = afterTime.cut(at: " |"),
            let (_, afterDuration) = afterStatus.cut(at: " |"),
            let (client, last) = afterDuration.cut(at: " |"),
            let (method, path) = last.drop(while: Bytes.isSpace).cut(at: " ")
        else { return request }
        request.client = client.trimmed.indices
        request.method = method.indices
        request.target = path.trimmed.indices
        request.end = head.endIndex
        // Older versions do not quote the path.
        if path.trimmed.isEmpty, line.has("\"", at: head.endIndex),
            let string = JSONScan.stringEnd(line, head.endIndex + 1, line.count)
        {
            request.target = head.endIndex + 1..<string.quote
            request.end = string.quote + 1
        }
        return request
    }

    /// `[pid: 7|app: 0|req: 1/1] 10.0.0.7 () {34 vars in 600 bytes} [Thu Aug 20 10:00:00 2026] GET
    /// / => generated … (HTTP/1.1 200) …`
    private static func uwsgi(_ head: LineText) -> Request? {
        guard let (start, rest) = head.cut(at: " => "), let (_, response) = rest.cut(at: "("),
            let status = response.cut(at: " ")?.after.before(")"), isNumber(status)
        else { return nil }
        var request = Request(.uwsgi, status: status.indices)
        let target = start.afterLast { $0 == 0x20 }
        request.target = target.indices
        request.method = start[..<target.startIndex].dropLast().afterLast { $0 == 0x20 }.indices
        request.client = start.cut(at: "] ")?.after.before(" ").indices
        return request
    }

    /// Columns between tabs. In standard logs the status follows the path; in real-time logs it is
    /// two columns before the method.
    static func cloudFront(_ head: LineText) -> Request? {
        guard head.first(where: { $0 <= 0x20 }) == 0x09 else { return nil }
        return withUnsafeTemporaryAllocation(of: Range<Int>.self, capacity: cloudFrontColumns) {
            columns in
            var rest = head
            var count = 0
            while count < cloudFrontColumns, !rest.isEmpty {
                let column = rest.prefix { $0 != 0x09 }
                columns.initializeElement(at: count, to: column.indices)
                count += 1
                rest = rest[column.endIndex...].dropFirst()
            }
            guard count > 8, isMethod(head[columns[5]]) else { return nil }
            let isStandard = isNumber(head[columns[8]])
            guard isStandard || isNumber(head[columns[3]]) else { return nil }
            var request = Request(.cloudFront, status: columns[isStandard ? 8 : 3])
            request.method = columns[5]
            request.target = columns[isStandard ? 7 : 8]
            request.client = columns[isStandard ? 4 : 1]
            request.bytes = columns[isStandard ? 3 : 4]
            request.end = columns[count - 1].upperBound
            if isStandard && count > 18 { request.seconds = columns[18] }
            if isStandard && count == cloudFrontColumns {
                request.referer = columns[9]
                request.userAgent = columns[10]
                request.forwarded = columns[19]
            }
            return request
        }
    }

    /// `2026-08-20 10:00:00 10.0.0.1 GET /cart - 443 - 10.0.0.7 curl/8.5 - 200 0 0 15`. Two more
    /// statuses follow that of HTTP.
    static func iis(_ head: LineText) -> Request? {
        guard head.dropFirst(4).begins("-"), head.dropFirst(19).begins(" "),
            head.trimmed.last.map(Bytes.isDigit) == true, let method = methodWord(in: head)
        else { return nil }
        func isInteger(_ word: LineText) -> Bool { !word.isEmpty && word.allSatisfy(Bytes.isDigit) }
        var rest = head[method.endIndex...]
        let target = popWord(&rest)
        _ = popWord(&rest)
        guard isTarget(target), isInteger(popWord(&rest)) else { return nil }
        _ = popWord(&rest)
        let client = popWord(&rest)
        guard firstAddress(in: client.before("%")) != nil else { return nil }
        var status = popWord(&rest)
        var agent: LineText?
        while !status.isEmpty && !isInteger(status) {
            if agent == nil && !status.begins("HTTP/") { agent = status }
            status = popWord(&rest)
        }
        guard status.count == 3, isInteger(popWord(&rest)), isInteger(popWord(&rest)) else {
            return nil
        }
        var request = Request(.iis, status: status.indices)
        request.method = method.indices
        request.target = target.indices
        request.client = client.indices
        request.userAgent = agent?.indices
        request.end = rest.startIndex
        return request
    }

    /// Whether a line of this text may have a request that neither its structure nor a protocol
    /// shows, whatever values its digits and strings stand for.
    public static func mayHaveLooseFormat(_ line: UnsafeRawBufferPointer) -> Bool {
        let head = messageHead(of: line)
        if mayHaveResponse(head) || mayBePHPFPM(line) { return true }
        guard let method = methodWord(in: head) else { return false }
        var rest = head[method.endIndex...]
        let target = popWord(&rest)
        return isTarget(target) || target.first.map(Bytes.isDigit) == true
    }

    /// A method, a path and a status, with at least one measurement. Other words make it a message.
    static func words(_ head: LineText) -> Request? {
        guard let method = methodWord(in: head) else { return nil }
        var rest = head[method.endIndex...]
        let target = popWord(&rest)
        guard isTarget(target) else { return nil }
        // Tornado writes the status first.
        var status = head[..<method.startIndex].dropLast().afterLast { $0 == 0x20 }
        // ASP.NET Core 5 to 7 write the size of the request's body before the status and its dash.
        let needsDash = head[..<method.startIndex].cut(at: "Request finished HTTP/") != nil
        var followsDash = false
        var follows = false
        var hasMeasurement = false
        while case let word = popWord(&rest), !word.isEmpty {
            let mayBeStatus = needsDash ? followsDash : !follows
            followsDash = word.count == 1 && word.begins("-")
            if mayBeStatus && LogLevel.status(word.buffer) != nil {
                status = word
                follows = true
            }
            if isProse(word) { return nil }
            guard word.contains(where: Bytes.isDigit), !word.begins("HTTP/") else { continue }
            follows = true
            hasMeasurement = hasMeasurement || word.startIndex != status.startIndex
        }
        let isAdjacent =
            status.startIndex > method.startIndex || head[target.endIndex...].begins(" (")
        guard isAdjacent, hasMeasurement, LogLevel.status(status.buffer) != nil else { return nil }
        var request = Request(.words, status: status.indices)
        request.method = method.indices
        request.target = target.indices
        return request
    }

    static func isProse(_ word: LineText) -> Bool {
        guard word.first.map({ ($0 | 0x20).isLowercase }) == true else { return false }
        return !word.contains { Bytes.isDigit($0) || $0.isOne(of: "/=") } && !fillers.contains(word)
    }

    static func methodWord(in head: LineText) -> LineText? {
        var rest = head
        for _ in 0..<wordsBeforeMethodMax where !rest.isEmpty {
            let word = popWord(&rest)
            if word.count > 2 && isMethod(word) { return word }
        }
        return nil
    }

    static func popWord(_ text: inout LineText) -> LineText {
        let start = text.drop { $0 <= 0x20 }.startIndex
        let nearEnd = text.base.skip(from: start, to: text.endIndex) { $0.spaces }
        let word = text[start..<text[nearEnd...].prefix { $0 > 0x20 }.endIndex]
        text = text[word.endIndex...]
        return word
    }
}
