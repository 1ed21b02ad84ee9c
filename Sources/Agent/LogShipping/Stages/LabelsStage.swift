import LogModel
import LogParsing

/// `labels`: makes extracted values labels of the stream. A name without a source takes the value of that name.
///
///     - labels: {level: , service: app_name}
struct LabelsStage: Stage {
    var mapping: [(name: String, source: String)]

    static let type = StageType("labels", "Promotes extracted values to labels: `{level: , service: app_name}`.") { mapping in
        LabelsStage(mapping: mapping)
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        for (name, source) in mapping {
            if let value = StageText.value(source, record) {
                record.labels.set(
                    name, value.withUnsafeBytes(UTF8Text.isValid) ? value : Array(String(decoding: value, as: UTF8.self).utf8))
            }
        }
        return .keep
    }
}
