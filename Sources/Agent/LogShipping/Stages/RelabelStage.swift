import LogModel
import LogParsing

/// `relabel`: one rule of Prometheus' relabelling, over labels, metadata and extracted values.
///
///     - relabel: {source_labels: [filename], regex: '.*/([^/]+)/[^/]+', target_label: app}
///     - relabel: {source_labels: [namespace], regex: kube-system, action: drop}
struct RelabelStage: Stage {
    var rule = Relabeling()
    private var pattern = ""

    /// Consecutive lines mostly have the same labels and source values. `after` is nil if the rule dropped the line.
    private var last: (before: Fields, source: [UInt8], after: Fields?)?
    private var source: [UInt8] = []

    static let type = StageType("relabel", "One Prometheus `relabel_configs` rule.", RelabelStage(), settings) {
        (stage, section) throws(ConfigError) in
        try check(&stage, section)
        try stage.checkGroups(section)
    }

    /// Reads an element of `relabel_configs`.
    static func rule(_ section: Section) throws(ConfigError) -> Relabeling {
        var stage = RelabelStage()
        try settings.read(section, into: &stage)
        try check(&stage, section)
        try section.finish()
        return stage.rule
    }

    private static let settings: [Setting<RelabelStage>] = [
        Setting("source_labels", .texts, \.rule.sourceLabels, "Names of the labels, metadata or extracted values to read."),
        Setting("separator", .text, \.rule.separator, "Separator for joining the values of `source_labels`."),
        Setting("regex", as: "RE2 pattern", "Must match the whole joined value.", standard: "(.*)") {
            (section, stage) throws(ConfigError) in
            guard let pattern = try section.string("regex") else { return }
            stage.pattern = pattern
            do throws(RegexError) { try stage.rule.match(pattern) } catch { throw section.error("regex", "is invalid: \(error)") }
        },
        Setting("target_label", .text, \.rule.targetLabel, "The label that is set, or that `keepequal` and `dropequal` compare with."),
        Setting("replacement", .text, \.rule.replacement, "The new value; `$1` is the first group, `$name` a named group."),
        Setting("modulus", .count, \.rule.modulus, "The number of shards for `hashmod`."),
        Setting("action", .choice, \.rule.action, "Relabeling action."),
    ]

    @Sendable private static func check(_ stage: inout RelabelStage, _ section: Section) throws(ConfigError) {
        if stage.rule.action.needsTargetLabel && stage.rule.targetLabel.isEmpty { throw section.error("target_label", "is missing") }
        if stage.rule.action == .hashmod && stage.rule.modulus < 1 { throw section.error("modulus", "must be at least 1 for hashmod") }
    }

    /// Rejects a reference to an unknown group, such as `$1_total`, which would silently expand to nothing.
    private func checkGroups(_ section: Section) throws(ConfigError) {
        for (key, text) in [("replacement", rule.replacement), ("target_label", rule.targetLabel)] {
            for (reference, bare, braced) in text.matches(of: /\$(?:\$|(\w+)|\{(\w+)\})/).map(\.output) {
                guard let name = bare ?? braced, name.wholeMatch(of: /0|[1-9][0-9]*/) == nil, !pattern.contains("<\(name)>") else {
                    continue
                }
                throw section.error(
                    key, "has `\(reference)`, which names no group: write `${1}_total` for a group before text, or `$$` for a dollar sign")
            }
        }
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        source.removeAll(keepingCapacity: true)
        for name in rule.sourceLabels {
            record.appendSourceValue(of: name, to: &source)
            source += rule.separator.utf8
        }
        let isComparison = rule.action == .keepequal || rule.action == .dropequal
        if isComparison || last?.source != source || last?.before != record.labels {
            let before = record.labels
            last = (before, source, rule.apply(to: &record) ? record.labels : nil)
        }
        guard let labels = last?.after else { return .drop(reason: DropReason.relabel.rawValue) }
        record.labels = labels
        return .keep
    }
}

extension Record: Relabelable {
    public var labelNames: [String] { (0..<labels.count).map(labels.name) }

    public func labelValue(of name: String) -> [UInt8] { labels.valueBytes(of: name).map(Array.init) ?? [] }

    public func appendSourceValue(of name: String, to output: inout [UInt8]) {
        if let value = value(named: name) { output += value }
    }

    public mutating func setLabel(_ name: String, to value: [UInt8]) {
        if value.isEmpty { labels.remove(name) } else if LabelName.isValid(name) { labels.set(name, value) }
    }
}
