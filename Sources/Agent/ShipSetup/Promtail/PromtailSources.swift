import LogParsing
import LogShipping
import Yams

/// Converts `scrape_configs` to sources.
struct PromtailSources {
    /// A source, without what all sources of its job share.
    private struct Source {
        var tree: YAMLTree
        /// Applied after the job's.
        var rules: [Node] = []
        /// Applied before them.
        var firstRules: [Node] = []
        var firstStages: [Node] = []
    }

    private(set) var nodes: [Node] = []
    /// Appended to the stages of every source.
    var lastStages: [Node] = []
    /// Whether a rule or stage may remove a label that it does not name.
    private(set) var mayRemoveLabels = false
    /// The other agent's positions file.
    var positions: String
    private var names: Set<String> = []

    /// Leaving these out only ships less.
    private static let unsupported = [
        "loki_push_api", "windows_events", "gcplog", "azure_event_hubs", "kafka", "gelf", "cloudflare", "heroku_drain",
    ]

    private let hasOneJob: Bool

    init(positions: String, hasOneJob: Bool) { (self.positions, self.hasOneJob) = (positions, hasOneJob) }

    /// - Parameter extra: further settings of the job's sources.
    mutating func add(_ job: PromtailSection, extra: YAMLTree = YAMLTree(), _ report: inout ConversionReport) {
        var (job, own) = (job, ConversionReport())
        let name = ShipName.sanitized(job.text("job_name") ?? "job")
        var stages = PromtailStages.convert(job.list("pipeline_stages"), job.join("pipeline_stages"), &own)
        // Before Promtail 1.6.
        if let parser = job.text("entry_parser"), parser != "raw", stages.isEmpty {
            stages = PromtailStages.convert([YAMLTree.stage(parser, YAMLTree().node)], job.join("entry_parser"), &own)
        }
        let rules = PromtailRelabel.rules(job.list("relabel_configs"), job.join("relabel_configs"), &own)
        let sources = sources(of: &job, rules, &own)
        for key in job.names where Self.unsupported.contains(key) || key.hasSuffix("_sd_configs") && job.node(key) != nil {
            _ = job.node(key)
            report.notes.append("\(job.join(key)): unsupported; these logs are not shipped")
        }
        own.block(rest: job)
        report.notes += own.notes
        // The rules and stages of a job that ships nothing need no decision.
        if sources.isEmpty && job.names.isEmpty { report.notes += own.unresolved } else { report.unresolved += own.unresolved }
        for source in sources {
            let unique = (0...).lazy.map { $0 == 0 ? name : "\(name)-\($0)" }.first { [names] in !names.contains($0) } ?? name
            names.insert(unique)
            var tree = YAMLTree([("name", unique)])
            tree.append(source.tree)
            tree.append(extra)
            tree.set("relabel_configs", source.firstRules + rules + source.rules)
            tree.set("stages", source.firstStages + stages + lastStages)
            nodes.append(tree.node)
        }
        if !rules.isEmpty || stages.contains(where: Self.removesLabels) { mayRemoveLabels = true }
    }

    private static func removesLabels(_ stage: Node) -> Bool {
        ["labeldrop", "labelallow", "pack"].contains { stage[$0] != nil }
            || stage["match"]?["stages"]?.sequence?.contains(where: removesLabels) == true
    }

    private func sources(of job: inout PromtailSection, _ rules: [Node], _ report: inout ConversionReport) -> [Source] {
        var files = YAMLTree([("positions_from", positions), ("hidden_files", "true")])
        if let name = job.text("encoding"), TextEncoding(name) != .utf8, name.lowercased() != "utf-16" {
            files.set("encoding", name.lowercased())
        }
        if var decompression = job.section("decompression") {
            // Compression is always detected.
            _ = (decompression.node("enabled"), decompression.node("initial_delay"))
            if decompression.text("format") == "z" { report.notes.append("\(decompression.join("format")): zlib files are not read") }
            report.block(rest: decompression)
        }
        var sources = job.sections("static_configs").compactMap { staticFiles($0, rules, files, &report) }
        for var config in job.sections("file_sd_configs") {
            var tree = YAMLTree([("type", "file"), ("kubernetes_labels", "false")])
            tree.set("target_files", config.node("files"))
            tree.append(files)
            _ = config.text("refresh_interval")
            report.block(rest: config)
            sources.append(Source(tree: tree, rules: [Self.hostRule]))
        }
        for config in job.sections("kubernetes_sd_configs") {
            let tree = Self.kubernetes(config, files, &report)
            if Self.sets("__path__", rules) {
                // A pod for which no rule sets a path is not shipped.
                sources.append(Source(tree: tree, firstRules: [YAMLTree([("target_label", "__path__"), ("replacement", "")]).node]))
            } else if hasOneJob {
                report.notes.append(
                    "\(config.path): no rule sets `__path__`, so Promtail ships nothing at all; logship uses the kubelet's path")
                sources.append(Source(tree: tree))
            } else {
                report.notes.append("\(config.path): no rule sets `__path__`, so Promtail ships nothing either")
            }
        }
        sources += job.sections("docker_sd_configs").map { Source(tree: docker($0, &report)) }
        if let syslog = job.section("syslog") {
            let dropEmpty = YAMLTree.stage("drop", YAMLTree([("expression", "^$"), ("drop_counter_reason", "empty")]).node)
            sources.append(Source(tree: Self.syslog(syslog, &report), firstStages: [dropEmpty]))
        }
        if let journal = job.section("journal") { sources.append(Source(tree: self.journal(journal, &report))) }
        return sources
    }

