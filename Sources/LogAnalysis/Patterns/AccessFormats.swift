import LineStages
import LogEngine
import LogModel

/// Locates the method, path and status in the lines of access logs.
enum AccessFormats {
    /// A part of the line that its pattern keeps.
    struct Part {
        var range: Range<Int>
        var isURL = false
    }

    private enum Role { case method, path, request, status }

    private typealias Text = Slice<UnsafeRawBufferPointer>

    private static let methods = ShortWords("GET POST PUT PATCH DELETE HEAD OPTIONS CONNECT TRACE")
    /// The request begins within this many bytes.
    private static let headBytesMax = 512
    private static let space: UInt8 = 0x20
    private static let tab: UInt8 = 0x09
    private static let quote = UInt8(ascii: "\"")
    private static let slash = UInt8(ascii: "/")
    private static let backslash = UInt8(ascii: "\\")
    /// Caddy and pino-http give every request the same message.
    private static let caddyMessage = Array("handled request".utf8)
    private static let pinoMessage = Array("request completed".utf8)
    private static let pinoResponse = Array(#""res":{"#.utf8)
    private static let keys: [(name: [UInt8], role: Role)] = [
        (Role.method, "method request_method http_method httpMethod cs-method RequestMethod"),
        (.path, "path uri url request_uri request_path resourcePath cs-uri-stem RequestPath"), (.request, "request"),
        (.status, "status status_code statusCode response_code sc-status DownstreamStatus"),
    ].flatMap { role, names in names.utf8.split(separator: 0x20).map { (Array($0), role) } }

    /// Returns nil if the line is not from an access log.
    ///
    /// - Parameter message: the text of its message field.
    static func parts(of line: UnsafeRawBufferPointer, message: Range<Int>?) -> [Part]? {
        guard let first = line.first else { return nil }
        if let message {
            let isPino = line[message].elementsEqual(pinoMessage) && line.firstRange(of: pinoResponse) != nil
            return isPino || line[message].elementsEqual(caddyMessage) ? structured(line) : requestLine(line, in: message)
        }
        if first == UInt8(ascii: "{") { return structured(line) }
        return requestLine(line, in: line.indices) ?? cloudFront(line) ?? structured(line)
    }

    /// The formats that quote the request: `"GET /path HTTP/1.1"`. Inside a JSON string the quotes are escaped.
    private static func requestLine(_ line: UnsafeRawBufferPointer, in range: Range<Int>) -> [Part]? {
        var rest = line[range].prefix(headBytesMax)
        while let opening = rest.firstIndex(of: quote) {
            rest = rest[(opening + 1)...]
            guard isMethod(rest.prefix { $0 != space }) else { continue }
            let words = line[opening + 1..<range.upperBound].split(separator: space, maxSplits: 4)
            guard words.count >= 3, words[2].starts(with: "HTTP/".utf8) else { return nil }
            let version = words[2].startIndex + "HTTP/".utf8.count
            let isSpaced = opening > 0 && line[opening - 1] == space
            let request = [
                Part(range: opening - (isSpaced ? 1 : 0)..<words[1].startIndex), Part(range: words[1].indices, isURL: true),
                Part(range: words[1].endIndex..<version),
            ]
            let head = line[range.lowerBound..<opening].split { $0 == space || $0 == backslash }
            if let status = statusBeforeRequest(in: head) { return request + [Part(range: status)] }
            // The common log format has the time before the request, and uvicorn a dash.
            guard words.count >= 4, words[2].last == quote, isStatus(words[3]), head.last?.last.map("]-".utf8.contains) == true else {
                return nil
            }
            return request + [Part(range: words[2].endIndex - 1..<min(range.upperBound, words[3].endIndex + 1))]
        }
        return nil
    }

    /// With the spaces around it: both statuses of an AWS load balancer, or the one after HAProxy's five timers.
    private static func statusBeforeRequest(in head: [Text]) -> Range<Int>? {
        if (11...12).contains(head.count), head.last?.last.map(isDigit) == true {
            let status = head[head.count - 4]
            let targetStatus = head[head.count - 3]
            if [status, targetStatus].allSatisfy({ isStatus($0) || $0.elementsEqual("-".utf8) }) {
                return status.startIndex - 1..<targetStatus.endIndex + 1
            }
        }
        let found = zip(head, head.dropFirst().dropLast()).first { timers, status in isStatus(status) && timers.count { $0 == slash } == 4 }
        return found.map { $0.1.startIndex - 1..<$0.1.endIndex + 1 }
    }

    /// Fields between tabs. In standard logs the status follows the path; in real-time logs it is two fields before the method.
    private static func cloudFront(_ line: UnsafeRawBufferPointer) -> [Part]? {
        guard isDigit(line[0]), line.prefix(16).contains(tab) else { return nil }
        let fields = line.split(separator: tab, maxSplits: 9, omittingEmptySubsequences: false)
        guard fields.count == 10, isMethod(fields[5]) else { return nil }
        let isStandard = fields[7].first == slash
        let path = fields[isStandard ? 7 : 8]
        let status = fields[isStandard ? 8 : 3]
        guard path.first == slash, isStatus(status) else { return nil }
        return [
            Part(range: fields[5].startIndex - 1..<fields[5].endIndex + 1), Part(range: path.startIndex - 1..<path.startIndex),
            Part(range: path.indices, isURL: true), Part(range: path.endIndex..<path.endIndex + 1),
            Part(range: status.startIndex - 1..<status.endIndex + 1),
        ]
    }

    /// JSON and logfmt with fields for the path and the status.
    private static func structured(_ line: UnsafeRawBufferPointer) -> [Part]? {
        var found: [Role: [Part]] = [:]
        func add(_ key: Range<Int>, _ value: Range<Int>, from start: Int) {
            guard let role = keys.first(where: { $0.name.count == key.count && $0.name.elementsEqual(line[key]) })?.role else { return }
            let slot = role == .request ? .path : role
            if found[slot] == nil { found[slot] = parts(of: line[value], as: role, from: start) }
        }
        func addMembers(in range: Range<Int>, depth: Int) {
            var members = JSONMembers(line, range.lowerBound, range.upperBound)
            while let member = members.next() {
                if member.value.kind != .object {
                    add(member.key, member.value.range, from: member.key.lowerBound - 1)
                } else if depth == 0 {
                    addMembers(in: member.value.range, depth: 1)
                }
            }
        }
        if line[0] == UInt8(ascii: "{") {
            addMembers(in: line.indices, depth: 0)
        } else {
            var scanner = LogfmtScanner(line)
            // A word without a value is text, which the pattern must keep.
            while case .pair(let pair) = scanner.next() {
                guard pair.key.upperBound < line.count, line[pair.key.upperBound] == UInt8(ascii: "=") else { return nil }
                add(pair.key, pair.value, from: max(0, pair.key.lowerBound - 1))
            }
        }
        guard let path = found[.path], let status = found[.status] else { return nil }
        return (found[.method] ?? []) + path + status
    }

    /// The parts of a field that begins at `start`, with the byte that ends its value. Nil if the value does not suit the role.
    private static func parts(of value: Text, as role: Role, from start: Int) -> [Part]? {
        let end = min(value.base.count, value.endIndex + 1)
        var path = value
        switch role {
        case .method: return isMethod(value) ? [Part(range: start..<end)] : nil
        case .status: return isStatus(value) ? [Part(range: start..<end)] : nil
        case .path: break
        case .request:
            let words = value.split(separator: space)
            guard words.count == 3, isMethod(words[0]) else { return nil }
            path = words[1]
        }
        guard path.first == slash || path.starts(with: #"\/"#.utf8) || path.starts(with: "http".utf8) else { return nil }
        return [
            Part(range: start..<path.startIndex), Part(range: path.indices, isURL: true),
            Part(range: path.endIndex..<min(end, path.endIndex + 1)),
        ]
    }

    static func isDigit(_ byte: UInt8) -> Bool { byte &- 0x30 < 10 }

    private static func isStatus(_ text: Text) -> Bool { text.count == 3 && text.allSatisfy(isDigit) }

    private static func isMethod(_ text: Text) -> Bool {
        text.allSatisfy { $0 > space } && methods.contains(UnsafeRawBufferPointer(rebasing: text))
    }
}
