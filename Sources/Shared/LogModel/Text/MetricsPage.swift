/// Writes Prometheus' text format 0.0.4, line by line.
public struct MetricsPage {
    public enum Kind: String { case counter, gauge, histogram }

    /// Below this, a Double holds every integer exactly.
    private static let exactIntegerLimit = 9e15

    public private(set) var text = ""

    public init() {}

    public mutating func family(_ name: String, _ kind: Kind, _ help: String?) {
        if let help { text += "# HELP \(name) \(help)\n" }
        text += "# TYPE \(name) \(kind.rawValue)\n"
    }

    /// - Parameter name: may end in a ``labelText(_:)``, instead of `labels`.
    public mutating func sample(_ name: String, _ value: Double, _ labels: KeyValuePairs<String, String> = [:]) {
        let number = value == value.rounded() && abs(value) < Self.exactIntegerLimit ? "\(Int(value))" : "\(value)"
        text += "\(name)\(Self.labelText(labels.map { ($0.key, $0.value) })) \(number)\n"
    }

    public mutating func counter(_ name: String, _ help: String, _ value: Int) {
        family(name, .counter, help)
        sample(name, Double(value))
    }

    public mutating func gauge(_ name: String, _ help: String, _ value: Double) {
        family(name, .gauge, help)
        sample(name, value)
    }

    /// Returns `{name="value",…}`, or an empty string without labels.
    public static func labelText(_ labels: [(String, String)]) -> String {
        labels.isEmpty ? "" : "{" + labels.map { "\($0)=\"\(escaped($1))\"" }.joined(separator: ",") + "}"
    }

    /// Goes by scalars, because CR LF is one `Character`.
    private static func escaped(_ text: String) -> String {
        var out = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\\": out += "\\\\"
            case "\"": out += "\\\""
            case "\n": out += "\\n"
            default: out.unicodeScalars.append(scalar)
            }
        }
        return out
    }
}
