import LogModel

/// CloudWatch metrics that are polled into series.
package struct MetricOptions: SourceType {
    var services: [String] = []
    var metrics: [MetricSelection] = []
    /// What the configuration asks for by name. Each is reported while none of its metrics exists.
    var expectations: [(name: String, metrics: [MetricSelection])] = []
    var pollSeconds = 300.0
    var periodSeconds = 60
    var delaySeconds = 180.0
    var lookBackSeconds = 3600.0
    var startSeconds = 86_400.0
    var aws = AWSPlace()
    package var format = FormatOptions()

    package init() {}

    package static let type = "cloudwatch_metrics"
    package static let meaning =
        "Polls CloudWatch metrics into [series](../how-to/record-series.md#cloudwatch). AWS charges for each series at each poll."
    package static let settings: [Setting<MetricOptions>] = [
        Setting(
            "services", .texts, \.services,
            "Built-in sets of metrics: `alb`, `rds`, `elasticache`, `lambda`, `ec2`. The default is all of them, unless `metrics` is set."),
        Setting("metrics", as: "list of mappings", "Other metrics, each with `namespace`, `name`, `statistic` and `dimensions`.") {
            (section, options) throws(ConfigError) in
            for element in try section.sections("metrics") {
                var selection = MetricSelection()
                try MetricSelection.settings.read(element, into: &selection)
                try element.finish()
                options.metrics.append(selection)
            }
        },
        Setting("poll", .seconds, \.pollSeconds, "Interval between polls."),
        Setting("period", .wholeSeconds, \.periodSeconds, "Time that one data point covers: whole minutes that divide an hour."),
        Setting(
            "delay", .seconds, \.delaySeconds, "Time after the end of a period in which CloudWatch still adds to it, and it is not read."),
        Setting("look_back", .seconds, \.lookBackSeconds, "Maximum age at which a late or revised data point is found."),
        Setting("start_from", .seconds, \.startSeconds, "Maximum age of data points to ship on the first start; at most 14 days are read."),
        Setting("aws", AWSPlace.settings, \.aws),
    ]

    package mutating func check(_ section: Section) throws(ConfigError) {
        let known = MetricSelection.services.keys.sorted()
        let isDefault = services.isEmpty && metrics.isEmpty
        if isDefault { services = known }
        expectations = metrics.map { ($0.description, [$0]) }
        for service in services {
            guard let selections = MetricSelection.services[service] else {
                throw section.error("services", "must be among \(known.joined(separator: ", ")), not `\(service)`")
            }
            metrics += selections
            if !isDefault { expectations.append(("the service \(service)", selections)) }
        }
        if isDefault { expectations = [("any of the default services", metrics)] }
        guard periodSeconds > 0, periodSeconds % 60 == 0, 3600 % periodSeconds == 0 else {
            throw section.error("period", "must be whole minutes that divide an hour, such as 1m or 5m")
        }
        guard pollSeconds >= 1 else { throw section.error("poll", "must be at least 1s: AWS charges for each poll") }
    }

    package var summary: String { "\(metrics.count) CloudWatch metrics" }
    package var isReadOnly: Bool { false }
    package var isRetained: Bool { true }
    package var hasLogText: Bool { false }
    package var hasOwnTimes: Bool { true }

    package func open(_ place: SourcePlace) throws -> any Source { try MetricSource(self, place) }
}
