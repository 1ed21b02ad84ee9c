import LogModel

/// The status in a line of an access log. It is the whole error: paths, referrers and user agents come from the clients.
enum AccessLogStatus {
    private static let tabsMin = 15
    private static let methods = Vocabulary("get head post put patch delete options")

    static func find(in line: ErrorText) -> ErrorText? {
        if line.count(where: { $0 == 0x09 }) >= tabsMin && !line.contains(0x0A) { return findAfterMethod(line) }
        guard let (start, rest) = line.cut(at: " HTTP/"), let quote = start.lastIndex(of: UInt8(ascii: "\"")),
            let (_, afterRequest) = rest.prefix(5).cut(at: "\" ")
        else { return nil }
        // Apache, nginx and Envoy: "GET / HTTP/1.1" 502
        if let status = status(line[afterRequest.startIndex...].before(" ")) { return status }
        // AWS load balancers: 502 - 34 366 "GET / HTTP/1.1"
        var fields = line[..<quote].trimmed
        for _ in 0..<3 { fields = fields[..<(fields.lastIndex(of: 0x20) ?? fields.startIndex)] }
        return status(fields.afterLast { $0 == 0x20 })
    }

    /// CloudFront separates fields by tabs.
    private static func findAfterMethod(_ line: ErrorText) -> ErrorText? {
        var rest = line
        var hasMethod = false
        while let (field, after) = rest.cut(at: "\t") {
            if hasMethod, let status = status(field) { return status }
            hasMethod = hasMethod || methods.contains(field)
            rest = after
        }
        return nil
    }

    private static func status(_ field: ErrorText) -> ErrorText? { field.count == 3 && field.allSatisfy(Bytes.isDigit) ? field : nil }
}
