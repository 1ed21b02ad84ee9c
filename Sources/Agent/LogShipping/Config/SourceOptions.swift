import LogModel
import LogParsing
import Yams

/// One source: where lines come from, and what is done with them.
public struct SourceOptions: Sendable {
    public var name: String
    /// Of every line, the agent's own included.
    public var labels: [Label] = []
    /// The label `host`, if it is the agent's and not the source's own.
    private(set) var agentHost: String?
    var stages: [any Stage] = []
    var kind: any SourceType
    /// The words in the settings of its stages, among which are the labels that they read.
    private(set) var stageWords: Set<String> = []
    /// Whether a stage replaces text, so that lines which bypass it may keep a secret.
    private(set) var hasMasks = false
    /// The `--format` of `logship once` and `logship test`.
    private(set) var backfillFormat: LineFormat?

    package init(name: String, kind: any SourceType) {
        self.name = name
        self.kind = kind
    }

    /// What every type of source has.
    package static let settings: [Setting<SourceOptions>] = [
        Setting("name", as: "string", "Source name in log messages, metrics and its state file.", standard: "its type") {
            (section, source) throws(ConfigError) in
            source.name = try section.string("name") ?? source.name
            guard ShipName.isValid(source.name) else {
                throw section.error("name", "must contain only letters, digits and `-`, not `\(source.name)`")
            }
        },
        Setting("labels", as: "map of strings", "Labels added to this source's lines.") { (section, source) throws(ConfigError) in
            let own = try section.labels("labels")
            if !own.contains(where: { $0.name == "host" }) { source.agentHost = source.labels.first { $0.name == "host" }?.value }
            source.labels = Labels(source.labels + own).pairs
        },
        Setting("stages", as: "list of [stages](#stages)", "Pipeline stages, applied in order.") {
            (section, source) throws(ConfigError) in
            source.stages = try StageTypes.read(section, "stages") { name, settings in
                if name != LabelDropStage.dropping.name { source.stageWords.formUnion(words(in: settings)) }
                if isMask(name, settings) { source.hasMasks = true }
            }
        },
        Setting("multiline", as: "see [multiline](#multiline)", "Joins lines before all stages.") { (section, source) throws(ConfigError) in
            if let multiline = section.take("multiline") {
                source.stages.insert(try MultilineStage.type.read(section, multiline), at: 0)
            }
        },
        Setting(
            "detect", as: "boolean, or see [detect](#detect)",
            "[Detects](sources.md#application-logs) timestamps, levels, stack traces and trace IDs. If set, it runs before the stages; by default, after them.",
            standard: "on"
        ) { (section, source) throws(ConfigError) in
            let isDefault = !section.names.contains("detect")
            guard var stage = isDefault && source.kind.hasLogText ? DetectStage() : try DetectStage.read(section) else { return }
            stage.times.hasSourceTimes = source.kind.hasOwnTimes
            guard isDefault else {
                stage.joinsLines = !(source.stages.first is MultilineStage)
                return source.stages.insert(stage, at: stage.joinsLines ? 0 : 1)
            }
            // Stages that were written for single lines would miss the rest of a joined entry, or cut it off.
            let configured = Pipeline(source.stages)
            stage.isDefault = true
            stage.joinsLines = !configured.contains(MultilineStage.self)
            stage.times.keepsChangedTimes = configured.contains(TimestampStage.self)
            source.stages.append(stage)
            if let redaction = RepeatedRedaction(of: configured) { source.stages.append(redaction) }
        },
    ]

    /// For files that no source of the configuration is about: the format is found out.
    public static func backfill(labels: [Label] = []) -> SourceOptions {
        var options = SourceOptions(name: "once", kind: StdinOptions(.automatic))
        options.labels = labels
        options.stages = [DetectStage()]
        return options
    }

    /// Reads lines as that format instead. `raw` also disables detection.
    public mutating func setFormat(_ format: LineFormat) {
        if format == .raw { stages.removeAll { $0 is DetectStage || $0 is RepeatedRedaction } }
        backfillFormat = format
    }

    private static func isMask(_ name: String, _ settings: Node) -> Bool {
        if name == "redact" || name == "replace" { return true }
        guard name == "match", let nested = settings["stages"]?.sequence else { return false }
        return nested.contains { stage in stage.mapping?.contains { isMask($0.key.string ?? "", $0.value) } == true }
    }

    /// Whether it has a stage other than detection.
    public var hasStages: Bool { stages.contains { !($0 is DetectStage) } }

    /// Returns the paths of the files that it follows or has followed, if it masks their lines.
    public func maskedFiles(among paths: [String]) -> [String] {
        guard hasMasks, let files = kind as? FileOptions else { return [] }
        let lookup = files.targetLookup(labels: Fields(labels.map { ($0.name, $0.value) }), say: { _ in })
        return paths.filter { lookup.labels(of: $0) != nil }
    }

    private static func words(in node: Node) -> [String] {
        if let pairs = node.mapping { return pairs.flatMap { words(in: $0.key) + words(in: $0.value) } }
        if let elements = node.sequence { return elements.flatMap { words(in: $0) } }
        return (node.scalar?.string ?? "").split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init)
    }

    /// One line for people.
    public var summary: String {
        let count = stages.count { !($0 is DetectStage || $0 is RepeatedRedaction) }
        return "\(kind.summary)\(count < stages.count ? " with detection" : ""); labels \(Labels(labels).description); \(count) stages"
    }
}
