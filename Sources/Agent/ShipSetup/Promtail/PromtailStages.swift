import LogModel
import LogShipping
import YAMLInput
import Yams

/// Converts `pipeline_stages`. Most stages are the same in logship.
enum PromtailStages {
    /// Leaving one of these out changes no line or label. Any other may mask or drop, or feed a stage that does.
    private static let harmless = ["timestamp", "metrics"]

    static func convert(_ stages: [Node], _ path: String, _ report: inout ConversionReport) -> [Node] {
        stages.enumerated().flatMap { index, stage -> [Node] in
            let place = "\(path)[\(index)]"
            guard let mapping = stage.mapping, mapping.count == 1, let (key, value) = mapping.first, let theirs = key.scalar?.string else {
                report.unresolved.append("\(place): a stage must have exactly one key; check the indentation")
                return []
            }
            let name = theirs == "non_indexed_labels" ? "structured_metadata" : theirs
            guard let type = StageTypes.all.first(where: { $0.name == name }) else {
                report.unresolved.append("\(place): the stage `\(name)` is not supported")
                return []
            }
            let node = YAMLTree.stage(name, settings(value, of: type, "\(place).\(name)", &report))
            var list = YAMLTree()
            list.set("stages", [node])
            if let problem = PromtailSection.problem(
                list.node, "", read: { (section) throws(ConfigError) in try StageSettings.checkStages(section, "stages") })
            {
                let text = problem.replacing("stages[0]", with: place, maxReplacements: 1)
                if harmless.contains(name) { report.notes.append(text) } else { report.unresolved.append(text) }
                return []
            }
            if name == "replace", let pattern = node[name]?["expression"]?.scalar?.string, (try? Regex2(pattern))?.groupCount == 0 {
                report.notes.append("\(place).replace: without a group Promtail replaces nothing; logship replaces the whole match")
            }
            return [node] + following(name, value.mapping ?? Node.Mapping([]))
        }
    }

    /// Further stages for what Promtail's stage also does.
    private static func following(_ name: String, _ pairs: Node.Mapping) -> [Node] {
        func drop(_ labels: [Node]) -> Node { YAMLTree.stage("labeldrop", YAMLTree.list(labels)) }
        if name == "structured_metadata" && !pairs.isEmpty {
            return [drop(pairs.map { $0.value.isNull || $0.value.scalar?.string == "" ? $0.key : $0.value })]
        }
        guard ["labels", "static_labels"].contains(name), pairs["__tenant_id__"] != nil else { return [] }
        return [YAMLTree.stage("tenant", YAMLTree([("label", "__tenant_id__")]).node), drop([YAMLTree.text("__tenant_id__")])]
    }

    private static func settings(_ value: Node, of type: StageType, _ path: String, _ report: inout ConversionReport) -> Node {
        if value.isNull && type.name != "docker" {
            return ["labeldrop", "labelallow"].contains(type.name) ? YAMLTree.list([]) : YAMLTree().node
        }
        // These hold the user's own names.
        let hasOwnNames = type.rows.isEmpty && type.name != "decolorize" || type.name == "metrics"
        if hasOwnNames || value.mapping == nil && !value.isNull { return value }
        var (section, tree) = (PromtailSection(value, path, ignoresCase: true), YAMLTree())
        for key in type.rows.map(\.name) {
            switch (type.name, key) {
            case ("match", "stages"):
                tree.set(key, convert(section.list(key), section.join(key), &report))
                tree.set(key, section.node(key))
            case ("docker", _): tree.set(key, "\(key == "keep_line_feed")")
            case ("template", "template"): tree.set(key, section.text(key).map { PromtailRelabel.escapingGroups($0, of: $0) })
            case ("pack", "ingest_timestamp"): tree.set(key, section.text(key) ?? "true")
            case ("replace", "replace"):
                // `$1` is plain text to Promtail, and to logship in a template. As a group it would reveal what is masked.
                let text = section.node(key)?.scalar?.string
                let hasGroup = text?.split(separator: "$", omittingEmptySubsequences: false).dropFirst().contains {
                    $0.drop { $0 == "{" }.first?.isNumber == true
                }
                tree.set(key, text.map { hasGroup == true && !$0.contains("{{") ? $0 + "{{\"\"}}" : $0 })
            default: tree.set(key, section.node(key))
            }
        }
        report.note(rest: section, "no effect")
        return tree.node
    }
}
