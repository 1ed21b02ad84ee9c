import IngestRules
import LineRules
import LogModel
import LokiAPI
import ServerSupport
import Yams

/// Reads `ingest_rules` of the overrides file.
///
///     - {name: health, action: drop, selector: '{app="shop"} |= "/healthz"'}
///     - {name: debug, action: sample, selector: '{app="shop"} | detected_level="debug"', rate: 0.1, by: trace_id}
///     - {name: cards, action: redact, presets: [card_number]}
public enum IngestRuleReader {
    static let key = "ingest_rules"
    /// The keys of a rule.
    public static let settingKeys = ["name", "action", "selector", "after", "rate", "by"] + RedactOptions.settings.map(\.key)

    private static let rulesMax = 100
    private static let nameBytesMax = 64
    /// One of them remains in a redaction rule that has a typing error.
    private static let redactionWords = ["redact", "preset", "expression"]

    /// - Returns: these rules, followed by `others`.
    static func rules(_ nodes: [ConfigNode], before others: [IngestRule]) throws(ConfigError) -> [IngestRule] {
        var rules: [IngestRule] = []
        for (index, node) in nodes.enumerated() {
            do throws(ConfigError) { try checkCount(index + 1 + others.count) } catch { throw node.error(error.problem) }
            let rule: IngestRule
            do throws(ConfigError) {
                rule = try Self.rule(node.yaml, path: "\(Self.key)[\(index)]") { try? WatchedFiles.read($0) }
            } catch { throw node.error(error.problem) }
            if (rules + others).contains(where: { $0.name == rule.name }) { throw node.error("duplicate ingest rule name `\(rule.name)`") }
            rules.append(rule)
        }
        return rules + others
    }

    public static func checkCount(_ count: Int) throws(ConfigError) {
        if count > rulesMax { throw ConfigError(key, "too many ingest rules: the maximum is \(rulesMax)") }
    }

    static func checkMetadata(of rules: [IngestRule], in config: Config, at place: String) throws(ConfigError) {
        if !config.limits.push.allowStructuredMetadata, let rule = rules.first(where: { $0.action.kind == .sample }) {
            throw ConfigError(place, "the ingest rule `\(rule.name)` stores its rate as metadata, so it needs allow_structured_metadata")
        }
    }

    /// Reads a rule that a client has sent. No file is read for it, so its hashes have a random key.
    public static func preview(_ settings: [(key: String, values: [String])]) throws(ConfigError) -> IngestRule {
        let pairs = settings.map { setting in
            let values = setting.values.map { Node($0, Tag(.str), .singleQuoted) }
            return (Node(setting.key), values.count == 1 ? values[0] : Node(values))
        }
        let key = (0..<32).map { _ in UInt8.random(in: UInt8(ascii: "!")...UInt8(ascii: "~")) }
        return try rule(Node(pairs), path: "rule") { _ in key }
    }

    /// Whether an unknown key, which would be ignored, is probably meant to hold rules.
    static func looksLikeRules(key: Node, value: Node) -> Bool {
        let text = (key.string ?? "").lowercased()
        let hasActions = value.sequence?.contains { $0["action"] != nil && $0["name"] != nil } == true
        return text.contains("ingest") && text.contains("rule") || mentionsRedaction(key) || hasActions
            || value.sequence?.contains { mentionsRedaction($0["action"] ?? Node("")) } == true
    }

    static func mentionsRedaction(_ node: Node) -> Bool {
        if let mapping = node.mapping { return mapping.contains { mentionsRedaction($0.key) || mentionsRedaction($0.value) } }
        return node.sequence?.contains(where: mentionsRedaction) ?? mentionsRedaction(text: node.scalar?.string ?? "")
    }

    static func mentionsRedaction(text: String) -> Bool {
        let text = text.lowercased()
        return redactionWords.contains { text.contains($0) }
    }

    private static func rule(_ node: Node, path: String, file: @escaping (String) -> [UInt8]?) throws(ConfigError) -> IngestRule {
        var surroundings = ConfigSurroundings(variable: { _ in nil }, file: file)
        surroundings.expandsVariables = false
        let section = try Section(node, path: path, surroundings)
        let name = try section.required("name")
        let isValidName = name.utf8.allSatisfy { Bytes.isNameByte($0) || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ".") }
        guard isValidName, (1...nameBytesMax).contains(name.utf8.count) else {
            throw section.error("name", "must be 1 to \(nameBytesMax) letters, digits, `-`, `_` or `.`")
        }
        guard let kind = try section.value("action", ValueKind<IngestRule.Kind>.choice) else {
            throw section.error("action", "is missing: expected drop, sample or redact")
        }
        var selector: RuleSelector?
        if let text = try section.string("selector") {
            // In doubt, a line is kept and redacted.
            do throws(ConfigError) { selector = try RuleSelector(parsing: text, takesFailedLines: kind == .redact) } catch {
                throw section.error("selector", "is invalid: \(error.problem)")
            }
        }
        let hasAge = section.names.contains("after")
        // An empty value must not make it a rule for new lines.
        let age = try section.string("after") ?? (hasAge ? "" : nil)
        let action = try action(kind, section)
        try section.finish()
        if selector == nil && kind != .redact { throw section.error("selector", "is missing: a \(kind.rawValue) rule needs one") }
        var rule = IngestRule(name: name, selector: selector, action: action)
        guard let age else { return rule }
        guard let nanoseconds = DurationText.parse(age), nanoseconds > 0 else {
            throw section.error("after", "must be a positive duration such as 12h or 30d")
        }
        if let mistake = selector?.metadataMistake { throw section.error("selector", mistake) }
        rule.age = nanoseconds
        rule.fingerprint = try fingerprint(try Section(node, path: path, surroundings))
        return rule
    }

    private static func fingerprint(_ section: Section) throws(ConfigError) -> String {
        var bytes: [UInt8] = []
        for key in section.names where key != "name" {
            for value in try section.strings(key) ?? [] {
                let content = key == "hash_key_file" ? section.surroundings.file(value) : nil
                bytes.append(string: key)
                bytes.append(counted: content ?? Array(value.utf8))
            }
        }
        return CryptoHash.sha256.hexDigest(bytes)
    }

    private static func action(_ kind: IngestRule.Kind, _ section: Section) throws(ConfigError) -> IngestRule.Action {
        switch kind {
        case .drop: return .drop
        case .sample:
            guard let rate = Double(try section.required("rate")), rate > 0, rate <= 1 else {
                throw section.error("rate", "must be the fraction of lines to keep, above 0 and at most 1")
            }
            let fields = try section.strings("by") ?? []
            if fields.contains("") { throw section.error("by", "must name a field") }
            return .sample(Sampler(rate: rate, fields: fields))
        case .redact:
            var options = RedactOptions()
            try RedactOptions.settings.read(section, into: &options)
            try section.finish()
            return .redact(try options.redactor(section))
        }
    }
}
