import LogModel
import LogParsing

/// `tenant`: sends the line for another tenant than the target's.
///
///     - tenant: {label: namespace}     - tenant: {source: customer}     - tenant: {value: team-a}
struct TenantStage: Stage {
    var label: String?
    var source: String?
    var value: String?

    static let type = StageType(
        "tenant", "Overrides the target's tenant for a line. Set one of these keys:", TenantStage(),
        [
            Setting("label", .text, \.label, "Label that contains the tenant ID."),
            Setting("source", .text, \.source, "Extracted value that contains the tenant ID."),
            Setting("value", .text, \.value, "Fixed tenant ID."),
        ]
    ) { (stage, section) throws(ConfigError) in
        if [stage.label, stage.source, stage.value].compactMap({ $0 }).count != 1 {
            throw section.error("", "needs one of label, source and value")
        }
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        if let value {
            record.tenant = value
        } else if let name = label ?? source, let found = StageText.value(name, record), !found.isEmpty {
            record.tenant = String(decoding: found, as: UTF8.self)
        }
        return .keep
    }
}
