import LogParsing

/// `static_labels`: `- static_labels: {env: prod}`
struct StaticLabelsStage: Stage {
    var labels: [(name: String, value: String)]

    static let type = StageType("static_labels", "Sets labels: `{env: prod}`.", values: { StaticLabelsStage(labels: $0) })

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        // A label without a value is none.
        for (name, value) in labels { if value.isEmpty { record.labels.remove(name) } else { record.labels.set(name, value) } }
        return .keep
    }
}
