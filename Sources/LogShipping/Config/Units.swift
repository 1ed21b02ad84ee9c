/// Durations and sizes as people write them.
enum Units {
    private static let durations: [(String, Double)] = [
        ("ms", 0.001), ("us", 0.000_001), ("s", 1), ("m", 60), ("h", 3600), ("d", 86_400), ("w", 604_800),
    ]

    /// `1h30m` → 5400
    static func seconds(_ text: String) -> Double? {
        if text == "0" { return 0 }
        var sum = 0.0
        var rest = text[...]
        while !rest.isEmpty {
            let number = rest.prefix { $0.isASCII && ($0.isNumber || $0 == ".") }
            guard !number.isEmpty, let value = Double(number) else { return nil }
            rest = rest[number.endIndex...]
            guard let unit = durations.first(where: { rest.hasPrefix($0.0) }) else { return nil }
            sum += value * unit.1
            rest = rest.dropFirst(unit.0.count)
        }
        // A century is as good as for ever, and its nanoseconds fit into 64 bits.
        return text.isEmpty ? nil : min(sum, 100 * 365 * 86_400)
    }

    /// `8KB` → 8192: as in Loki's and Promtail's settings, KB, MB and GB are multiples of 1024, like KiB, MiB and GiB.
    static func bytes(_ text: String) -> Int? {
        let number = text.prefix { $0.isASCII && ($0.isNumber || $0 == ".") }
        guard let value = Double(number) else { return nil }
        let factors: [String: Double] = [
            "": 1, "b": 1, "k": 1024, "kb": 1024, "kib": 1024, "m": 1_048_576, "mb": 1_048_576, "mib": 1_048_576, "g": 1_073_741_824,
            "gb": 1_073_741_824, "gib": 1_073_741_824,
        ]
        guard let factor = factors[text[number.endIndex...].drop { $0 == " " }.lowercased()], value * factor < 1e15 else { return nil }
        return Int(value * factor)
    }

    /// 5400 → `90m`: the largest unit that leaves a whole number.
    static func text(seconds: Double) -> String {
        if seconds == 0 { return "0" }
        for (unit, factor) in [("d", 86_400.0), ("h", 3600), ("m", 60), ("s", 1)] {
            let value = seconds / factor
            if value >= 1, value == value.rounded(), unit != "d" || value > 2 { return "\(Int(value))\(unit)" }
        }
        return "\(Int((seconds * 1000).rounded()))ms"
    }

    /// 262144 → `256KiB`
    static func text(bytes: Int) -> String {
        for (unit, factor) in [("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10)] where bytes >= factor && bytes % factor == 0 {
            return "\(bytes / factor)\(unit)"
        }
        return "\(bytes)"
    }
}
