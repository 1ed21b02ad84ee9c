import AlloySyntax
import LogShipping
import Yams

/// Converts a `loki.source.*` component to Promtail's scrape jobs, which have the same meaning.
struct AlloyJobs {
    struct Job {
        var settings = YAMLTree()
        var rules: [Node] = []
        /// logship's settings that Promtail lacks.
        var extra = YAMLTree()
    }

    let file: AlloyFile
    let source: AlloyBlock

    static let supported = ["file", "docker", "journal", "syslog", "kubernetes"].map { "loki.source." + $0 }

    private var name: String { source.identifier }

    var jobs: [Job] {
        switch source.name {
        case "loki.source.file": files()
        case "loki.source.docker": docker()
        case "loki.source.kubernetes": kubernetes()
        case "loki.source.journal": [journal()]
        default: syslog()
        }
    }

    private func targets() -> [AlloyTargets] { AlloyTargets.resolve(source["targets"], "\(name).targets", in: file) }

    private func entryRules() -> [Node] {
        guard let expression = source["relabel_rules"], expression != .null, expression != .array([]) else { return [] }
        if let (block, export) = file.component(expression), export == "rules" { return file.rules(of: block) }
        file.unresolved("\(name).relabel_rules", "cannot follow \(AlloyFile.describe(expression))")
        return []
    }

    private func noteUnsupported(_ targets: AlloyTargets) {
        let origin = if case .discovery(let block) = targets.origin { block.identifier } else { "a fixed list" }
        file.note("\(name).targets", "those of \(origin) are unsupported; these logs are not shipped")
    }

    private func files() -> [Job] {
        let converted: Set = ["targets", "forward_to", "encoding", "tail_from_end", "decompression", "file_match"]
        file.reportRest(
            of: source, name, converted: converted, ignored: ["file_watch", "legacy_positions_file", "on_positions_file_error"])
        let keys = Set(source.attributes.map(\.name) + source.blocks.map(\.name))
        let common = file.tree(source, name, except: keys.subtracting(["encoding", "decompression"]))
        return targets().compactMap { targets in
            var job = Job(settings: common, rules: targets.rules)
            switch targets.origin {
            case .fixed(let labels): job.settings.set("static_configs", [YAMLTree.stage("labels", labels)])
            case .discovery(let block) where block.name == "discovery.file":
                job.settings.set("file_sd_configs", [file.tree(block, block.identifier).node])
            case .discovery(let block) where block.name == "discovery.kubernetes":
                job.settings.set("kubernetes_sd_configs", [pods(block)])
            case .discovery:
                noteUnsupported(targets)
                return nil
            }
            if let flag = file.node("tail_from_end", of: source)?.scalar?.string, flag != "false" { job.extra.set("start_at", "end") }
            let match = targets.fileMatch ?? source.blocks.first { $0.name == "file_match" }
            let age = match.flatMap { file.node("ignore_older_than", of: $0) }
            if age?.scalar?.string != "0s" { job.extra.set("ignore_older", age) }
            return job
        }
    }

    /// logship always selects the pods of its own node, and a variable for the node's name may have another value in its pod.
    private func pods(_ discovery: AlloyBlock) -> Node {
        var tree = file.tree(discovery, discovery.identifier, except: ["selectors"])
        let selectors = discovery.blocks.filter { $0.name == "selectors" }.map { block in
            var selector = file.tree(block, "\(discovery.identifier).selectors", except: ["field"])
            let terms = (file.node("field", of: block)?.scalar?.string ?? "").split(separator: ",")
            selector.set("field", terms.filter { !$0.hasPrefix("spec.nodeName=") }.joined(separator: ","))
            return selector.node
        }
        tree.set("selectors", selectors)
        return tree.node
    }

