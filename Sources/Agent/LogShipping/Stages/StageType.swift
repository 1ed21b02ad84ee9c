import LogModel
import LogParsing
import Yams

/// A stage as it stands in the YAML file: its name, its settings, and what is made of them. Names and settings are those of Promtail.
package struct StageType: Sendable {
    package let name: String
    /// A sentence for the manual.
    package let meaning: String
    package let rows: [SettingRow]
    private let make: @Sendable (Section, String, Node) throws(ConfigError) -> any Stage

    /// One with settings.
    ///
    /// - Parameters:
    ///   - start: the stage with its standard values.
    ///   - check: looks at what was read as a whole.
    init<S: Stage>(
        _ name: String, _ meaning: String, _ start: S, _ settings: [Setting<S>],
        check: @escaping @Sendable (inout S, Section) throws(ConfigError) -> Void = { (_, _) throws(ConfigError) in }
    ) {
        (self.name, self.meaning) = (name, meaning)
        rows = settings.rows(in: start)
        make = { (element, name, node) throws(ConfigError) in
            let section = try element.inner(node, name)
            var stage = start
            try settings.read(section, into: &stage)
            try check(&stage, section)
            try section.finish()
            return stage
        }
    }

    /// One that holds names and where their values come from: `labels: {level: , service: app_name}`.
    init(_ name: String, _ meaning: String, mapping make: @escaping @Sendable ([(name: String, source: String)]) -> any Stage) {
        (self.name, self.meaning, rows) = (name, meaning, [])
        self.make = { (element, name, node) throws(ConfigError) in make(try element.mapping(node, name)) }
    }

    /// One that holds names and values: `static_labels: {env: prod}`.
    init(_ name: String, _ meaning: String, values make: @escaping @Sendable ([(name: String, value: String)]) -> any Stage) {
        (self.name, self.meaning, rows) = (name, meaning, [])
        self.make = { (element, name, node) throws(ConfigError) in
            make(try element.mapping(node, name, standsForItself: false).map { ($0.name, $0.source) })
        }
    }

    /// One whose settings have names of the user's.
    init(
        _ name: String, _ meaning: String, rows: [SettingRow], sections make: @escaping @Sendable (Section) throws(ConfigError) -> any Stage
    ) {
        (self.name, self.meaning, self.rows) = (name, meaning, rows)
        self.make = { (element, name, node) throws(ConfigError) in
            let section = try element.inner(node, name)
            let stage = try make(section)
            try section.finish()
            return stage
        }
    }

    /// One that holds a list of names: `labeldrop: [filename]`.
    init(_ name: String, _ meaning: String, names make: @escaping @Sendable ([String]) -> any Stage) {
        (self.name, self.meaning, rows) = (name, meaning, [])
        self.make = { (element, name, node) throws(ConfigError) in
            guard let list = node.sequence else { throw Section.error(node, element.join(name), "must be a list of names") }
            return make(list.compactMap { $0.scalar?.string })
        }
    }

    func read(_ element: Section, _ node: Node) throws(ConfigError) -> any Stage { try make(element, name, node) }
}

/// The list of them.
package enum StageTypes {
    package static let all = [
        JSONStage.type, LogfmtStage.type, RegexStage.type, PatternStage.type, TimestampStage.type, LabelsStage.type, StaticLabelsStage.type,
        LabelDropStage.dropping, LabelDropStage.allowing, StructuredMetadataStage.type, DropStage.type, MatchStage.type,
        MultilineStage.type, RedactStage.type,
        ReplaceStage.type, TemplateStage.type, LimitStage.type, SamplingStage.type, OutputStage.type, PackStage.type, DecolorizeStage.type,
        ContainerStage.cri, ContainerStage.docker, RelabelStage.type, TenantStage.type, MetricsStage.type, GeoIPStage.type,
        ScopeStage.type,
    ]

    private static let byName = Dictionary(uniqueKeysWithValues: all.map { ($0.name, $0) })

    /// Reads a list of stages, each a mapping with one key, its name.
    ///
    /// - Parameter visit: receives the name and the settings of each.
    static func read(_ section: Section, _ key: String, visit: (String, Node) -> Void = { _, _ in }) throws(ConfigError) -> [any Stage] {
        var stages: [any Stage] = []
        for element in try section.sections(key) {
            let (name, node) = try element.only()
            guard let type = byName[name] else {
                throw element.error(name, "is an unknown stage; valid stages: \(all.map(\.name).joined(separator: ", "))")
            }
            stages.append(try type.read(element, node))
            visit(name, node)
        }
        return stages
    }
}
