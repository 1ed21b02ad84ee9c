import LogModel

/// The form of a CloudFront column's values. It shows whether a record without a header has the default columns, or a selection of them.
enum CloudFrontShape: Sendable {
    case any, number, status, method, scheme, path, edge, word, httpVersion, ipVersion, tlsVersion, requestID

    static let standard = CloudFrontNames.standard.map(CloudFrontShape.init)
    static let realtime = CloudFrontNames.realtime.map(CloudFrontShape.init)

    private init(_ name: String) {
        switch name {
        case "sc-bytes", "cs-bytes", "time-taken", "time-to-first-byte", "c-port", "cs-headers-count": self = .number
        case "sc-status": self = .status
        case "cs-method": self = .method
        case "cs-protocol": self = .scheme
        case "cs-uri-stem": self = .path
        case "x-edge-location": self = .edge
        case "x-edge-result-type", "x-edge-response-result-type", "c-country": self = .word
        case "cs-protocol-version": self = .httpVersion
        case "c-ip-version": self = .ipVersion
        case "ssl-protocol": self = .tlsVersion
        case "x-edge-request-id": self = .requestID
        default: self = .any
        }
    }

    /// Whether no later column can have this value. Selected fields keep their order, so then none before it is missing.
    func identifies(_ value: Slice<UnsafeRawBufferPointer>) -> Bool {
        switch self {
        case .requestID: value.reversed().starts(with: "==".utf8)
        case .httpVersion, .ipVersion, .tlsVersion: value.count > 1 && fits(value)
        default: false
        }
    }

    func fits(_ value: Slice<UnsafeRawBufferPointer>) -> Bool {
        if value.isEmpty || value.elementsEqual("-".utf8) { return true }
        func isLetter(_ byte: UInt8) -> Bool { (byte | 0x20) &- UInt8(ascii: "a") < 26 }
        switch self {
        case .any, .requestID: return true
        case .number: return value.allSatisfy { Bytes.isDigit($0) || $0 == UInt8(ascii: ".") }
        case .status: return value.count <= 3 && value.allSatisfy(Bytes.isDigit)
        case .method: return value.allSatisfy { $0 &- UInt8(ascii: "A") < 26 }
        case .scheme: return value.allSatisfy { $0 &- UInt8(ascii: "a") < 26 }
        case .path: return value.first == UInt8(ascii: "/") || value.first == UInt8(ascii: "*")
        case .edge: return value.count >= 3 && value.prefix(3).allSatisfy(isLetter)
        case .word: return value.allSatisfy(isLetter)
        case .httpVersion: return value.starts(with: "HTTP/".utf8)
        case .ipVersion: return value.starts(with: "IPv".utf8)
        case .tlsVersion: return value.starts(with: "TLS".utf8) || value.starts(with: "SSL".utf8)
        }
    }
}
