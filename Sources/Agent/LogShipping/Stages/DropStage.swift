import LogModel
import LogParsing

/// `drop`: leaves lines out; where several conditions are given all must hold.
///
///     - drop: {source: level, value: debug}
///     - drop: {expression: 'health', older_than: 24h, longer_than: 8KiB, drop_counter_reason: noise}
struct DropStage: Stage {
    var sources: [String] = []
    var value: [UInt8]?
    var regex: Regex2?
    var olderThanNanoseconds: Int64?
    var longerThanBytes: Int?
    var reason = "drop_stage"
    /// Between the values of several sources.
    var separator = ";"

    static let type = StageType(
        "drop", "Drops lines that meet all of the given conditions.", DropStage(),
        [
            Setting(
                "source", .texts, \.sources,
                "Names of extracted values, labels or metadata to test. Without `value` or `expression`, their presence is enough."),
            Setting("separator", .text, \.separator, "Separator for joining the values of several sources."),
            Setting("value", as: "string", "Drops the line if the source equals this value.") { (section, stage) throws(ConfigError) in
                stage.value = try section.string("value").map { Array($0.utf8) }
            },
            Setting("expression", .pattern, \.regex, "Drops the line if the source matches, or without a source the line itself."),
            Setting("older_than", .nanoseconds, \.olderThanNanoseconds, "Drops lines with an older timestamp."),
            Setting("longer_than", .size, \.longerThanBytes, "Drops lines above this size."),
            Setting("drop_counter_reason", .text, \.reason, "The `reason` label under which this stage's drops are counted."),
        ]
    ) { (stage, section) throws(ConfigError) in
        if stage.value != nil && stage.regex != nil { throw section.error("value", "and expression are mutually exclusive") }
        if stage.value != nil && stage.sources.isEmpty { throw section.error("value", "needs a source to compare with") }
        if stage.sources.isEmpty && stage.regex == nil && stage.olderThanNanoseconds == nil && stage.longerThanBytes == nil {
            throw section.error("", "needs a condition: source, expression, older_than or longer_than")
        }
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        if let longerThanBytes, record.line.count <= longerThanBytes { return .keep }
        if let olderThanNanoseconds, context.now.saturatingSubtract(record.time) <= olderThanNanoseconds { return .keep }
        if !sources.isEmpty || regex != nil {
            var text: [UInt8] = []
            if sources.isEmpty {
                text = record.line
            } else {
                let values = sources.compactMap { StageText.value($0, record) }
                guard values.count == sources.count else { return .keep }
                text = Array(values.joined(separator: Array(separator.utf8)))
            }
            if let value, text != value { return .keep }
            if let regex, !text.withUnsafeBytes({ regex.matches($0) }) { return .keep }
        }
        return .drop(reason: reason)
    }
}
