import LineReading
import LogModel
import LogScan

/// The labels that `autoparse` makes of a request, named as logship names the fields of AWS logs.
enum RequestField: String, CaseIterable {
    case clientIP = "client_ip"
    case user, method, path, route, status, bytes, referer
    case userAgent = "user_agent"
    case forwardedFor = "forwarded_for"

    /// Whether it is a part of the request line, in the formats that have one.
    var isInRequestLine: Bool { self == .method || self == .path || self == .route }

    /// Returns the text that the value is made of.
    func source(in request: Request) -> Range<Int>? {
        switch self {
        case .clientIP: request.client
        case .user: request.user
        case .method: request.method
        case .path, .route: request.target
        case .status: request.status
        case .bytes: request.bytes
        case .referer: request.referer
        case .userAgent: request.userAgent
        case .forwardedFor: request.forwarded
        }
    }

    /// Whether the value is all of its source, whatever that holds.
    func isVerbatim(in request: Request) -> Bool {
        switch self {
        case .route, .forwardedFor: false
        case .clientIP: request.format != .loadBalancer && request.format != .haproxy
        case .method: request.requestLine == nil
        case .path:
            request.requestLine == nil && request.format != .words && request.format != .fields
        default: true
        }
    }

    /// Appends the value of a field that is not verbatim.
    func write(from source: LineText, of format: Request.Format, to value: inout [UInt8]) {
        switch self {
        case .route: Request.writeRoute(of: source, placeholder: ":id") { value += $0 }
        case .forwardedFor: value += Request.firstAddress(in: source) ?? source.prefix(0)
        case .clientIP:
            value += source[..<(source.lastIndex(of: UInt8(ascii: ":")) ?? source.endIndex)]
        case .path where format != .common && format != .quoted: value += Request.path(of: source)
        default: value += source
        }
    }

    /// Shortens a request line to one with the same method, or with the same route.
    final class Excerpt: SlotExcerpt {
        static let method = Excerpt(keepsRoute: false)
        static let route = Excerpt(keepsRoute: true)

        let mayReject = false
        private let keepsRoute: Bool

        private init(keepsRoute: Bool) { self.keepsRoute = keepsRoute }

        func write(
            _ line: UnsafeRawBufferPointer, to output: UnsafeMutableRawBufferPointer
        ) -> Int? {
            var end = 0
            guard let (method, target, _) = Request.split(requestLine: line[...]),
                !keepsRoute || !line[target].contains(where: { $0.isOne(of: " \\") })
            else {
                output.append(line[...], at: &end)
                return end
            }
            output.append(line[...method.upperBound], at: &end)
            if keepsRoute {
                Request.writeRoute(of: line[target], placeholder: "0") {
                    output.append($0[...], at: &end)
                }
            }
            guard end == target.lowerBound else { return end }
            output[end] = UInt8(ascii: "0")
            return end + 1
        }
    }
}
