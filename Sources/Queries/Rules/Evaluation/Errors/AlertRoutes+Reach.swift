import LogModel
import LogQL

extension AlertRoutes {
    /// How many of a rule's events a receiver gets.
    public enum Reach: Sendable { case all, part }

    /// Returns the receivers that get any of a rule's events, by name.
    public func reach(of compiled: CompiledRule) -> [String: Reach] {
        let rule = compiled.rule
        let selected = compiled.newErrors?.log.matchers.filter {
            $0.name == ErrorLabel.service && $0.operation == .equal
        }
        var labels = Labels(selected?.map { Label($0.name, $0.value) } ?? [])
        var varying = Set(ErrorNews.labelNames.filter { !labels.has($0) })
        for label in rule.labels + [Label("alertname", rule.name)] {
            labels[label.name] = label.value
            varying.remove(label.name)
            if label.value.contains("{{") { varying.insert(label.name) }
        }

        let names = alertmanagers + direct.map(\.name)
        var reach: [String: Reach] = [:]
        for name in names {
            guard let matchers = byName[name]?.matching?.matchers else { continue }
            let fixed = matchers.filter { matcher in
                let names = LabelAlias.labels(for: matcher.name)
                return names.first { labels.has($0) || varying.contains($0) }.map(varying.contains)
                    != true
            }
            // They have been compiled before.
            guard (try? LabelMatching(fixed))?.matches(alert: outgoing(labels)) == true else {
                continue
            }
            reach[name] = fixed.count == matchers.count ? .all : .part
        }
        let unmatched: Reach? = reach.values.contains(.all) ? nil : reach.isEmpty ? .all : .part
        for name in names {
            let route = byName[name] ?? AlertRoute()
            if route.takesAll { reach[name] = .all }
            if route.isDefault { reach[name] = reach[name] ?? unmatched }
        }
        return reach
    }
}
