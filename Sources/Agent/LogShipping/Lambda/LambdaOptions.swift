import LogModel
import LogParsing

/// Events of AWS Lambda, which `logship lambda` takes.
package struct LambdaOptions: SourceType {
    package var format = FormatOptions.automatic

    package init() {}

    package static let type = "lambda"
    package static let meaning = "Events of `logship lambda`: S3 notifications, CloudWatch Logs subscriptions and Kinesis records."
    package static let settings: [Setting<LambdaOptions>] = FormatOptions.settings.map { $0.at(\.format) }

    package var summary: String { "AWS Lambda events, objects as \(format.format.rawValue)" }

    package func open(_ place: SourcePlace) throws -> any Source {
        throw ConfigError("source \(place.flow.name): type lambda only works with `logship lambda`")
    }
}
