import AWS
import LogModel
import LogParsing
import LogShipping
import YAMLInput
import Yams

/// A configuration from the environment variables of lambda-promtail. An empty variable is unset.
public struct LambdaEnvironment {
    /// The text of the configuration. It contains credentials.
    public private(set) var yaml = ""
    /// What has no effect here.
    public private(set) var notes: [String] = []
    private let lookup: (String) -> String?
    private let secret: @Sendable (String) throws -> String

    /// - Parameter secret: returns the value of a Secrets Manager or SSM ARN.
    /// - Throws: if a variable is invalid or cannot be carried out.
    public init(
        _ lookup: @escaping (String) -> String?,
        secret: @escaping @Sendable (String) throws -> String = { try SecretReader.value(of: $0) }
    ) throws {
        self.lookup = lookup
        self.secret = secret
        try validate()
        var tree = YAMLTree()
        tree.set("targets", [try target().node])
        tree.set("batch", YAMLTree([("bytes", variable("BATCH_SIZE"))]))
        tree.set("labels", try extraLabels())
        tree.set("sources", [try source().node])
        for name in ["PIPELINE_TIMEOUT", "PRINT_LOG_LINE", "LOG_LEVEL"] where variable(name) != nil {
            notes.append("\(name) has no effect")
        }
        yaml = try tree.yaml()
    }

    /// Reads ``yaml``. The target reads its secrets again after a 401 or 403, because they may have been rotated.
    public func config(_ reader: ConfigReader) throws(ConfigError) -> ShipConfig {
        var config = try reader.read(yaml)
        let hasToken = variable("BEARER_TOKEN") != nil
        guard hasToken || variable("USERNAME") != nil else { return config }
        let user = hasToken ? nil : lookup("USERNAME")
        let value = lookup(hasToken ? "BEARER_TOKEN" : "PASSWORD") ?? ""
        if [user ?? "", value].contains(where: CredentialSecret.isARN) {
            config.targets[0].credentialSecret = CredentialSecret(user: user, secret: value, read: secret)
        }
        return config
    }

    /// Escaped, because the value is not a template for further variables.
    private func variable(_ name: String) -> String? { lookup(name).flatMap { $0.isEmpty ? nil : $0.replacing("${", with: "$${") } }

    /// Returns a note for each variable that a configuration file makes ineffective.
    ///
    /// - Throws: if one of them could drop or mask data.
    public static func unused(_ lookup: (String) -> String?, by file: [UInt8]) throws(ConfigError) -> [String] {
        let text = String(decoding: file, as: UTF8.self)
        func isUnused(_ name: String) -> Bool { lookup(name)?.isEmpty == false && !text.contains("${" + name) }
        if let name = ["RELABEL_CONFIGS", "LOKI_STAGE_CONFIGS", "DROP_LABELS"].first(where: isUnused) {
            throw ConfigError("\(name) has no effect with a configuration file: move it into the file's stages, and remove the variable")
        }
        let names = [
            "WRITE_ADDRESS", "TENANT_ID", "USERNAME", "PASSWORD", "BEARER_TOKEN", "EXTRA_LABELS", "KEEP_STREAM", "LOGSHIP_FORMAT",
        ]
        return names.filter(isUnused).map { "\($0) has no effect, because the function has a configuration file" }
    }

    private static let flags = ["SKIP_TLS_VERIFY", "KEEP_STREAM", "OMIT_EXTRA_LABELS_PREFIX", "LOGSHIP_AWS_LABELS"]

    private func flag(_ name: String) -> Bool { variable(name)?.lowercased() == "true" }

    private mutating func validate() throws(ConfigError) {
        for name in Self.flags where !["true", "false"].contains(variable(name)?.lowercased() ?? "false") {
            notes.append("\(name) is off, because its value is not `true`")
        }
        if flag("LOGSHIP_LEGACY_CLOUDWATCH_LABELS") { throw ConfigError("LOGSHIP_LEGACY_CLOUDWATCH_LABELS " + FormatOptions.labelsRemedy) }
        if let format = variable("LOGSHIP_FORMAT"), LineFormat(rawValue: format) == nil {
            throw ConfigError("invalid LOGSHIP_FORMAT `\(format)`: expected \(LineFormat.allCases.map(\.rawValue).joined(separator: ", "))")
        }
        if let size = variable("BATCH_SIZE"), SettingText.size(size) ?? 0 == 0 {
            throw ConfigError("invalid BATCH_SIZE `\(size)`: expected a positive number of bytes")
        }
        if variable("PASSWORD") != nil && variable("USERNAME") == nil && variable("BEARER_TOKEN") == nil {
            throw ConfigError("PASSWORD needs USERNAME")
        }
        if variable("USERNAME") != nil && variable("BEARER_TOKEN") != nil { notes.append("USERNAME has no effect with BEARER_TOKEN") }
    }