    private func kubernetes() -> [Job] {
        file.reportRest(of: source, name, converted: ["targets", "forward_to"], ignored: ["client", "clustering"])
        file.note(name, "logship reads the files in /var/log/pods instead of the API, so it must run on every node")
        func rule(_ sources: [String], _ regex: String, _ target: String, _ replacement: String) -> Node {
            var tree = YAMLTree([("regex", regex), ("target_label", target), ("replacement", replacement)])
            tree.set("source_labels", sources.map(YAMLTree.text))
            return tree.node
        }
        let staticPodHash = "__meta_kubernetes_pod_annotation_kubernetes_io_config_hash"
        let defaults = [
            rule(["job"], "", "job", name),
            rule(["instance", Pod.namespace, Pod.name, Pod.container], ";(.*);(.*);(.*)", "instance", "$1/$2:$3"),
            rule([Pod.uid, Pod.container], "(.*);(.*)", "__path__", "/var/log/pods/*$1/$2/*.log"),
            // A static pod's directory has its hash instead of the UID.
            rule([staticPodHash, Pod.container], "(.+);(.*)", "__path__", "/var/log/pods/*$1/$2/*.log"),
        ]
        return targets().compactMap { targets in
            guard case .discovery(let block) = targets.origin, block.name == "discovery.kubernetes" else {
                noteUnsupported(targets)
                return nil
            }
            var job = Job(rules: targets.rules + defaults)
            job.settings.set("kubernetes_sd_configs", [pods(block)])
            // The API has neither the CRI prefix nor these labels.
            let labels = YAMLTree.list(["filename", "stream"].map(YAMLTree.text))
            job.settings.set("pipeline_stages", [YAMLTree.stage("cri", YAMLTree().node), YAMLTree.stage("labeldrop", labels)])
            return job
        }
    }

    private func docker() -> [Job] {
        let converted: Set = ["targets", "forward_to", "host", "labels", "relabel_rules"]
        file.reportRest(of: source, name, converted: converted, ignored: ["refresh_interval", "http_client_config"])
        let rules = entryRules()
        return targets().compactMap { targets in
            guard case .discovery(let block) = targets.origin, block.name == "discovery.docker" else {
                noteUnsupported(targets)
                return nil
            }
            if block["host"] != source["host"] {
                file.unresolved("\(name).host", "differs from that of \(block.identifier), which is used")
            }
            var job = Job(rules: targets.rules + (rules == targets.rules ? [] : rules))
            let discovery = file.tree(block, block.identifier, renamed: ["filter": "filters"], lists: ["filter"])
            job.settings.set("docker_sd_configs", [discovery.node])
            job.extra.set("labels", file.node("labels", of: source))
            return job
        }
    }

    private func journal() -> Job {
        var own = source
        if case .object(let labels) = source["labels"] ?? .object([]), !labels.contains(where: { $0.name == "job" }) {
            own.attributes.removeAll { $0.name == "labels" }
            own.attributes.append(.init(name: "labels", value: .object(labels + [.init(name: "job", value: .string(name))])))
        }
        let except: Set = ["forward_to", "relabel_rules", "legacy_position"]
        var job = Job(rules: entryRules())
        job.settings.set("journal", file.tree(own, name, renamed: ["format_as_json": "json"], except: except))
        return job
    }

    private func syslog() -> [Job] {
        file.reportRest(of: source, name, converted: ["forward_to", "relabel_rules", "listener"])
        let rules = entryRules()
        let ignored = ["rfc3164_default_to_current_year", "udp_host_cache_size", "udp_queue_size", "rfc3164_cisco_components"]
        return source.blocks.filter { $0.name == "listener" }.map { listener in
            var except = Set(ignored)
            for key in ignored where listener[key] != nil { file.note("\(name).listener.\(key)", "no effect") }
            // Zero selects the default.
            if listener["max_message_length"] == .literal("0") { except.insert("max_message_length") }
            if listener["idle_timeout"] == .string("0s") { except.insert("idle_timeout") }
            if listener["syslog_format"] == .string("raw") { file.unresolved("\(name).listener.syslog_format", "`raw` is unsupported") }
            let renamed = ["address": "listen_address", "protocol": "listen_protocol"]
            var job = Job(rules: rules)
            job.settings.set("syslog", file.tree(listener, "\(name).listener", renamed: renamed, except: except).node)
            return job
        }
    }
}
