import AlloySyntax
import LogModel
import LogShipping
import Yams

/// Converts a Grafana Alloy configuration. Every component and argument is carried over or reported.
struct AlloyConverter {
    private let file: AlloyFile
    private let routes: AlloyRoutes
    private var sources = PromtailSources(positions: "", hasOneJob: false)
    /// The `loki.write` components of each converted source.
    private var destinations: [(source: String, writes: [AlloyBlock])] = []

    /// The `--storage.path` of Alloy's Linux packages.
    private static let storagePath = "/var/lib/alloy/data"
    private static let componentPattern = try? Regex2(#"(?m)^[ \t\x{A0}]*\w+(?:\.\w+)+[ \t\x{A0}]*"[^"\n]*"[\s\x{A0}]*\{"#)

    /// Whether the text declares a component, such as `loki.write "main" {`.
    static func recognizes(_ text: String) -> Bool { componentPattern?.matches(text) == true }

    static func convert(_ root: AlloyBlock) throws(ConfigError) -> Conversion {
        var converter = AlloyConverter(try AlloyFile(root))
        return try converter.convert()
    }

    private init(_ file: AlloyFile) {
        self.file = file
        routes = AlloyRoutes(file)
    }

    private mutating func convert() throws(ConfigError) -> Conversion {
        for source in file.components where AlloyJobs.supported.contains(source.name) { add(source) }
        if sources.nodes.isEmpty { file.unresolved("loki.source", "no component could be converted, so nothing would be shipped") }
        var tree = YAMLTree([("state_dir", "/var/lib/logship")])
        addTargets(to: &tree)
        tree.set("sources", sources.nodes)
        if file.hasExceededReferences {
            throw ConfigError("the components have more than \(AlloyFile.referencesMax) references in all their chains")
        }
        for block in file.components where !file.used.contains(block.identifier) && !AlloyJobs.supported.contains(block.name) {
            file.note(block.identifier, Self.reason(forOmitting: block))
        }
        return try Conversion(tree, file.report)
    }

    private static func reason(forOmitting block: AlloyBlock) -> String {
        let outputs = block.blocks.filter { $0.name == "output" }
        let receivesLogs = block.name.hasPrefix("otelcol.receiver.") && outputs.contains { !AlloyFile.elements($0["logs"]).isEmpty }
        if receivesLogs && block.name == "otelcol.receiver.otlp" {
            return "unsupported; these logs are not shipped. Send them straight to the server, which accepts OTLP at /otlp/v1/logs"
        }
        let isSource = receivesLogs || block.name.hasPrefix("loki.source.")
        return isSource ? "unsupported; these logs are not shipped" : "not converted, because no source uses it"
    }

    private mutating func add(_ source: AlloyBlock) {
        let all = routes.routes(from: source)
        guard let first = all.first else { return file.note(source.identifier, "reaches no loki.write; these logs are not shipped") }
        for route in all where route.steps != first.steps {
            let steps = (route.steps + [route.write]).map(\.identifier).joined(separator: ", ")
            file.unresolved(source.identifier, "a source has one pipeline, so the branch through \(steps) is left out")
        }
        destinations.append((source.identifier, all.filter { $0.steps == first.steps }.map(\.write)))
        sources.positions = "\(Self.storagePath)/\(source.identifier)/positions.yml"
        let jobs = AlloyJobs(file: file, source: source).jobs
        let labels = jobs.compactMap { ($0.settings.node["journal"] ?? $0.settings.node["syslog"])?["labels"] }
        sources.lastStages = routes.stages(of: first, sourceLabels: labels)
        for job in jobs {
            var tree = YAMLTree([("job_name", source.identifier)])
            tree.append(job.settings)
            tree.set("relabel_configs", job.rules)
            sources.add(PromtailSection(tree.node, source.identifier), extra: job.extra, &file.report)
        }
    }

    private func addTargets(to tree: inout YAMLTree) {
        let reached = Set(destinations.flatMap(\.writes).map(\.identifier))
        let writes = file.components.filter { reached.contains($0.identifier) }
        for (source, own) in destinations {
            for write in writes where !own.contains(write) {
                file.unresolved(source, "every target gets every line, so its lines would also go to \(write.identifier)")
            }
        }
        var batch = YAMLTree()
        var targets: [Node] = []
        for write in writes {
            let ignored: Set = ["wal", "max_streams"]
            file.reportRest(of: write, write.identifier, converted: ["endpoint", "external_labels"], ignored: ignored)
            let endpoints = write.blocks.filter { $0.name == "endpoint" }
            if endpoints.isEmpty { file.unresolved(write.identifier, "has no endpoint") }
            for (index, endpoint) in endpoints.enumerated() {
                let name = (write.label ?? "main") + (index == 0 ? "" : "-\(index)")
                var client = client(endpoint, "\(write.identifier).endpoint", name: name)
                var target = PromtailConverter.target(&client, defaultURL: nil, &file.report)
                target.set("external_labels", file.node("external_labels", of: write))
                if targets.isEmpty { client.move(["batch_size": "bytes", "batch_wait": "age"], to: &batch) }
                let unused = ["batch_size", "batch_wait", "max_backoff_retries", "retry_on_http_429", "queue_config", "follow_redirects"]
                for key in unused + ["enable_http2", "proxy_from_environment"] where client.node(key) != nil {
                    file.note(client.join(key), "no effect")
                }
                file.report.block(rest: client)
                targets.append(target.node)
            }
        }
        tree.set("batch", batch)
        tree.set("targets", targets)
    }

    /// An endpoint as a Promtail client.
    private func client(_ endpoint: AlloyBlock, _ path: String, name: String) -> PromtailSection {
        var tree = YAMLTree([("name", name)])
        let except: Set = ["name", "min_backoff_period", "max_backoff_period"]
        tree.append(file.tree(endpoint, path, renamed: ["remote_timeout": "timeout"], except: except))
        var backoff = YAMLTree()
        backoff.set("min_period", file.node("min_backoff_period", of: endpoint))
        backoff.set("max_period", file.node("max_backoff_period", of: endpoint))
        tree.set("backoff_config", backoff)
        return PromtailSection(tree.node, path)
    }
}
