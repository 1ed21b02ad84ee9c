import LogModel
import LogShipping
import YAMLInput
import Yams

/// Converts a Promtail configuration. Every key is carried over or reported.
struct PromtailConverter {
    private var report = ConversionReport()

    /// Promtail's `-client.url`.
    private let clientURL: String?

    private init(clientURL: String?) { self.clientURL = clientURL }

    /// - Throws: if the text is not a Promtail configuration.
    static func convert(_ text: String, clientURL: String? = nil) throws(ConfigError) -> Conversion {
        var converter = PromtailConverter(clientURL: clientURL)
        let tree = try converter.tree(text)
        return try Conversion(tree, converter.report)
    }

    private mutating func tree(_ text: String) throws(ConfigError) -> YAMLTree {
        guard let root = try parse(text), ["scrape_configs", "clients", "client"].contains(where: { root.mapping?[$0] != nil }) else {
            throw ConfigError("not a Promtail configuration: it has neither `scrape_configs` nor `clients`, nor any of Alloy's components")
        }
        var (file, tree) = (PromtailSection(Self.withOurVariables(root), ""), YAMLTree([("state_dir", "/var/lib/logship")]))
        var positions = file.section("positions")
        let jobs = file.sections("scrape_configs")
        var sources = PromtailSources(positions: positions?.text("filename") ?? "/var/log/positions.yaml", hasOneJob: jobs.count == 1)
        if let positions { report.note(rest: positions, "no effect; positions are kept in `state_dir`") }
        server(&file, &tree)
        sources.lastStages = limits(&file, &tree)
        for job in jobs { sources.add(job, &report) }
        if sources.nodes.isEmpty { report.unresolved.append("scrape_configs: no job could be converted, so nothing would be shipped") }
        clients(&file, &tree, mayLoseLabels: sources.mayRemoveLabels)
        tree.set("sources", sources.nodes)
        for var section in ["target_config", "tracing", "options", "global"].compactMap({ file.section($0) }) {
            if section.flag("stdin") == true { report.unresolved.append("\(section.join("stdin")): add a source of type stdin") }
            report.note(rest: section, "no effect")
        }
        report.block(rest: file)
        return tree
    }

    /// A file with variables runs with `-config.expand-env`, which also turns each two backslashes into one.
    private mutating func parse(_ text: String) throws(ConfigError) -> Node? {
        let hasVariables = text.split(separator: "\n").contains { line in
            line.first { $0 != " " } != "#"
                && line.split(separator: "${", omittingEmptySubsequences: false).dropFirst().contains { $0.first?.isUppercase == true }
        }
        if hasVariables, text.contains("\\\\"), let halved = try? YAMLInput.settings(text.replacing("\\\\", with: "\\")) {
            report.notes.append("double backslashes became single ones, as with -config.expand-env, because the file uses variables")
            return halved
        }
        do { return try YAMLInput.settings(text) } catch { throw ConfigError(error.description) }
    }

    private mutating func server(_ file: inout PromtailSection, _ tree: inout YAMLTree) {
        guard var server = file.section("server"), server.flag("disable") != true else { return }
        let (host, port) = (server.text("http_listen_address") ?? "0.0.0.0", server.text("http_listen_port") ?? "80")
        tree.set("server", YAMLTree([("listen", "\(host):\(port)")]))
        tree.set("shutdown_timeout", server.text("graceful_shutdown_timeout"))
        report.note(rest: server, "no effect; logship serves only /metrics and /ready")
    }

    /// Returns the stages that every source ends with.
    private mutating func limits(_ file: inout PromtailSection, _ tree: inout YAMLTree) -> [Node] {
        guard var limits = file.section("limits_config") ?? file.section("limit_config") else { return [] }
        var stages: [Node] = []
        let truncates = limits.flag("max_line_size_truncate") ?? false
        if let size = limits.text("max_line_size"), SettingText.size(size) != 0 {
            tree.set("line_bytes_max", size)
            if !truncates {
                stages.append(YAMLTree.stage("drop", YAMLTree([("longer_than", size), ("drop_counter_reason", "line_too_long")]).node))
            }
        }
        let rate = YAMLTree([
            ("rate", limits.text("readline_rate") ?? "10000"), ("burst", limits.text("readline_burst") ?? "10000"),
            ("drop", limits.text("readline_rate_drop") ?? "true"),
        ])
        if limits.flag("readline_rate_enabled") == true {
            stages.append(YAMLTree.stage("limit", rate.node))
            report.notes.append("\(limits.join("readline_rate")): applies to each source, not to their sum")
        }
        if limits.text("max_streams") != nil {
            report.notes.append("\(limits.join("max_streams")): no effect; use the server's stream limit")
        }
        report.block(rest: limits)
        return stages
    }

