import LogModel
import LogParsing

/// A source's `relabel_configs` and `builtin_labels`, with Promtail's meaning: rules see internal labels, which begin with `__` and are
/// removed afterwards.
package struct RelabelConfigs: Sendable {
    package var rules: [Relabeling] = []
    /// Whether the source adds labels and metadata of its own.
    package var hasBuiltinLabels = true

    package static func settings(_ internalLabels: String, builtin: String?) -> [Setting<RelabelConfigs>] {
        let rules = Setting<RelabelConfigs>(
            "relabel_configs", as: "list of [rules](#relabel)",
            "Applied before all stages. They see \(internalLabels); labels that begin with `__` are removed afterwards."
        ) { (section, configs) throws(ConfigError) in
            for rule in try section.sections("relabel_configs") { configs.rules.append(try RelabelStage.rule(rule)) }
        }
        return [rules] + (builtin.map { [Setting("builtin_labels", .flag, \.hasBuiltinLabels, "Adds \($0).")] } ?? [])
    }

    /// Whether a rule reads or maps a label, which is then worth its cost.
    func uses(_ name: String) -> Bool {
        rules.contains { rule in
            var probe = Record()
            probe.labels.append(name, "1")
            return rule.sourceLabels.contains(name) || rule.action == .labelmap && rule.apply(to: &probe) && probe.labels.count > 1
        }
    }

    /// Returns all resulting labels, or nil if a rule drops them.
    func apply(to labels: Fields) -> Fields? {
        var record = Record()
        record.labels = labels
        return rules.allSatisfy { $0.apply(to: &record) } ? record.labels : nil
    }

    /// Applies the rules to a record whose internal labels are its extracted values. Returns false if one drops it.
    func apply(to record: inout Record) -> Bool {
        if rules.isEmpty { return true }
        var labels = record.labels
        labels.merge(record.extracted)
        guard let result = apply(to: labels) else { return false }
        record.labels = result.withoutInternal
        return true
    }
}

extension Fields {
    /// Without empty values and names that begin with `__`, in a canonical order.
    var withoutInternal: Fields {
        Fields(labels.pairs.lazy.filter { !$0.name.hasPrefix("__") && !$0.value.isEmpty }.map { ($0.name, $0.value) })
    }
}
