import LogQL

#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// Numbers as people read them.
enum HumanText {
    /// Four digits that count, `%.4g`: `12.35`, `1e+06`, `NaN`, `+Inf`.
    static func digits(_ value: Double) -> String {
        if value.isNaN { return "NaN" }
        if value.isInfinite { return value < 0 ? "-Inf" : "+Inf" }
        var buffer = [CChar](repeating: 0, count: 48)
        _ = withVaList([value]) { vsnprintf(&buffer, buffer.count, "%.4g", $0) }
        return String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    private static let small = ["m", "u", "n", "p", "f", "a", "z", "y"]

    /// `12.35k`, `120u`
    static func number(_ value: Double) -> String {
        if value == 0 || !value.isFinite { return digits(value) }
        return scaled(value, by: 1000, ["k", "M", "G", "T", "P", "E", "Z", "Y"])
    }

    /// `12.06ki`
    static func binary(_ value: Double) -> String {
        if value.magnitude <= 1 || !value.isFinite { return digits(value) }
        return scaled(value, by: 1024, ["ki", "Mi", "Gi", "Ti", "Pi", "Ei", "Zi", "Yi"])
    }

    private static func scaled(_ value: Double, by factor: Double, _ large: [String]) -> String {
        var (value, prefix) = (value, "")
        if value.magnitude >= 1 {
            for name in large where value.magnitude >= factor { (value, prefix) = (value / factor, name) }
        } else {
            for name in small where value.magnitude < 1 { (value, prefix) = (value * 1000, name) }
        }
        return digits(value) + prefix
    }

    /// `3h 25m 45s`, `59.9s`, `500ms`
    static func duration(_ seconds: Double) -> String {
        if !seconds.isFinite { return digits(seconds) }
        if seconds == 0 { return "0s" }
        if seconds.magnitude < 1 { return scaled(seconds, by: 1000, []) + "s" }
        let sign = seconds < 0 ? "-" : ""
        guard let whole = Int64(exactly: seconds.magnitude.rounded(.towardZero)) else { return digits(seconds) + "s" }
        let parts = [(whole / 86_400, "d"), (whole / 3600 % 24, "h"), (whole / 60 % 60, "m"), (whole % 60, "s")]
        if whole < 60 { return digits(seconds) + "s" }
        return sign + parts.drop { $0.0 == 0 }.map { "\($0.0)\($0.1)" }.joined(separator: " ")
    }
}

/// `a.example.com:80`
struct HostText {
    private(set) var host: String
    private var port = ""
    private let text: String

    init(_ text: String) {
        self.text = text
        host = text
        guard let colon = text.lastIndex(of: ":") else { return }
        let before = text[..<colon]
        if before.hasPrefix("["), before.hasSuffix("]") {
            host = String(before.dropFirst().dropLast())
        } else {
            // More colons are an address of version 6 without a port.
            guard !before.contains(":") else { return }
            host = String(before)
        }
        port = String(text[text.index(after: colon)...])
    }

    /// `a:80`; addresses stay.
    var withoutDomain: String {
        if IPAddress(parsing: Array(host.utf8)) != nil { return text }
        let first = host.prefix { $0 != "." }
        return port.isEmpty ? String(first) : "\(first):\(port)"
    }
}