    /// Promtail skips a target whose `__host__` is another machine.
    private static var hostRule: Node { YAMLTree([("source_labels", "__host__"), ("regex", "|${HOSTNAME}"), ("action", "keep")]).node }

    private static func sets(_ label: String, _ rules: [Node]) -> Bool { rules.contains { $0["target_label"]?.scalar?.string == label } }

    private func staticFiles(_ config: PromtailSection, _ rules: [Node], _ files: YAMLTree, _ report: inout ConversionReport) -> Source? {
        var config = config
        let address = config.list("targets").first?.scalar?.string ?? "localhost"
        var labels = config.section("labels") ?? PromtailSection(YAMLTree().node, config.path)
        report.block(rest: config)
        guard let path = labels.text("__path__") ?? (Self.sets("__path__", rules) ? "/dev/null" : nil) else {
            report.notes.append("\(config.path): no `__path__`, so Promtail ships nothing either")
            return nil
        }
        var tree = YAMLTree([("type", "file")])
        tree.set("paths", [YAMLTree.text(path)])
        tree.set("exclude", labels.node("__path_exclude__"))
        tree.set("kubernetes_labels", "false")
        tree.append(files)
        let checksHost = labels.names.contains("__host__") || Self.sets("__host__", rules)
        let hasRules = checksHost || !rules.isEmpty
        var own = YAMLTree([("__address__", hasRules && !labels.names.contains("__address__") ? address : nil)])
        for key in labels.names where hasRules || !key.hasPrefix("__") { own.set(key, labels.node(key)) }
        tree.set("labels", own)
        return Source(tree: tree, rules: checksHost ? [Self.hostRule] : [])
    }

    private static func kubernetes(_ config: PromtailSection, _ files: YAMLTree, _ report: inout ConversionReport)
        -> YAMLTree
    {
        var config = config
        var tree = YAMLTree([
            ("type", "kubernetes"), ("pods_dir", KubernetesOptions().podsDirectory), ("format", "raw"), ("builtin_labels", "false"),
        ])
        tree.append(files)
        if config.text("role") != "pod" { report.unresolved.append("\(config.join("role")): only `pod` is supported") }
        config.move(["api_server": "api_server", "bearer_token_file": "bearer_token_file"], to: &tree)
        tree.set("tls", config.tls(&report))
        if var namespaces = config.section("namespaces") {
            tree.set("namespaces", namespaces.list("names"))
            if namespaces.flag("own_namespace") == true {
                report.unresolved.append("\(namespaces.join("own_namespace")): add its name to `namespaces`")
            }
            report.block(rest: namespaces)
        }
        var selectors = config.sections("selectors")
        for kind in ["label", "field"] {
            let texts = selectors.indices.compactMap { selectors[$0].text(kind) }
            if !texts.isEmpty { tree.set("\(kind)_selector", texts.joined(separator: ",")) }
        }
        for var selector in selectors {
            _ = selector.text("role")
            report.block(rest: selector)
        }
        report.block(rest: config)
        return tree
    }

    private func docker(_ config: PromtailSection, _ report: inout ConversionReport) -> YAMLTree {
        var (config, tree) = (config, YAMLTree([("type", "docker"), ("builtin_labels", "false"), ("positions_from", positions)]))
        config.move(["host": "host", "refresh_interval": "refresh_interval"], to: &tree)
        tree.set("filters", config.node("filters"))
        tree.set("tls", config.tls(&report))
        for key in ["port", "host_networking_host", "match_first_network", "follow_redirects", "enable_http2"] where config.node(key) != nil
        {
            report.notes.append("\(config.join(key)): no effect")
        }
        report.block(rest: config)
        return tree
    }

    private static func syslog(_ config: PromtailSection, _ report: inout ConversionReport) -> YAMLTree {
        var (config, tree) = (config, YAMLTree([("type", "syslog"), ("builtin_labels", "false")]))
        tree.set(config.text("listen_protocol")?.lowercased() == "udp" ? "udp" : "tcp", config.text("listen_address"))
        config.move(
            [
                "idle_timeout": "idle_timeout", "max_message_length": "message_bytes_max", "use_incoming_timestamp": "use_message_time",
                "use_rfc5424_message": "whole_message",
            ], to: &tree)
        tree.set("label_structured_data", config.text("label_structured_data") ?? "false")
        tree.set("labels", config.node("labels"))
        // Both formats are always accepted.
        _ = config.text("syslog_format")
        if var tls = config.section("tls_config"), !tls.names.isEmpty {
            var files = YAMLTree()
            tls.move(["cert_file": "cert_file", "key_file": "key_file", "ca_file": "client_ca_file"], to: &files)
            if files.node["cert_file"] == nil || files.node["key_file"] == nil {
                report.unresolved.append("\(tls.path): needs both `cert_file` and `key_file`; the listener has no TLS")
            } else {
                tree.set("tls", files)
            }
            _ = (tls.node("server_name"), tls.node("insecure_skip_verify"))
            report.block(rest: tls)
        }
        report.block(rest: config)
        return tree
    }

    private func journal(_ config: PromtailSection, _ report: inout ConversionReport) -> YAMLTree {
        var (config, tree) = (config, YAMLTree([("type", "journal"), ("builtin_labels", "false"), ("positions_from", positions)]))
        config.move(["path": "path", "max_age": "max_age", "json": "json"], to: &tree)
        tree.set("matches", (config.text("matches") ?? "").split(whereSeparator: \.isWhitespace).map { YAMLTree.text(String($0)) })
        tree.set("labels", config.node("labels"))
        report.block(rest: config)
        return tree
    }
}
