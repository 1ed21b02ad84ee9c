import LogParsing

/// `scope`: begins a part of the pipeline that does not see what earlier stages have extracted, as each component of Alloy does.
struct ScopeStage: Stage {
    var exposesMetadata = false

    static let type = StageType(
        "scope", "Discards the extracted values, so that a name in a later stage means a label or a newly extracted value.", ScopeStage(),
        [Setting("metadata", .flag, \.exposesMetadata, "Later stages can still read metadata by name.")])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        record.extracted.removeAll()
        record.exposesMetadata = exposesMetadata
        return .keep
    }
}
