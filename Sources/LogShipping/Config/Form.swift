import LogModel
import YAMLInput

/// How a value is written in the YAML file.
struct Form<Value>: Sendable {
    /// In words of the manual.
    let name: String
    /// Nil where the file does not have it.
    let read: @Sendable (Section, String) throws(ConfigError) -> Value?
    let show: @Sendable (Value) -> String
}

private func durationText(_ seconds: Double) -> String { seconds == 0 ? "0" : DurationText.prometheus(Int64((seconds * 1e9).rounded())) }

extension Form where Value == String {
    static var listenAddress: Form { checked("host:port", "host:port, such as 127.0.0.1:9080") { Sockets.parse($0) != nil } }

    static var bucket: Form { checked("string", "a bucket name, without s3:// or a prefix") { !$0.contains("/") } }

    private static func checked(_ name: String, _ expected: String, _ isValid: @escaping @Sendable (String) -> Bool) -> Form {
        Form(
            name: name,
            read: { (section, key) throws(ConfigError) in
                guard let text = try section.string(key) else { return nil }
                guard isValid(text) else { throw section.error(key, "must be \(expected), not `\(text)`") }
                return text
            }, show: { $0 })
    }

    static var text: Form {
        Form(name: "string", read: { (section, key) throws(ConfigError) in try section.string(key) }, show: { $0 })
    }
}

extension Form where Value == [String] {
    /// One text counts as a list of one.
    static var texts: Form {
        Form(
            name: "list of strings", read: { (section, key) throws(ConfigError) in try section.strings(key) },
            show: { $0 == [""] ? "" : $0.joined(separator: ", ") })
    }
}

extension Form where Value == Bool {
    static var flag: Form {
        Form(
            name: "boolean", read: { (section, key) throws(ConfigError) in try section.bool(key) }, show: { $0 ? "true" : "false" })
    }
}

extension Form where Value == Double {
    static var seconds: Form {
        Form(name: "duration", read: { (section, key) throws(ConfigError) in try section.seconds(key) }, show: { durationText($0) })
    }

    static var number: Form {
        Form(name: "number", read: { (section, key) throws(ConfigError) in try section.double(key) }, show: { "\($0)" })
    }
}

extension Form where Value == Int64 {
    static var nanoseconds: Form {
        Form(
            name: "duration", read: { (section, key) throws(ConfigError) in try section.seconds(key).map { Int64($0 * 1e9) } },
            show: { durationText(Double($0) / 1e9) })
    }
}

extension Form where Value == Int {
    static var count: Form {
        Form(name: "integer", read: { (section, key) throws(ConfigError) in try section.integer(key) }, show: { "\($0)" })
    }

    static var size: Form {
        Form(name: "size", read: { (section, key) throws(ConfigError) in try section.bytes(key) }, show: SettingText.text(size:))
    }

    static var wholeSeconds: Form {
        Form(
            name: "duration", read: { (section, key) throws(ConfigError) in try section.seconds(key).map { Int($0) } },
            show: { durationText(Double($0)) })
    }
}

extension Form where Value == Regex2 {
    static var pattern: Form {
        Form(
            name: "RE2 pattern",
            read: { (section, key) throws(ConfigError) in
                guard let pattern = try section.string(key) else { return nil }
                do throws(RegexError) { return try Regex2(pattern) } catch { throw section.error(key, "is invalid: \(error)") }
            }, show: { _ in "" })
    }
}

extension Form where Value: RawRepresentable & CaseIterable & Sendable, Value.RawValue == String {
    static var choice: Form {
        let names = Value.allCases.map(\.rawValue).joined(separator: ", ")
        return Form(
            name: names,
            read: { (section, key) throws(ConfigError) in
                guard let text = try section.string(key) else { return nil }
                guard let value = Value(rawValue: text) else {
                    throw section.error(key, "must be one of \(names), not `\(text)`")
                }
                return value
            }, show: \.rawValue)
    }
}
