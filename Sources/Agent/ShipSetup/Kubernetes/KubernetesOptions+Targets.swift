import LogModel
import LogParsing
import LogShipping

/// The file targets of pods.
extension KubernetesOptions {
    /// Whether labels that only the API has decide which lines are shipped, or how they are masked.
    func needsAPI(hasConditionalStages: Bool) -> Bool {
        if labelSelector != nil || fieldSelector != nil { return true }
        var (derived, isMapped) = (Set<String>(), false)
        for rule in files.relabeling.rules {
            let isDerived = rule.sourceLabels.contains { name in
                if name.hasPrefix("__meta_") || name == "__address__" {
                    return ![Pod.namespace, Pod.name, Pod.uid, Pod.node, Pod.container].contains(name)
                }
                return isMapped || derived.contains(name)
            }
            if [.keep, .drop, .keepequal, .dropequal].contains(rule.action) && isDerived { return true }
            if rule.action == .labelmap { isMapped = true } else if isDerived { derived.insert(rule.targetLabel) }
        }
        return derived.contains("__path_exclude__") || hasConditionalStages && (isMapped || derived.contains { !$0.hasPrefix("__") })
    }

    func isInNamespaces(_ pod: Pod) -> Bool {
        namespaces.isEmpty || namespaces.contains(pod.labels[Pod.namespace] ?? "")
    }

    func path(_ directory: String, _ container: String) -> String {
        Glob.escaped("\(podsDirectory)/\(directory)/\(container)") + "/*.log"
    }

    /// One for each container: the first of its ports that the rules keep.
    func targets(of pod: Pod, labels: Fields) -> [FileTarget] {
        var targets: [FileTarget] = []
        for container in pod.containers where isInNamespaces(pod) {
            let (name, relabeling) = (container[Pod.container] ?? "", files.relabeling)
            let identifier = "\(pod.directory)/\(name)"
            if targets.last?.identifier == identifier { continue }
            var all = Fields([("__path__", path(pod.directory, name))])
            if relabeling.hasBuiltinLabels {
                all.merge(
                    Fields([("namespace", pod.labels[Pod.namespace] ?? ""), ("pod", pod.labels[Pod.name] ?? ""), ("container", name)]))
            }
            let port = container["__meta_kubernetes_pod_container_port_number"].map { ":" + $0 } ?? ""
            all.set("__address__", pod.labels["__meta_kubernetes_pod_ip"].map { $0 + port } ?? "")
            for more in [labels, pod.labels, container] { all.merge(more) }
            if let target = FileTarget.relabeled(all, by: relabeling, identifier: identifier) { targets.append(target) }
        }
        return targets
    }

    var followsFiles: Bool { true }

    /// Describes a pod by its path alone, as the source does if the API does not know it.
    func backfillLabeler(_ flow: SourceFlow) -> BackfillLabeler {
        let labels = flow.baseLabels
        let canShipUnknown = shipsUnknownPods || !needsAPI(hasConditionalStages: flow.hasConditionalStages)
        return { path in
            let paths = path.map(FileTargetLookup.spellings) ?? []
            guard let (name, pod) = paths.lazy.compactMap({ path in self.pod(at: path).map { (path, $0) } }).first else {
                return BackfillLabels(labels, builtin: ["namespace", "pod", "container", "filename"], relabeling: files.relabeling)
            }
            let targets = self.targets(of: pod, labels: labels)
            guard let target = targets.first?.labels else {
                return BackfillLabels(labels, problem: "the source's namespaces or rules exclude its pod; use another source")
            }
            var result = BackfillLabels(
                FileTargetLookup(files, targets: targets).labels(of: name) ?? files.labels(of: name, target: target))
            if !canShipUnknown {
                result.problem = "selectors, rules or stages need labels of the Kubernetes API; set ship_unknown_pods to go without them"
            }
            return result
        }
    }

    /// `…/NAMESPACE_NAME_UID/CONTAINER/0.log`
    private func pod(at path: String) -> Pod? {
        let parts = path.split(separator: "/").suffix(3).map(String.init)
        return parts.count == 3 ? Pod(directory: parts[0], containers: [parts[1]], node: node) : nil
    }
}
