import LogModel
import LogParsing

/// `relabel`: one rule of Prometheus' relabelling, over labels, metadata and extracted values.
///
///     - relabel: {source_labels: [filename], regex: '.*/([^/]+)/[^/]+', target_label: app}
///     - relabel: {source_labels: [namespace], regex: kube-system, action: drop}
struct RelabelStage: Stage {
    // Released configurations rely on `$1_total` being the first group and `_total`.
    var rule = Relabeling(unknownNames: .literal)

    /// Consecutive lines mostly have the same labels and source values. `after` is nil if the rule dropped the line.
    private var last: (before: Fields, source: [UInt8], after: Fields?)?
    private var source: [UInt8] = []

    init() {}
    private init(rule: Relabeling) { self.rule = rule }

    static let type = StageType("relabel", "One Prometheus `relabel_configs` rule.", RelabelStage(), settings, check: check)

    /// Reads an element of `relabel_configs`.
    static func rule(_ section: Section) throws(ConfigError) -> Relabeling {
        var stage = RelabelStage(rule: Relabeling())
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
