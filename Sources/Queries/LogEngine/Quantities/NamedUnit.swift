/// The unit that a field's name gives to its bare numbers, under the name that Grafana has for it.
///
/// The web UI has these tables in `charts/named-units.js`, and a test keeps them equal.
package enum NamedUnit: String, Sendable {
    case seconds = "s"
    case milliseconds = "ms"
    case microseconds = "µs"
    case nanoseconds = "ns"
    case bytes
    case kilobytes = "deckbytes"
    case megabytes = "decmbytes"
    case gigabytes = "decgbytes"
    case kibibytes = "kbytes"
    case mebibytes = "mbytes"
    case gibibytes = "gbytes"

    /// The fields of nginx, CloudFront, Envoy, API Gateway and pino.
    private static let wholeNames: [NamedUnit: String] = [
        .seconds: "request_time upstream_response_time upstream_connect_time upstream_header_time "
            + "rt urt uct uht time_taken time_to_first_byte",
        .milliseconds: "responseTime responseLatency integrationLatency upstream_service_time",
    ]
    private static let lastWords: [NamedUnit: String] = [
        .seconds: "s sec secs seconds",
        .milliseconds: "ms msec millis milliseconds",
        .microseconds: "us usec micros microseconds",
        .nanoseconds: "ns nanos nanoseconds",
        .kilobytes: "kb kilobytes",
        .megabytes: "mb megabytes",
        .gigabytes: "gb gigabytes",
        .kibibytes: "kib",
        .mebibytes: "mib",
        .gibibytes: "gib",
    ]
    private static let byWholeName = index(wholeNames)
    private static let byLastWord = index(lastWords)

    private static func index(_ table: [NamedUnit: String]) -> [Substring: NamedUnit] {
        let pairs = table.flatMap { unit, names in names.split(separator: " ").map { ($0, unit) } }
        return Dictionary(uniqueKeysWithValues: pairs)
    }

    /// Milliseconds for `duration_ms` and `tookMs`; nil if the name has no unit.
    package init?(inName name: String) {
        let joined = name.hasSuffix("iB") ? name.dropLast() + "b" : name[...]
        let spaced = zip(" " + joined, joined).map { before, letter in
            before.isLowercase && letter.isUppercase ? "_\(letter)" : "\(letter)"
        }
        let words = spaced.joined().lowercased().split { "_.-".contains($0) }
        if words.contains("per") { return nil }
        if let unit = Self.byWholeName[name[...]] ?? Self.byLastWord[words.last ?? ""] {
            self = unit
        } else if words.contains("bytes") {
            self = .bytes
        } else {
            return nil
        }
    }

    /// One of it.
    package var one: MeasuredValue {
        switch self {
        case .seconds: MeasuredValue(.duration, 1e9)
        case .milliseconds: MeasuredValue(.duration, 1e6)
        case .microseconds: MeasuredValue(.duration, 1e3)
        case .nanoseconds: MeasuredValue(.duration, 1)
        case .bytes: MeasuredValue(.size, 1)
        case .kilobytes: MeasuredValue(.size, 1e3)
        case .megabytes: MeasuredValue(.size, 1e6)
        case .gigabytes: MeasuredValue(.size, 1e9)
        case .kibibytes: MeasuredValue(.size, 0x1p10)
        case .mebibytes: MeasuredValue(.size, 0x1p20)
        case .gibibytes: MeasuredValue(.size, 0x1p30)
        }
    }
}
