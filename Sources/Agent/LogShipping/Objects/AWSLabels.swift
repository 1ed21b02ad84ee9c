import LogModel
import LogParsing

/// lambda-promtail's `__aws_*` labels, which its relabeling rules and stages name.
enum AWSLabels {
    static func cloudWatch(group: String, owner: String) -> Fields {
        fields([("__aws_log_type", "cloudwatch"), ("__aws_cloudwatch_log_group", group), ("__aws_cloudwatch_owner", owner)])
    }

    static func kinesis(stream: String) -> Fields { fields([("__aws_log_type", "kinesis"), ("__aws_kinesis_event_source_arn", stream)]) }

    static func object(key: String, format: LineFormat) -> Fields {
        let labels = Fields(ObjectKey(key).labels.map { ($0.name, $0.value) })
        let path = key.split(separator: "/").map(String.init)
        let words = (path.last ?? "").split(separator: "_").map(String.init)
        var owner = labels["account_id"] ?? path.first { $0.count == 12 && $0.allSatisfy(\.isNumber) }
        let (type, source): (String, String?)
        switch ObjectKey(key).format ?? format {
        case .elb: (type, source) = ("s3_lb", labels["lb"])
        case .vpcFlow: (type, source) = ("s3_vpc_flow", words.first { $0.hasPrefix("fl-") })
        case .waf: (type, source) = ("s3_waf", labels["web_acl"])
        case .cloudTrail: (type, source) = ("s3_cloudtrail", words.last.map { String($0.prefix { $0 != "." }) })
        case .s3Access: (type, source) = ("s3_access", path.dropLast(4).last)
        case .cloudfront:
            (type, source) = ("s3_cloudfront", labels["distribution"])
            // The name of a CloudFront log has no account; lambda-promtail uses the prefix.
            owner = path.dropLast().joined(separator: "/")
        case _ where path.contains("GuardDuty"): (type, source) = ("s3_guardduty", nil)
        case _ where path.contains("KafkaBrokerLogs"): (type, source) = ("s3_msk", path.dropLast(2).last)
        default: return Fields()
        }
        return fields([("__aws_log_type", type), ("__aws_\(type)", source ?? ""), ("__aws_\(type)_owner", owner ?? "")])
    }

    private static func fields(_ pairs: [(String, String)]) -> Fields { Fields(pairs.filter { !$0.1.isEmpty }) }
}
