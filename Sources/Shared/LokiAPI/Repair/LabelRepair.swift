import LogModel

/// Moves surplus and overlong labels to metadata. Which labels stay depends on no other stream.
struct LabelRepair {
    let limits: PushLimits
    /// See ``RepairContext/selectedLabels``.
    let selected: Set<String>

    private static let service = "service_name"
    /// They stay before any others, in this order, after those from which the service is derived.
    private static let environments = [
        "deployment_environment_name", "deployment_environment", "environment", "env",
        "service_environment",
    ]
    private static let places = [
        "service_namespace", "namespace", "k8s_namespace_name", "cluster", "k8s_cluster_name",
        "level", "host", "host_name", "pod", "k8s_pod_name", "container", "k8s_container_name",
        "job", "instance", "service_instance_id", "filename", "stream",
    ]

    /// Returns nil if nothing has to move, or if a limit or a selector forbids it.
    func repaired(_ labels: Labels) -> (kept: Labels, moved: [Label])? {
        if labels.isEmpty { return (Labels([Label(Self.service, "unknown_service")]), []) }
        guard limits.allowStructuredMetadata else { return nil }
        let source = limits.discoverServiceName.first { labels.has($0) }
        let identifying = [Self.service] + (source.map { [$0] } ?? []) + Self.environments
        var kept: [Label] = []
        var moved: [Label] = []
        for pair in labels.pairs {
            let isNameLong = pair.name.utf8.count > limits.maxLabelNameLength
            let isValueLong = pair.value.utf8.count > limits.maxLabelValueLength
            guard isNameLong || isValueLong else {
                kept.append(pair)
                continue
            }
            guard limits.repairs(isNameLong ? .labelNameLength : .labelValueLength),
                !selected.contains(pair.name)
            else { return nil }
            moved.append(pair)
            if !isNameLong && identifying.contains(pair.name) {
                let start = Array(pair.value.utf8).characters(within: limits.maxLabelValueLength)
                kept.append(Label(pair.name, String(decoding: start, as: UTF8.self)))
            }
        }
        let countMax = limits.maxLabelNamesPerSeries
        let serviceCount = labels.has(Self.service) ? 1 : 0
        if labels.count - serviceCount > countMax && !limits.repairs(.labelCount) { return nil }
        let surplus = kept.count - serviceCount - countMax
        if surplus > 0 {
            let preferred = identifying + Self.places
            let movable = kept.enumerated()
                .filter { $1.name != Self.service && !selected.contains($1.name) }
                .map { (rank: preferred.firstIndex(of: $1.name) ?? .max, index: $0) }
            let last = Set(movable.sorted { $0 < $1 }.suffix(surplus).map(\.index))
            moved += last.sorted().map { kept[$0] }
            kept = kept.indices.filter { !last.contains($0) }.map { kept[$0] }
        }
        if moved.isEmpty { return nil }
        if kept.isEmpty { kept = [Label(Self.service, "unknown_service")] }
        return (Labels(sortedUnchecked: kept), moved)
    }
}
