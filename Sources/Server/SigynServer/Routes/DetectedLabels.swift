import LogModel

/// Labels of streams that are worth a look, with how many values each has.
enum DetectedLabels {
    /// Shown whatever their values are.
    private static let alwaysShown: Set<String> = ["cluster", "namespace", "instance", "pod"]

    /// Without labels whose values are all numbers or UUIDs: those tell requests apart, not sources. Sorted by name.
    ///
    /// - Parameter pairs: distinct, each a name, a zero byte and a value.
    static func of(_ pairs: ByteTexts) throws(BudgetError) -> [(name: String, cardinality: Int)] {
        var names: [String: (values: Int, areFlags: Bool, areIdentifiers: Bool)] = [:]
        var meter = Meter()
        for index in 0..<pairs.count {
            let pair = pairs.bytes[pairs.range(index)]
            let text = pair.prefix { $0 != 0 }
            let name = String(decoding: text, as: UTF8.self)
            if names[name] == nil { try meter.reserve(256 + 3 * text.count) }
            var known = names[name] ?? (0, true, true)
            known.values += 1
            if known.areFlags || known.areIdentifiers {
                let value = String(decoding: pair.dropFirst(text.count + 1), as: UTF8.self)
                (known.areFlags, known.areIdentifiers) = (known.areFlags && isFlag(value), known.areIdentifiers && isIdentifier(value))
            }
            names[name] = known
        }
        return names.compactMap { alwaysShown.contains($0) || $1.areFlags || !$1.areIdentifiers ? ($0, $1.values) : nil }
            .sorted { Labels.bytesLess($0.name, $1.name) }
    }

    private static func isFlag(_ value: String) -> Bool { ["0", "1", "true", "false"].contains(value) }

    private static func isIdentifier(_ value: String) -> Bool { Double(value) != nil || isUUID(value) }

    /// `123e4567-e89b-12d3-a456-426614174000`
    private static func isUUID(_ value: String) -> Bool {
        let parts = value.split(separator: "-", omittingEmptySubsequences: false)
        return parts.map(\.utf8.count) == [8, 4, 4, 4, 12] && parts.joined().allSatisfy(\.isHexDigit)
    }
}
