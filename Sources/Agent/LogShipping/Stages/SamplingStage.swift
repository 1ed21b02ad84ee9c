import LineRules
import LogModel
import LogParsing

/// `sampling`: keeps a share of the lines, at random or by a field as the server's ingest rules do.
///
///     - sampling: {rate: 0.1, by: trace_id}
struct SamplingStage: Stage {
    var rate = 1.0
    var fields: [String] = []
    private var sampler: Sampler?

    static let type = StageType(
        "sampling", "Keeps a sample of the lines.", SamplingStage(),
        [
            Setting("rate", .number, \.rate, isRequired: true, "Fraction of lines to keep, 0 to 1."),
            Setting(
                "by", .texts, \.fields,
                "Field whose lines are kept or dropped together, such as `trace_id`. Without it, the sample is random."),
        ]
    ) { (stage, section) throws(ConfigError) in
        if stage.rate > 1 { throw section.error("rate", "must be the fraction of lines to keep, 0 to 1") }
        if stage.fields.contains("") { throw section.error("by", "must name a field") }
        if !stage.fields.isEmpty { stage.sampler = Sampler(rate: stage.rate, fields: stage.fields) }
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        let earlier = record.metadata[Sampler.rateName]
        guard let sampler else {
            if let earlierRate = Sampler.rate(earlier) { record.metadata.set(Sampler.rateName, "\(earlierRate * rate)") }
            return context.random() < rate ? .keep : .drop(reason: "sampling")
        }
        let isKept = record.line.withUnsafeBytes { line in
            sampler.keeps(time: record.time, line: line, after: earlier) { StageText.value($0, record) }
        }
        guard isKept else { return .drop(reason: "sampling") }
        record.metadata.set(Sampler.rateName, sampler.rateText(after: earlier))
        return .keep
    }
}
