import LogParsing

/// `structured_metadata`: makes extracted values metadata of the entry.
///
///     - structured_metadata: {trace_id: , user: user_id}
struct StructuredMetadataStage: Stage {
    var mapping: [(name: String, source: String)]

    static let type = StageType("structured_metadata", "Promotes extracted values to structured metadata: `{trace_id: , user: user_id}`.") {
        mapping in
        StructuredMetadataStage(mapping: mapping)
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        for (name, source) in mapping {
            if let value = StageText.value(source, record) { record.metadata.set(name, value) }
        }
        return .keep
    }
}
