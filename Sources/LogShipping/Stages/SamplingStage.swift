import LogModel
import LogParsing

/// `sampling`: keeps a share of the lines, at random.
///
///     - sampling: {rate: 0.1}
struct SamplingStage: Stage {
    var rate = 1.0

    static let type = StageType(
        "sampling", "Keeps a random sample of the lines.", SamplingStage(),
        [Setting("rate", .number, \.rate, isRequired: true, "Fraction of lines to keep, 0 to 1.")]
    ) { (stage, section) throws(ConfigError) in
        if stage.rate > 1 { throw section.error("rate", "must be the fraction of lines to keep, 0 to 1") }
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        context.random() < rate ? .keep : .drop(reason: "sampling")
    }
}
