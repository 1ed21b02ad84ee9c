import LogModel
import Settings

/// The settings of a redaction, which are the same in an ingest rule and in logship's `redact` stage.
public struct RedactOptions: Sendable {
    private static let allPresets = "all"
    private static let replacementBytesMax = 64
    private static let keyBytesMin = 16

    private var presets: [String] = []
    private var expression: String?
    private var replacement: String?
    private var keyFile: String?
    private var isLineOnly = false

    public init() {}

    public static let settings: [Setting<RedactOptions>] = [
        Setting(
            "presets", as: "list of presets",
            "Kinds of text to redact: \(Preset.allCases.map { "`\($0.rawValue)`" }.joined(separator: ", ")), or `\(allPresets)`."
        ) { (section, options) throws(ConfigError) in
            let kind = ValueKind<String>.choice(of: Preset.allCases.map(\.rawValue) + [allPresets])
            options.presets = try section.value("presets", kind.list) ?? []
        },
        Setting("expression", .text, \.expression, "Regular expression whose groups are redacted, or its whole match if it has none."),
        Setting("replacement", .text, \.replacement, "Text in place of a match. The default is `\(Mask.defaultText)`."),
        Setting("hash_key_file", .text, \.keyFile, "File with a secret key. A match is then replaced by its keyed hash."),
        Setting("line_only", .flag, \.isLineOnly, "Leaves labels and metadata as they are."),
    ]

    /// - Parameter section: from which the settings were read.
    public func redactor(_ section: Section) throws(ConfigError) -> Redactor {
        if presets.isEmpty && expression == nil { throw section.error("", "needs presets or an expression") }
        let chosen = presets.contains(Self.allPresets) ? Preset.allCases : presets.compactMap(Preset.init(rawValue:))
        let mask = Mask(text: try maskText(section), key: try key(section))
        return Redactor(presets: chosen, expression: try regex(section), mask: mask, isLineOnly: isLineOnly)
    }

    private func regex(_ section: Section) throws(ConfigError) -> Regex2? {
        guard let expression else { return nil }
        if expression.isEmpty { throw section.error("expression", "is empty") }
        do throws(RegexError) { return try Regex2(expression) } catch { throw section.error("expression", "is invalid: \(error)") }
    }

    private func maskText(_ section: Section) throws(ConfigError) -> String {
        guard let replacement else { return Mask.defaultText }
        if keyFile != nil { throw section.error("replacement", "and hash_key_file are mutually exclusive") }
        let needsEscape = replacement.utf8.contains { $0 < UInt8(ascii: " ") || $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "\\") }
        guard (1...Self.replacementBytesMax).contains(replacement.utf8.count), !needsEscape else {
            throw section.error(
                "replacement", "must be 1 to \(Self.replacementBytesMax) bytes without quotes, backslashes and control characters")
        }
        return replacement
    }

    private func key(_ section: Section) throws(ConfigError) -> [UInt8]? {
        guard let keyFile else { return nil }
        guard let content = section.surroundings.file(keyFile) else { throw section.error("hash_key_file", "cannot be read: \(keyFile)") }
        let key = content.withUnsafeBytes { Array(Bytes.trimmedSpace($0)) }
        guard key.count >= Self.keyBytesMin else {
            throw section.error("hash_key_file", "must have a key of at least \(Self.keyBytesMin) bytes: \(keyFile)")
        }
        return key
    }
}