    private mutating func clients(_ file: inout PromtailSection, _ tree: inout YAMLTree, mayLoseLabels: Bool) {
        var clients = file.sections("clients") + [file.section("client")].compactMap { $0 }
        if clients.isEmpty || clientURL != nil && clients.allSatisfy({ $0.names.contains("url") }) {
            clients.append(PromtailSection(YAMLTree().node, "client"))
        }
        let labels = clients.indices.map { clients[$0].node("external_labels") }
        // Labels of all sources are cheaper, but stages and rules can remove them.
        let areShared = !mayLoseLabels && labels.allSatisfy { $0 == labels[0] }
        var (targets, batch) = ([Node](), YAMLTree())
        for (index, var client) in clients.enumerated() {
            var target = Self.target(&client, defaultURL: clientURL, &report)
            if !areShared { target.set("external_labels", labels[index]) }
            if index == 0 { client.move(["batchsize": "bytes", "batchwait": "age"], to: &batch) }
            for key in ["batchsize", "batchwait"] where client.text(key) != nil {
                report.notes.append("\(client.join(key)): the first client's applies")
            }
            for key in ["drop_rate_limited_batches", "follow_redirects", "enable_http2", "stream_lag_labels"] where client.node(key) != nil
            {
                report.notes.append("\(client.join(key)): no effect")
            }
            report.block(rest: client)
            targets.append(target.node)
        }
        tree.set("batch", batch)
        if areShared { tree.set("labels", labels.first ?? nil) }
        tree.set("targets", targets)
    }

    static func target(_ client: inout PromtailSection, defaultURL: String?, _ report: inout ConversionReport) -> YAMLTree {
        let url = client.text("url") ?? defaultURL
        if url == nil {
            report.unresolved.append("\(client.join("url")): missing; convert again with --client-url, as in Promtail's -client.url")
        }
        var target = YAMLTree([("name", client.text("name").map(ShipName.sanitized)), ("url", url)])
        client.move(
            [
                "tenant_id": "tenant", "bearer_token": "bearer_token", "bearer_token_file": "bearer_token_file", "proxy_url": "proxy_url",
                "timeout": "timeout",
            ],
            to: &target)
        if var basic = client.section("basic_auth"), !basic.names.isEmpty {
            let file = basic.text("password_file")
            let password = basic.text("password") ?? (file == nil ? "" : nil)
            target.set(
                "basic_auth", YAMLTree([("username", basic.text("username") ?? ""), ("password", password), ("password_file", file)]))
            report.block(rest: basic)
        }
        if var authorization = client.section("authorization") {
            if let type = authorization.text("type"), type.lowercased() != "bearer" {
                report.unresolved.append("\(authorization.join("type")): only Bearer is converted; set the header in `headers`")
            }
            authorization.move(["credentials": "bearer_token", "credentials_file": "bearer_token_file"], to: &target)
            report.block(rest: authorization)
        }
        target.set("headers", client.node("headers"))
        target.set("tls", client.tls(&report))
        if var backoff = client.section("backoff_config") {
            target.set(
                "backoff",
                YAMLTree([
                    ("min", backoff.text("min_period") ?? backoff.text("minbackoff")),
                    ("max", backoff.text("max_period") ?? backoff.text("maxbackoff")),
                ]))
            report.note(rest: backoff, "no effect; a batch is retried until it is stored or rejected")
        }
        return target
    }

    /// `${NAME:default}` becomes `${NAME:-default}`.
    private static func withOurVariables(_ node: Node) -> Node {
        switch node {
        case .scalar(var scalar):
            let parts = scalar.string.split(separator: "${", omittingEmptySubsequences: false)
            scalar.string = parts.enumerated().map { index, part in
                let name = part.prefix { $0 == "_" || $0.isLetter || $0.isNumber }
                let rest = part[name.endIndex...]
                guard index > 0, rest.hasPrefix(":"), !rest.hasPrefix(":-"), rest.contains("}") else { return String(part) }
                return "\(name):-\(rest.dropFirst(rest.hasPrefix(":=") ? 2 : 1))"
            }.joined(separator: "${")
            return .scalar(Node.Scalar(scalar.string, scalar.tag, scalar.style, scalar.mark))
        case .mapping(let mapping):
            return .mapping(Node.Mapping(mapping.map { ($0.key, withOurVariables($0.value)) }, mapping.tag, mapping.style, mapping.mark))
        case .sequence(let list): return .sequence(Node.Sequence(list.map(withOurVariables), list.tag, list.style, list.mark))
        default: return node
        }
    }
}
