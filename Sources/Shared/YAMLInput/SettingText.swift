import LogModel
import Yams

/// The spellings of values in the configuration files of the server and the agent.
public enum SettingText {
    /// YAML 1.1's booleans, in any case.
    public static func flag(_ text: String) -> Bool? {
        switch text.lowercased() {
        case "true", "yes", "on": true
        case "false", "no", "off": false
        default: nil
        }
    }

    /// Nanoseconds of a Go or Prometheus duration, or of a mixture such as `1.5d`. Returns nil if it is invalid, negative or too long.
    public static func duration(_ text: String) -> Int64? {
        if let exact = DurationText.parse(text) { return exact < 0 ? nil : exact }
        var (sum, rest) = (0.0, text[...])
        repeat {
            let number = rest.prefix(while: isNumeral)
            let unit = rest[number.endIndex...].prefix { !isNumeral($0) }
            guard let value = Double(number), let factor = DurationText.parse("1" + unit) else { return nil }
            sum += value * Double(factor)
            rest = rest[unit.endIndex...]
        } while !rest.isEmpty
        return Int64(exactly: sum.rounded())
    }

    private static let shifts = ["": 0, "b": 0].merging(
        zip(["k", "m", "g", "t"], [10, 20, 30, 40]).flatMap { [($0, $1), ($0 + "b", $1), ($0 + "ib", $1)] }
    ) { $1 }

    /// Bytes of `256KiB`, `4MB` or `1024`. As in Loki, KB is 1,024 bytes. Returns nil if it is invalid or exceeds 63 bits.
    public static func size(_ text: String) -> Int? {
        let number = text.prefix(while: isNumeral)
        let unit = text[number.endIndex...].drop { $0 == " " }.lowercased()
        // Loki also accepts `10megabytes`.
        let spelledOut = ["byte", "kilobyte", "megabyte", "gigabyte", "terabyte"].firstIndex { unit == $0 || unit == $0 + "s" }
        guard let shift = shifts[unit] ?? spelledOut.map({ 10 * $0 }) else { return nil }
        if let whole = Int(number) {
            let product = whole.multipliedReportingOverflow(by: 1 << shift)
            return product.overflow ? nil : product.partialValue
        }
        return Double(number).flatMap { Int(exactly: ($0 * Double(1 << shift)).rounded(.down)) }
    }

    /// Uses the largest unit that leaves an integer: 262144 is `256KiB`.
    public static func text(size bytes: Int) -> String {
        for (name, shift) in [("TiB", 40), ("GiB", 30), ("MiB", 20), ("KiB", 10)] where bytes != 0 && bytes % (1 << shift) == 0 {
            return "\(bytes >> shift)\(name)"
        }
        return "\(bytes)B"
    }

    /// The key among `known` that `key` is probably a misspelling of.
    public static func nearest(to key: String, in known: some Sequence<String>, within edits: Int = 3) -> String? {
        known.map { (distance($0, key), $0) }.min { $0 < $1 }.flatMap { $0.0 <= min(edits, key.utf8.count / 2) ? $0.1 : nil }
    }

    private static func isNumeral(_ character: Character) -> Bool { character.isASCII && (character.isNumber || character == ".") }

    /// The Levenshtein distance.
    private static func distance(_ a: String, _ b: String) -> Int {
        let (a, b) = (Array(a.utf8.prefix(100)), Array(b.utf8.prefix(100)))
        var row = Array(0...b.count)
        for i in a.indices {
            var diagonal = row[0]
            row[0] = i + 1
            for j in b.indices {
                let cost = min(row[j] + 1, row[j + 1] + 1, diagonal + (a[i] == b[j] ? 0 : 1))
                diagonal = row[j + 1]
                row[j + 1] = cost
            }
        }
        return row[b.count]
    }
}

extension Node {
    /// Whether a key has no value. `""` is a value.
    public var isNull: Bool {
        guard case .scalar(let scalar) = self else { return false }
        return [.plain, .any].contains(scalar.style) && ["", "~", "null", "Null", "NULL"].contains(scalar.string)
    }
}