    /// In these rules an empty value is the default, and `keep` and `drop` by default match any text but the empty one.
    private static func withDefaults(_ rule: Node) -> Node {
        guard var pairs = rule.mapping?.filter({ $0.value.scalar?.string != "" }).map({ ($0.key, $0.value) }) else { return rule }
        if ["keep", "drop"].contains(rule["action"]?.scalar?.string.lowercased()),
            !pairs.contains(where: { $0.0.scalar?.string == "regex" })
        {
            pairs.append((YAMLTree.text("regex"), YAMLTree.text("(.+)")))
        }
        return .mapping(Node.Mapping(pairs))
    }

    private func list(_ name: String) -> [String] {
        variable(name)?.split(separator: ",", omittingEmptySubsequences: false).map(String.init) ?? []
    }

    private func target() throws -> YAMLTree {
        guard let url = variable("WRITE_ADDRESS") else { throw ConfigError("no target: set WRITE_ADDRESS, or package a logship.yaml") }
        func credential(_ name: String) throws -> String? {
            guard let text = variable(name), CredentialSecret.isARN(text) else { return variable(name) }
            do { return CredentialFile.secret(in: Array(try secret(text).utf8)).replacing("${", with: "$${") } catch {
                throw ConfigError("cannot read the secret in \(name): \(error)")
            }
        }
        var target = YAMLTree([("url", url), ("tenant", variable("TENANT_ID")), ("bearer_token", try credential("BEARER_TOKEN"))])
        if variable("BEARER_TOKEN") == nil, let user = try credential("USERNAME") {
            target.set("basic_auth", YAMLTree([("username", user), ("password", try credential("PASSWORD") ?? "")]))
        }
        if flag("SKIP_TLS_VERIFY") { target.set("tls", YAMLTree([("insecure_skip_verify", "true")])) }
        return target
    }

    private func extraLabels() throws(ConfigError) -> YAMLTree {
        let (words, prefix) = (list("EXTRA_LABELS"), flag("OMIT_EXTRA_LABELS_PREFIX") ? "" : "__extra_")
        guard words.count % 2 == 0 else {
            throw ConfigError("invalid EXTRA_LABELS `\(words.joined(separator: ","))`: expected name,value,name,value")
        }
        return YAMLTree(stride(from: 0, to: words.count, by: 2).map { (prefix + words[$0].drop { $0 == " " }, words[$0 + 1]) })
    }

    private func json(_ name: String) throws(ConfigError) -> [Node] {
        guard let text = variable(name) else { return [] }
        func node(_ value: JSONValue) -> Node {
            if let members = value.object { return .mapping(Node.Mapping(members.map { (YAMLTree.text($0.name), node($0.value)) })) }
            return value.array.map { YAMLTree.list($0.map(node)) } ?? value.string.map(YAMLTree.text)
                ?? .scalar(Node.Scalar(value.text, .implicit, .plain))
        }
        guard let list = (try? JSONValue(parsing: text))?.array else { throw ConfigError("invalid \(name): expected a JSON array") }
        return list.map(node)
    }

    private mutating func source() throws(ConfigError) -> YAMLTree {
        var (stages, report) = ([Node](), ConversionReport())
        var dropped = list("DROP_LABELS").map { String($0.drop { $0 == " " }) }
        if dropped.contains("__aws_cloudwatch_log_stream") { dropped.append("log_stream") }
        if dropped.contains("__aws_cloudwatch_log_group") { dropped.append("log_group") }
        if !dropped.isEmpty { stages.append(YAMLTree.stage("labeldrop", YAMLTree.list(dropped.map(YAMLTree.text)))) }
        stages += PromtailRelabel.rules(try json("RELABEL_CONFIGS").map(Self.withDefaults), "RELABEL_CONFIGS", &report).map {
            YAMLTree.stage("relabel", $0)
        }
        stages += PromtailStages.convert(try json("LOKI_STAGE_CONFIGS"), "LOKI_STAGE_CONFIGS", &report)
        guard report.unresolved.isEmpty else { throw ConfigError(report.unresolved.joined(separator: "; ")) }
        notes += report.notes
        let sendsLabels = flag("LOGSHIP_AWS_LABELS")
        var source = YAMLTree([("type", "lambda"), ("format", variable("LOGSHIP_FORMAT"))])
        if flag("KEEP_STREAM") { source.set("log_stream_label", "true") }
        if sendsLabels || !stages.isEmpty { source.set("aws_labels", "true") }
        if !sendsLabels && !stages.isEmpty {
            stages.append(YAMLTree.stage("relabel", YAMLTree([("action", "labeldrop"), ("regex", "__aws_.*")]).node))
        }
        var records = YAMLTree()
        records.set("fields", list("LOGSHIP_FIELDS").map(YAMLTree.text))
        source.set("records", records)
        source.set("stages", stages)
        return source
    }
}
