import LogModel
import LokiAPI
import ServerSupport
import YAMLInput

/// The kinds of value in ``SettingsTable``.
extension Setting.Field where Root == Config {
    static func flag(_ path: Place<Config, Bool>) -> Self { Self(.flag, path, type: "true or false") }
    static func text(_ path: Place<Config, String>) -> Self { Self(.checked(expected: "text") { !$0.isEmpty }, path) }

    static func size(_ path: Place<Config, Int>, in range: ClosedRange<Int>) -> Self {
        Self(.bytes.within(range), path, type: "size, e.g. 256KiB")
    }

    static func duration(_ path: Place<Config, Int64>, in range: ClosedRange<Int64>) -> Self {
        Self(.duration.within(range), path, type: "duration, e.g. 1h")
    }

    static func count(_ path: Place<Config, Int>, in range: ClosedRange<Int>) -> Self {
        Self(.integer.within(range), path, type: range.upperBound == .max ? nil : "integer, \(range.lowerBound) to \(range.upperBound)")
    }

    /// `warn` is Loki's name of that log level.
    static func choice(_ path: Place<Config, String>, of choices: [String]) -> Self {
        Self(.choice(of: choices, aliases: ["warn": "warning"]), path)
    }

    /// A flag, in any of its spellings, or `auto`.
    static func flagOrAuto(_ path: Place<Config, String>) -> Self {
        let aliases = ["yes": "true", "on": "true", "no": "false", "off": "false"]
        return Self(.choice(of: ["auto", "true", "false"], aliases: aliases), path)
    }

    static func address(_ path: Place<Config, String>) -> Self {
        Self(.checked("address, HOST:PORT", expected: "an address such as 127.0.0.1:3100") { ListenAddress($0) != nil }, path)
    }

    /// A string that may be empty. Endpoints take no credentials, but an operator may have tried, so they are redacted.
    static func optionalText(_ path: Place<Config, String>, type: String = "path") -> Self {
        let kind = ValueKind<String>.text.map({ $0 }, back: { $0.contains("://") && $0.contains("@") ? Secret(url: $0).description : $0 })
        return Self(kind, path, type: type + ", or empty")
    }

    static func list(_ path: Place<Config, [String]>, of item: ValueKind<String> = ValueKind("names", parse: { $0 })) -> Self {
        Self(item.list, path, type: "list of \(item.name)")
    }

    /// A URL that may be empty. Its credentials and query are never printed, nor a webhook's path.
    static func url(_ path: Place<Config, Secret>, isWebhook: Bool = false) -> Self {
        let kind = ValueKind<String>.text.validated { _, text in rejectMask(text) }
        return Self(kind.map({ Secret(url: $0, isWebhook: isWebhook) }, back: { $0.description }), path, type: "URL, or empty")
    }

    static func urls(_ path: Place<Config, [Secret]>) -> Self {
        let kind = ValueKind<String>.text.map({ Secret(url: $0) }, back: { $0.description }).list.validated { urls, text in
            let isValid = urls.allSatisfy { $0.revealed.hasPrefix("http://") || $0.revealed.hasPrefix("https://") }
            // A comma in a password splits its URL, so no item can be shown.
            let invalid = InvalidValue.unexpected(Secret(url: text).description, expected: "URLs such as http://127.0.0.1:9093")
            return rejectMask(text) ?? (isValid ? nil : invalid)
        }
        return Self(kind, path, type: "list of URLs, e.g. http://127.0.0.1:9093")
    }

    /// An RFC 3339 time, or empty for `.min`. Loki also accepts 0, a date, and a time without seconds.
    static func moment(_ path: Place<Config, Timestamp>) -> Self {
        let kind = ValueKind<Timestamp>(
            "time, e.g. 2026-08-20T10:00:00Z", expected: "a time such as 2026-08-20T10:00:00Z", isQuoted: true,
            parse: { text in
                if text.isEmpty || text == "0" { return Timestamp.min }
                return ["", ":00Z", "T00:00:00Z"].compactMap { TimeText.rfc3339(text + $0) }.first
            }, text: { $0 == .min ? "" : RFC3339.text($0) })
        return Self(kind, path)
    }

    /// Mebibytes with a fraction, as Loki's `…_mb` settings. Operators write a row of nines for "unlimited".
    static func mebibytes(_ path: Place<Config, Double>) -> Self {
        let kind = ValueKind<Double>(
            "number of MiB", expected: "a number of MiB such as 4 or 0.5",
            parse: { Double($0).flatMap { $0.isFinite && $0 >= 0 ? min($0, 1e9) : nil } },
            text: { $0.rounded() == $0 ? "\(Int($0))" : "\($0)" })
        return Self(kind, path)
    }

    static var memoryMax: Self {
        let kind = ValueKind<Config.Memory>(
            "size, or auto", expected: "a size such as 256MiB or 4GB, or auto",
            parse: { $0.lowercased() == "auto" ? Config.Memory() : SettingText.size($0).map { Config.Memory(max: $0, isAuto: false) } },
            text: { $0.isAuto ? "auto" : SettingText.text(size: $0.max) })
        return Self(kind, \.memory)
    }

    private static func rejectMask(_ text: String) -> InvalidValue? {
        guard text.contains(Secret.mask) else { return nil }
        return .other("contains `\(Secret.mask)`, as `sigyn check` and /config print it: put the secret in its place")
    }
}

/// The items of lists.
extension ValueKind<String> {
    static let origins = checked(
        "origins, e.g. https://logs.example:3000", expected: "origins such as https://logs.example:3000, without a path"
    ) { WebOrigin($0) != nil }

    static let hosts = checked("host names, e.g. logs.example or *.example", expected: "host names such as logs.example, without a scheme")
    {
        $0 == "*" || WebOrigin(scheme: "http", authority: $0.trimmingPrefix("*.")) != nil
    }

    static let labels = checked("labels, e.g. site=lab", expected: "labels such as site=lab") { $0.contains("=") && $0.first != "=" }
}
