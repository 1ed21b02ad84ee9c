import LogModel
import LokiAPI
import ServerSupport
import YAMLInput

/// Text in and out of one setting.
extension Setting {
    /// Sets the value in `config`; what is wrong with the text is answered, else nil.
    func set(_ text: String, in config: inout Config) -> String? {
        switch kind {
        case .flag(let path):
            guard let flag = SettingText.flag(text) else { return wants("true or false", text) }
            config[keyPath: path] = flag
        case .text(let path):
            if text.isEmpty { return wants("text", text) }
            config[keyPath: path] = text
        case .optionalText(let path, _): config[keyPath: path] = text
        case .moment(let path):
            // Loki also accepts 0, a date, and a time without seconds.
            let parsed = ["", ":00Z", "T00:00:00Z"].lazy.compactMap { TimeText.rfc3339(text + $0) }.first
            guard let time = text.isEmpty || text == "0" ? .min : parsed else {
                return wants("a time such as 2026-08-20T10:00:00Z", text)
            }
            config[keyPath: path] = time
        case .address(let path):
            if ListenAddress(text) == nil { return wants("an address such as 127.0.0.1:3100", text) }
            config[keyPath: path] = text
        case .choice(let path, let choices):
            // Loki's name of this log level.
            let word = text.lowercased() == "warn" ? "warning" : text.lowercased()
            guard let choice = choices.first(where: { $0.lowercased() == word }) else {
                return wants("one of \(choices.joined(separator: ", "))", text)
            }
            config[keyPath: path] = choice
        case .list(let path, let kind):
            let items = text.split(separator: ",").map(Self.trimmed).filter { !$0.isEmpty }
            if kind == .origins, let wrong = items.first(where: { WebOrigin($0) == nil }) {
                return wants("origins such as https://logs.example:3000, without a path", wrong)
            }
            if kind == .hosts,
                let wrong = items.first(where: { $0 != "*" && WebOrigin(scheme: "http", authority: $0.trimmingPrefix("*.")) == nil })
            {
                return wants("host names such as logs.example, without a scheme", wrong)
            }
            if kind == .labels, let wrong = items.first(where: { ($0.firstIndex(of: "=") ?? $0.startIndex) == $0.startIndex }) {
                return wants("labels such as site=lab", wrong)
            }
            config[keyPath: path] = items
        case .url(let path, let isWebhook):
            if text.contains(Secret.mask) { return redacted }
            config[keyPath: path] = Secret(url: text, isWebhook: isWebhook)
        case .urls(let path):
            if text.contains(Secret.mask) { return redacted }
            let urls = text.split(separator: ",").map(Self.trimmed).filter { !$0.isEmpty }
            // A comma in a password splits its URL, so no item can be shown.
            guard urls.allSatisfy({ $0.hasPrefix("http://") || $0.hasPrefix("https://") }) else {
                return wants("URLs such as http://127.0.0.1:9093", Secret(url: text).description)
            }
            config[keyPath: path] = urls.map { Secret(url: $0) }
        case .memoryMax:
            guard let value = text.lowercased() == "auto" ? 0 : SettingText.size(text), value >= 0 else {
                return wants("a size such as 256MiB or 4GB, or auto", text)
            }
            (config.memory.max, config.memory.isAuto) = (value, text.lowercased() == "auto")
        case .count(let path, let range):
            // YAML's other spellings; Helm writes a million as 1e+06.
            let digits = text.filter { $0 != "_" }
            guard let value = Int(digits) ?? Double(digits).flatMap(Int.init(exactly:)) else { return wants("an integer", text) }
            guard range.contains(value) else {
                return outside(text, "\(range.lowerBound)", "\(range.upperBound)", isOpen: range.upperBound == .max)
            }
            config[keyPath: path] = value
        case .mebibytes(let path):
            guard let value = Double(text), value.isFinite, value >= 0 else {
                return wants("a number of MiB such as 4 or 0.5", text)
            }
            // Operators write a row of nines for "unlimited".
            config[keyPath: path] = min(value, 1e9)
        case .size(let path, let range):
            guard let value = SettingText.size(text) else { return wants("a size such as 256KiB or 4MB", text) }
            guard range.contains(value) else {
                return outside(
                    text, SettingText.text(size: range.lowerBound), SettingText.text(size: range.upperBound),
                    isOpen: range.upperBound == .max)
            }
            config[keyPath: path] = value
        case .duration(let path, let range):
            guard let value = SettingText.duration(text) else { return wants("a duration such as 500ms, 1h or 30d", text) }
            guard range.contains(value) else {
                return outside(
                    text, DurationText.prometheus(range.lowerBound), DurationText.prometheus(range.upperBound),
                    isOpen: range.upperBound == .max)
            }
            config[keyPath: path] = value
        }
        return nil
    }

    /// The value in the form that ``set(_:in:)`` reads, except that secrets are redacted.
    func text(in config: Config) -> String {
        switch kind {
        case .flag(let path): "\(config[keyPath: path])"
        case .moment(let path): config[keyPath: path] == .min ? "" : TimeText.seconds(config[keyPath: path])
        // Endpoints take no credentials, but an operator may have tried.
        case .optionalText(let path, _) where config[keyPath: path].contains("://") && config[keyPath: path].contains("@"):
            Secret(url: config[keyPath: path]).description
        case .text(let path), .optionalText(let path, _), .address(let path), .choice(let path, _): config[keyPath: path]
        case .list(let path, _): config[keyPath: path].joined(separator: ",")
        case .url(let path, _): config[keyPath: path].description
        case .urls(let path): config[keyPath: path].map(\.description).joined(separator: ",")
        case .memoryMax: config.memory.isAuto ? "auto" : SettingText.text(size: config.memory.max)
        case .count(let path, _): "\(config[keyPath: path])"
        case .mebibytes(let path):
            config[keyPath: path].rounded() == config[keyPath: path] ? "\(Int(config[keyPath: path]))" : "\(config[keyPath: path])"
        case .size(let path, _): SettingText.text(size: config[keyPath: path])
        case .duration(let path, _): DurationText.prometheus(config[keyPath: path])
        }
    }

    /// Without spaces at either end.
    private static func trimmed(_ item: Substring) -> String {
        var item = item.drop { $0 == " " }
        while item.last == " " { item.removeLast() }
        return String(item)
    }

    private var redacted: String { "\(key) contains `\(Secret.mask)`, as `sigyn check` and /config print it: put the secret in its place" }

    private func wants(_ what: String, _ text: String) -> String {
        "invalid \(key) `\(text)`: expected \(what)"
    }

    private func outside(_ text: String, _ low: String, _ high: String, isOpen: Bool) -> String {
        isOpen ? "\(key) must be at least \(low), not `\(text)`" : "\(key) must be between \(low) and \(high), not `\(text)`"
    }
}
