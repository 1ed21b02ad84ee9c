import AWS
import LogModel
import LogParsing
import LokiAPI

/// One statistic of a CloudWatch metric, for every resource that has exactly these dimensions.
struct MetricSelection: Hashable, Sendable {
    var namespace = ""
    var name = ""
    var statistic = ""
    var dimensions: [String] = []

    var description: String { "\(namespace) \(name) with the dimensions [\(dimensions.joined(separator: ", "))]" }

    static let settings: [Setting<MetricSelection>] = [
        Setting("namespace", .text, \.namespace, isRequired: true, "Such as `AWS/SQS`."),
        Setting("name", .text, \.name, isRequired: true, "Metric name."),
        Setting("statistic", .statistic, \.statistic, isRequired: true, "CloudWatch statistic."),
        Setting("dimensions", .texts, \.dimensions, "Names of all its dimensions."),
    ]

    /// Those of dashboards/cloudwatch.json.
    static let services: [String: [MetricSelection]] = [
        "alb": all(
            in: "AWS/ApplicationELB", by: "LoadBalancer",
            ["RequestCount": "Sum", "HTTPCode_ELB_5XX_Count": "Sum", "HTTPCode_Target_5XX_Count": "Sum", "TargetResponseTime": "p95"]),
        "rds": all(
            in: "AWS/RDS", by: "DBInstanceIdentifier",
            [
                "CPUUtilization": "Average", "DatabaseConnections": "Maximum", "FreeStorageSpace": "Minimum", "ReadLatency": "Average",
                "WriteLatency": "Average",
            ]),
        "elasticache": all(
            in: "AWS/ElastiCache", by: "CacheClusterId", ["EngineCPUUtilization": "Average", "DatabaseMemoryUsagePercentage": "Maximum"]),
        "lambda": all(in: "AWS/Lambda", by: "FunctionName", ["Invocations": "Sum", "Errors": "Sum", "Duration": "p95"]),
        "ec2": all(in: "AWS/EC2", by: "InstanceId", ["CPUUtilization": "Average", "NetworkIn": "Sum", "NetworkOut": "Sum"]),
    ]

    private static func all(in namespace: String, by dimension: String, _ statistics: KeyValuePairs<String, String>) -> [MetricSelection] {
        statistics.map { MetricSelection(namespace: namespace, name: $0.key, statistic: $0.value, dimensions: [dimension]) }
    }
}

extension ValueKind<String> {
    fileprivate static var statistic: Self {
        checked(expected: "Sum, Average, Minimum, Maximum, SampleCount or a percentile such as p95") { text in
            let isPercentile = text.hasPrefix("p") && Double(text.dropFirst()).map { (0...100).contains($0) } == true
            return isPercentile || ["Sum", "Average", "Minimum", "Maximum", "SampleCount"].contains(text)
        }
    }
}

extension MetricsClient.Query {
    /// `{__metric__="aws_rds_cpu_utilization_average", db_instance_identifier="orders"}`
    var labels: Fields {
        let name = [metric.namespace.lowercased(), metric.name, statistic].map(Self.snakeCase).joined(separator: "_")
        return Fields(metric.dimensions.pairs.map { (Self.snakeCase($0.name), $0.value) } + [(InternalStream.series.label, name)])
    }

    private static func snakeCase(_ text: String) -> String {
        let characters: [Character] = text.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "_" }
        var result = characters.first?.isNumber == true ? "_" : ""
        for (index, character) in characters.enumerated() {
            if index > 0 && character.isUppercase {
                let endsAcronym = characters[index - 1].isUppercase && characters.dropFirst(index + 1).first?.isLowercase == true
                if characters[index - 1].isLowercase || endsAcronym { result += "_" }
            }
            result += character.lowercased()
        }
        return result
    }
}
