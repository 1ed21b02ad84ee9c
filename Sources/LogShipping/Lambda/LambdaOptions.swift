import LogModel
import LogParsing

/// Events of AWS Lambda, which `logship lambda` takes.
struct LambdaOptions: SourceType {
    var format = FormatOptions.automatic

    static let type = "lambda"
    static let meaning = "Events of `logship lambda`: S3 notifications, CloudWatch Logs subscriptions and Kinesis records."
    static let settings: [Setting<LambdaOptions>] = FormatOptions.settings.map { $0.at(\.format) }

    var summary: String { "AWS Lambda events, objects as \(format.format.rawValue)" }

    func open(_ place: SourcePlace) throws -> any Source {
        throw ConfigError("source \(place.flow.name): type lambda only works with `logship lambda`")
    }
}
