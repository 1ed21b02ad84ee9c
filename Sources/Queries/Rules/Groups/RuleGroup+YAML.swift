import LogModel

extension RuleGroup {
    /// The group as it comes back from the API: keys in Loki's order, names sorted, what is not given left out.
    public var yaml: String { yaml(withSearches: false) }

    /// - Parameter withSearches: search rules have their own keys, as in a file, instead of `expr`.
    public func yaml(withSearches: Bool) -> String {
        var text = YAMLText()
        write(to: &text, indent: 0, isElement: false, withSearches: withSearches)
        return text.text
    }

    /// Groups under their namespaces, both in the given order.
    public static func yaml(_ namespaces: [(name: String, groups: [RuleGroup])], withSearches: Bool = false) -> String {
        var text = YAMLText()
        for namespace in namespaces {
            text.line(YAMLText.scalar(namespace.name) + ":", indent: 0)
            for group in namespace.groups { group.write(to: &text, indent: 6, isElement: true, withSearches: withSearches) }
        }
        return text.text
    }

    private func write(to text: inout YAMLText, indent: Int, isElement: Bool, withSearches: Bool) {
        text.value("name", name, indent: indent, dash: isElement)
        if interval != 0 { text.value("interval", DurationText.prometheus(interval), indent: indent) }
        if queryOffset != 0 { text.value("query_offset", DurationText.prometheus(queryOffset), indent: indent) }
        switch lateness {
        case .automatic?: text.value("max_lateness", "auto", indent: indent)
        case .fixed(let duration)?: text.value("max_lateness", DurationText.prometheus(duration), indent: indent)
        case nil: break
        }
        if isRemoteWriteOnly { text.line("remote_write_only: true", indent: indent) }
        if limit != 0 { text.line("limit: \(limit)", indent: indent) }
        Self.pairs("labels", labels, indent, &text)
        if rules.isEmpty { return text.line("rules: []", indent: indent) }
        text.line("rules:", indent: indent)
        for rule in rules { rule.write(to: &text, indent: YAMLText.below(indent) + 2, withSearch: withSearches) }
    }

    fileprivate static func pairs(_ key: String, _ pairs: [Label], _ indent: Int, _ text: inout YAMLText) {
        if pairs.isEmpty { return }
        text.line(key + ":", indent: indent)
        for pair in pairs { text.value(pair.name, pair.value, indent: YAMLText.below(indent)) }
    }
}

extension Rule {
    fileprivate func write(to text: inout YAMLText, indent: Int, withSearch: Bool) {
        text.value(kind.rawValue, name, indent: indent, dash: true)
        let keys = (withSearch ? condition?.keys : nil) ?? [("expr", expression)]
        for (name, value) in keys { text.value(name, value, indent: indent) }
        if pendingTime != 0 { text.value("for", DurationText.prometheus(pendingTime), indent: indent) }
        if keepFiringTime != 0 { text.value("keep_firing_for", DurationText.prometheus(keepFiringTime), indent: indent) }
        RuleGroup.pairs("labels", labels, indent, &text)
        RuleGroup.pairs("annotations", annotations, indent, &text)
    }
}
