import LogModel
import LogParsing

/// `limit`: at most so many lines a second; further ones wait, or are dropped.
///
///     - limit: {rate: 100, burst: 200, drop: true, by_label_name: app}
struct LimitStage: Stage {
    private struct Bucket {
        var tokens: Double
        var at: Timestamp
    }

    var rate = 0.0
    /// Nil: as the rate.
    var burst: Double?
    var drops = false
    var labelName: String?
    private var buckets: [String: Bucket] = [:]
    /// Values of the label that have a bucket each; further ones share one.
    private static let bucketsMax = 10_000

    static let type = StageType(
        "limit", "Limits the rate of lines, by delaying or dropping the excess.", LimitStage(),
        [
            Setting("rate", .number, \.rate, isRequired: true, "Maximum lines per second."),
            Setting("burst", .number, \.burst, "Maximum burst in lines; the default is `rate`."),
            Setting("drop", .flag, \.drops, "Drops excess lines instead of delaying them."),
            Setting("by_label_name", .text, \.labelName, "Applies the limit per value of this label; requires `drop`."),
        ]
    ) { (stage, section) throws(ConfigError) in
        guard stage.rate > 0 else { throw section.error("rate", "is missing: expected lines per second") }
        if stage.labelName != nil && !stage.drops {
            throw section.error("by_label_name", "needs drop: true, so that one label value cannot delay the others")
        }
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        let burst = max(1, burst ?? rate)
        var key = ""
        if let labelName {
            guard let value = record.labels[labelName] else { return .keep }
            key = buckets[value] != nil || buckets.count < Self.bucketsMax ? value : ""
        }
        var bucket = buckets[key] ?? Bucket(tokens: burst, at: context.now)
        bucket.tokens = min(burst, bucket.tokens + Double(max(0, context.now - bucket.at)) / 1e9 * rate)
        bucket.at = context.now
        if bucket.tokens < 1 {
            if drops {
                buckets[key] = bucket
                return .drop(reason: "limit")
            }
            context.pause((1 - bucket.tokens) / rate)
            bucket.tokens = 1
        }
        bucket.tokens -= 1
        buckets[key] = bucket
        return .keep
    }
}
