import LogModel
import YAMLInput

extension ValueKind<Bool> {
    public static var flag: Self { Self("boolean", expected: "true or false", parse: { SettingText.flag($0) }) }
}

extension ValueKind<String> {
    public static var text: Self { checked(expected: "") { _ in true } }

    public static func checked(_ name: String = "string", expected: String, _ isValid: @escaping @Sendable (String) -> Bool) -> Self {
        Self(name, expected: expected, isQuoted: true, parse: { isValid($0) ? $0 : nil })
    }

    /// One of `choices` or of their `aliases`, in any case.
    public static func choice(of choices: [String], aliases: [String: String] = [:]) -> Self {
        let names = choices.joined(separator: ", ")
        return Self(
            names, expected: "one of \(names)", isQuoted: true,
            parse: { text in choices.first { $0.lowercased() == aliases[text.lowercased()] ?? text.lowercased() } })
    }
}

extension ValueKind where Value: RawRepresentable<String> & CaseIterable & Sendable {
    public static var choice: Self {
        ValueKind<String>.choice(of: Value.allCases.map(\.rawValue)).map({ Value(rawValue: $0)! }, back: { $0.rawValue })
    }
}

extension ValueKind<Int> {
    /// Accepts YAML's other spellings: Helm writes a million as `1e+06`.
    public static var integer: Self {
        Self(
            "integer", expected: "an integer",
            parse: { text in
                let digits = text.filter { $0 != "_" }
                return Int(digits) ?? Double(digits).flatMap(Int.init(exactly:))
            })
    }

    public static var bytes: Self {
        Self("size", expected: "a size such as 256KiB or 4MB", parse: { SettingText.size($0) }, text: { SettingText.text(size: $0) })
    }
}

extension ValueKind<Int64> {
    /// Nanoseconds.
    public static var duration: Self {
        Self(
            "duration", expected: "a duration such as 500ms, 1h or 30d", parse: { SettingText.duration($0) },
            text: { DurationText.prometheus($0) })
    }
}

extension ValueKind where Value: FixedWidthInteger & Sendable {
    public func within(_ range: ClosedRange<Value>) -> Self {
        validated { value, text in
            if range.contains(value) { return nil }
            let low = items(range.lowerBound).joined()
            let high = items(range.upperBound).joined()
            return .other("must be \(range.upperBound == .max ? "at least \(low)" : "between \(low) and \(high)"), not `\(text)`")
        }
    }
}
