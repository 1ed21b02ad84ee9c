import AlloySyntax
import LogShipping
import Yams

/// Converts the `stage.*` blocks of `loki.process` to Promtail's `pipeline_stages`.
struct AlloyStages {
    let file: AlloyFile

    private static let prefix = "stage."
    private static let renamed = ["label_drop": "labeldrop", "label_keep": "labelallow"]
    /// Their one argument, `values`, is the whole stage in Promtail.
    private static let withValues: Set = ["labels", "static_labels", "structured_metadata", "labeldrop", "labelallow"]
    /// Arguments that cannot change which text is shipped. Promtail's conversion reports them.
    private static let harmless: Set = [
        "pipeline_name", "max_distinct_labels", "drop_counter_reason", "trim_newlines", "action_on_duplicate_timestamp",
    ]

    func stages(in block: AlloyBlock, _ path: String) -> [Node] {
        block.blocks.enumerated().compactMap { index, stage in
            let place = "\(path).stage[\(index)]"
            guard stage.name.hasPrefix(Self.prefix) else {
                file.unresolved("\(path).\(stage.name)", "unknown or unsupported block")
                return nil
            }
            let name = String(stage.name.dropFirst(Self.prefix.count))
            let ours = Self.renamed[name] ?? name
            return YAMLTree.stage(ours, settings(of: stage, named: ours, "\(place).\(name)"))
        }
    }

    private func settings(of stage: AlloyBlock, named name: String, _ path: String) -> Node {
        if Self.withValues.contains(name) {
            // Stages find a name in metadata, too.
            file.reportRest(of: stage, path, converted: ["values", "source_type"])
            return file.node(stage["values"] ?? .null, path) ?? YAMLTree().node
        }
        if name == "metrics" { return metrics(stage, path) }
        guard let type = StageTypes.all.first(where: { $0.name == name }) else { return YAMLTree().node }
        var own = stage
        if name == "match" { own.blocks = [] }
        own.attributes.removeAll { $0.name == "labels_from_groups" && $0.value == .literal("false") }
        if name == "drop", let index = own.attributes.firstIndex(where: { $0.name == "source" }),
            case .string(let names) = own.attributes[index].value, names.contains(",")
        {
            own.attributes[index].value = .array(names.split(separator: ",").map { .string(String($0)) })
        }
        let known = Self.harmless.union(type.rows.map(\.name))
        file.reportRest(of: own, path, converted: known)
        own.attributes.removeAll { !known.contains($0.name) }
        var tree = file.tree(own, path, except: Set(own.blocks.map(\.name)))
        if name == "match" { tree.set("stages", stages(in: stage, path)) }
        return tree.node
    }

    private func metrics(_ stage: AlloyBlock, _ path: String) -> Node {
        let types = ["metric.counter": "Counter", "metric.gauge": "Gauge", "metric.histogram": "Histogram"]
        let outer: Set = ["prefix", "source", "description", "max_idle_duration"]
        file.reportRest(of: stage, path, converted: Set(types.keys))
        var tree = YAMLTree()
        for metric in stage.blocks {
            guard let type = types[metric.name] else { continue }
            guard case .string(let name)? = metric["name"], tree.node[name] == nil else {
                file.note("\(path).\(metric.name)", "needs a unique string as its `name`")
                continue
            }
            var settings = YAMLTree([("type", type), ("prefix", metric["prefix"] == nil ? "loki_process_custom_" : nil)])
            settings.append(file.tree(metric, path, except: Set(metric.attributes.map(\.name)).subtracting(outer)))
            settings.set("config", file.tree(metric, path, except: outer.union(["name"])))
            tree.set(name, settings)
        }
        return tree.node
    }
}
