import Yams

/// `relabel_configs` as stages `relabel`: rules over what a path, a syslog message or the journal says. What only Kubernetes or Docker can
/// tell is listed.
struct PromtailRelabel {
    private(set) var stages: [Node] = []

    /// Promtail's names of what our sources give.
    private static let names = [
        "__path__": "filename", "filename": "filename", "__meta_kubernetes_namespace": "namespace", "__meta_kubernetes_pod_name": "pod",
        "__meta_kubernetes_pod_container_name": "container", "__syslog_message_hostname": "host", "__syslog_message_app_name": "app",
        "__syslog_message_severity": "severity", "__syslog_message_facility": "facility", "__syslog_message_proc_id": "proc",
        "__syslog_message_msg_id": "msgid", "__syslog_connection_ip_address": "sender",
    ]

    init(_ rules: [Node], _ path: String, _ missing: inout [String]) {
        var hidden = false
        var made: Set<String> = []
        for (index, rule) in rules.enumerated() {
            let place = "\(path)[\(index)]"
            var settings = PromtailSection(rule, place)
            let action = settings.text("action")?.lowercased()
            var target = settings.text("target_label")
            // These actions read the target label instead of setting it.
            if action == "keepequal" || action == "dropequal" { target = target.map { Self.names[$0] ?? $0 } }
            // Where the files are is told by `paths`; the host is for Promtail's own choice of targets.
            if target == "__path__" || target == "__host__" { continue }
            var tree = YAMLTree()
            let sources = settings.list("source_labels").compactMap { $0.scalar?.string }
            let unknown = sources.filter {
                $0.hasPrefix("__") && Self.names[$0] == nil && !$0.hasPrefix("__journal_") && !made.contains($0)
            }
            if !unknown.isEmpty {
                missing.append("\(place): \(unknown.joined(separator: ", ")) is known to a service that is not asked")
                continue
            }
            let ours = sources.map { Self.names[$0] ?? $0 }
            tree.set("source_labels", ours.map(YAMLTree.text))
            tree.set("target_label", target)
            let pattern = settings.text("regex")
            if action == "labelmap", pattern?.hasPrefix("__meta_") == true {
                missing.append("\(place): \(pattern ?? "") is known to a service that is not asked")
                continue
            }
            tree.set("regex", pattern)
            tree.set("action", action)
            for key in ["separator", "replacement", "modulus"] { tree.set(key, settings.text(key)) }
            // `namespace` → `namespace` is there already.
            if action == nil || action == "replace", ours == [target ?? ""], pattern == nil { continue }
            if let target, target.hasPrefix("__") {
                hidden = true
                made.insert(target)
            }
            var stage = YAMLTree()
            stage.set("relabel", tree.node)
            if let fault = PromtailStages.fault(stage.node, place) {
                missing.append("\(place): \(fault)")
            } else {
                stages.append(stage.node)
            }
        }
        if hidden {
            // Promtail leaves such labels out before it sends.
            var rule = YAMLTree()
            rule.set("regex", "__.*")
            rule.set("action", "labeldrop")
            var stage = YAMLTree()
            stage.set("relabel", rule.node)
            stages.append(stage.node)
        }
    }
}
