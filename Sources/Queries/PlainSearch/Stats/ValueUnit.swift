import LogEngine
import LogModel
import LogQL

/// The unit in which a value is shown, under the name that Grafana has for it.
public enum ValueUnit: String, Sendable {
    case number = ""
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
    /// A fraction.
    case ratio = "percentunit"

    private typealias Multiple = (size: Double, name: String)

    private static let times: [Multiple] = [
        (3600, "h"), (60, "min"), (1, "s"), (1e-3, "ms"), (1e-6, "µs"), (1e-9, "ns"),
    ]
    private static let sizes: [Multiple] = [
        (0x1p40, "TiB"), (0x1p30, "GiB"), (0x1p20, "MiB"), (0x1p10, "KiB"),
    ]
    private static let decimalSizes: [Multiple] = [
        (1e12, "TB"), (1e9, "GB"), (1e6, "MB"), (1e3, "kB"),
    ]

    public init(_ unit: StatsUnit) {
        switch unit {
        case .number: self = .number
        case .seconds: self = .seconds
        case .bytes: self = .bytes
        case .ratio: self = .ratio
        }
    }

    /// Milliseconds for `duration_ms` and `tookMs`.
    public init(inName name: String) {
        self = NamedUnit(inName: name).flatMap { ValueUnit(rawValue: $0.rawValue) } ?? .number
    }

    /// The unit that a measure has by its form, or by the names of its field and its column.
    public init(of expression: StatsExpression, alias: String?) {
        let field = expression.aggregates.first(where: \.function.readsNumbers)?.field ?? ""
        let named = ValueUnit(inName: field)
        // Any unit shows whether the arithmetic preserves that of the field.
        switch expression.unit(given: [field: .seconds]) {
        case .ratio: self = .ratio
        case .seconds where named != .number: self = named
        default: self.init(inName: alias ?? "")
        }
    }

    /// Nil unless it is a unit of time or size.
    private var one: MeasuredValue? { NamedUnit(rawValue: rawValue)?.one }

    /// Nil unless it is a unit of time.
    public var nanosecondsEach: Double? { one?.kind == .duration ? one?.number : nil }

    /// Nil unless it is a unit of size.
    public var bytesEach: Double? { one?.kind == .size ? one?.number : nil }

    /// Converts seconds or bytes to this unit; nil if it measures something else.
    public func number(of amount: Double, in unit: ValueUnit) -> Double? {
        if unit == .seconds { return nanosecondsEach.map { (amount * 1e9).rounded() / $0 } }
        return unit == .bytes ? bytesEach.map { amount / $0 } : nil
    }

    /// Those in which its sizes are written.
    private var sizeMultiples: [Multiple] {
        [.kilobytes, .megabytes, .gigabytes].contains(self) ? Self.decimalSizes : Self.sizes
    }

    var conversion: Unwrap.Conversion {
        switch self {
        case .milliseconds: .quantityMilliseconds
        case .microseconds: .quantityMicroseconds
        case .nanoseconds: .quantityNanoseconds
        default: .quantity
        }
    }

    /// Reads `10`, `-2%`, `250ms` or `1.5 MiB` as a number, a fraction, seconds or bytes.
    public static func quantity(_ text: String) -> (value: Double, unit: ValueUnit)? {
        let joined = text.replacing(/\s+(?=[^\d\s])/, with: "")
        var scanner = StatsScanner(joined[...])
        let sign: Double = scanner.take("-") ? -1 : 1
        if let (value, unit) = scanner.quantity(), scanner.rest.isEmpty {
            return (sign * value, ValueUnit(unit))
        }
        return Quantity(joined).map { ($0.amount, ValueUnit($0.unit)) }
    }

    /// Writes a value so that ``quantity(_:)`` reads it.
    public func literal(_ value: Double) -> String {
        if let bytesEach {
            let bytes = value * bytesEach
            let whole = sizeMultiples.first {
                bytes != 0 && bytes.remainder(dividingBy: $0.size) == 0
            }
            return GoNumber.plain(bytes / (whole?.size ?? 1)) + (whole?.name ?? "B")
        }
        guard self == .ratio else { return GoNumber.plain(value) + rawValue }
        return GoNumber.plain(Double(GoNumber.plain(value) + "e2") ?? value * 100) + "%"
    }

    /// Rounds a value for people: `31 %`, `1.25 s`, `412`.
    public func text(_ value: Double) -> String {
        if let nanosecondsEach { return Self.text(value * nanosecondsEach / 1e9, Self.times, "s") }
        if let bytesEach { return Self.text(value * bytesEach, sizeMultiples, "B") }
        return self == .ratio ? Self.rounded(100 * value) + " %" : Self.rounded(value)
    }

    private static func text(_ value: Double, _ multiples: [Multiple], _ base: String) -> String {
        let (size, name) = multiples.first { value.magnitude >= $0.size } ?? (1, base)
        return rounded(value / size) + " " + name
    }

    /// To three significant digits, or to a whole number.
    private static func rounded(_ value: Double) -> String {
        var factor = 1.0
        while value.magnitude * factor < 100 && factor < 1e15 { factor *= 10 }
        return GoNumber.plain((value * factor).rounded() / factor)
    }
}
