import LogModel
import YAMLInput
import Yams

/// Makes a configuration of logship out of one of Promtail.
public struct PromtailConverter {
    /// The new configuration, with what it lacks as comments before it.
    public private(set) var yaml = ""
    /// What could not be carried over, each with the reason.
    public private(set) var missing: [String] = []
    private var positions: String?

    /// - Throws: ``ConfigError`` when the file is no configuration of Promtail.
    public init(_ bytes: [UInt8]) throws(ConfigError) { try self.init(try ConfigError.text(of: bytes)) }

    /// - Throws: ``ConfigError`` when the text is no configuration of Promtail.
    public init(_ text: String) throws(ConfigError) {
        let root: Node?
        do { root = try YAMLInput.root(text) } catch { throw ConfigError("this is no YAML: \(error)") }
        guard let root, root.mapping?["scrape_configs"] != nil || root.mapping?["clients"] != nil else {
            throw ConfigError("this is no configuration of Promtail: it has neither `scrape_configs` nor `clients`")
        }
        var file = PromtailSection(root, "")
        var tree = YAMLTree()
        if var places = file.section("positions") {
            positions = places.text("filename")
            left(&places, "logship has files of its own in `state_dir`")
        }
        tree.set("state_dir", "/var/lib/logship")
        server(&file, &tree)
        var limits = file.section("limits_config")
        tree.set("line_bytes_max", limits?.text("max_line_size"))
        if limits?.text("max_line_size_truncate") == "false" {
            missing.append("limits_config.max_line_size_truncate: longer lines are cut, never dropped")
        }
        if limits != nil { left(&limits!, "there is the stage `limit` for each source") }
        clients(&file, &tree)
        var sources: [Node] = []
        for (index, node) in file.list("scrape_configs").enumerated() {
            var job = PromtailSection(node, "scrape_configs[\(index)]")
            sources += PromtailSources(job: &job, positions: positions, missing: &missing).nodes
        }
        tree.set("sources", sources)
        for key in ["target_config", "tracing", "options", "global"] { _ = file.section(key) }
        left(&file, "there is nothing like it")
        let notes = missing.isEmpty ? "" : "# Not carried over:\n" + missing.map { "# - \($0)\n" }.joined() + "\n"
        yaml = notes + (try tree.yaml())
    }

    /// Lists what nobody has taken.
    private mutating func left(_ section: inout PromtailSection, _ reason: String) {
        for key in section.names { missing.append("\(section.join(key)): \(reason)") }
    }

    private mutating func server(_ file: inout PromtailSection, _ tree: inout YAMLTree) {
        guard var server = file.section("server"), server.text("disable") != "true" else { return }
        let (host, port) = (server.text("http_listen_address") ?? "0.0.0.0", server.text("http_listen_port") ?? "80")
        var listen = YAMLTree()
        // 0 stands for any port.
        listen.set("listen", "\(host):\(port)")
        tree.set("server", listen)
    }

    private mutating func clients(_ file: inout PromtailSection, _ tree: inout YAMLTree) {
        var targets: [Node] = []
        var labels: Node?
        var batch = YAMLTree()
        let nodes = file.list("clients") + [file.node("client")].compactMap { $0 }
        for (index, node) in nodes.enumerated() {
            var client = PromtailSection(node, "clients[\(index)]")
            var target = YAMLTree()
            target.set("name", client.text("name"))
            target.set("url", client.text("url"))
            target.set("tenant", client.text("tenant_id"))
            target.set("basic_auth", client.node("basic_auth"))
            target.set("bearer_token", client.text("bearer_token"))
            target.set("bearer_token_file", client.text("bearer_token_file"))
            target.set("headers", client.node("headers"))
            if var tls = client.section("tls_config") {
                var ours = YAMLTree()
                for key in ["ca_file", "cert_file", "key_file", "insecure_skip_verify"] { ours.set(key, tls.text(key)) }
                target.set("tls", ours)
                left(&tls, "the name in the certificate must be that of the address")
            }
            target.set("timeout", client.text("timeout"))
            if var backoff = client.section("backoff_config") {
                var ours = YAMLTree()
                ours.set("min", backoff.text("min_period"))
                ours.set("max", backoff.text("max_period"))
                target.set("backoff", ours)
                if backoff.text("max_retries") != nil {
                    missing.append("\(backoff.join("max_retries")): a batch is tried until it is stored or rejected")
                }
            }
            if index == 0 {
                batch.set("bytes", client.text("batchsize"))
                batch.set("age", client.text("batchwait"))
            } else {
                _ = (client.text("batchsize"), client.text("batchwait"))
            }
            if let external = client.node("external_labels") {
                if nodes.count == 1 {
                    labels = external
                } else {
                    missing.append("\(client.join("external_labels")): labels are those of a source, for all targets")
                }
            }
            _ = client.text("drop_rate_limited_batches")
            left(&client, "there is nothing like it")
            targets.append(target.node)
        }
        tree.set("batch", batch)
        tree.set("labels", labels)
        tree.set("targets", targets)
    }
}

/// A mapping of Promtail's file: what is not taken is listed in the end. Variables stay as they are, in our spelling.
struct PromtailSection {
    let path: String
    private var left: [(key: String, value: Node)]

    init(_ node: Node, _ path: String) {
        self.path = path
        left = node.mapping?.compactMap { key, value in key.scalar.map { ($0.string, Self.spelled(value)) } } ?? []
    }

    var names: [String] { left.map(\.key) }

    func join(_ key: String) -> String { path.isEmpty ? key : "\(path).\(key)" }

    mutating func node(_ key: String) -> Node? {
        guard let index = left.firstIndex(where: { $0.key == key }) else { return nil }
        let value = left.remove(at: index).value
        if let scalar = value.scalar, scalar.style == .plain, ["", "null", "~"].contains(scalar.string) { return nil }
        return value
    }

    mutating func text(_ key: String) -> String? { node(key)?.scalar?.string }

    mutating func section(_ key: String) -> PromtailSection? { node(key).map { PromtailSection($0, join(key)) } }

    mutating func list(_ key: String) -> [Node] { node(key)?.sequence.map { Array($0) } ?? [] }

    /// `${NAME:default}` → `${NAME:-default}`
    private static func spelled(_ node: Node) -> Node {
        switch node {
        case .scalar(var scalar):
            var out = ""
            var rest = scalar.string[...]
            while let open = rest.firstRange(of: "${"), let close = rest[open.upperBound...].firstIndex(of: "}") {
                let inside = rest[open.upperBound..<close]
                out += rest[..<open.upperBound]
                if let colon = inside.firstIndex(of: ":"), !inside[colon...].hasPrefix(":-") {
                    out += inside[..<colon] + ":-" + inside[inside.index(after: colon)...]
                } else {
                    out += inside
                }
                out += "}"
                rest = rest[rest.index(after: close)...]
            }
            if out.isEmpty { return node }
            scalar.string = out + rest
            return .scalar(scalar)
        case .mapping(let mapping): return .mapping(Node.Mapping(mapping.map { ($0.key, spelled($0.value)) }, mapping.tag, mapping.style))
        case .sequence(let list): return .sequence(Node.Sequence(list.map(spelled), list.tag, list.style))
        default: return node
        }
    }
}
