import LogParsing
import LokiAPI

/// Derives `service_name` from a CloudWatch log group. Otherwise the server would take `job`,
/// which is the same for all groups.
struct LogGroupService {
    /// The labels that a server with default settings prefers to `job` as the service's name.
    static let namingLabels =
        ["service_name"] + PushLimits().discoverServiceName.prefix { $0 != "job" }

    /// The start of a group's name, which the database's name follows, and the service's prefix.
    /// A database often has the name of its application, so its prefix keeps them apart.
    private static let databases = [
        (start: "/aws/rds/instance/", prefix: "rds/"),
        (start: "/aws/rds/cluster/", prefix: "rds/"),
        (start: "/aws/docdb/", prefix: "docdb/"),
        (start: "/aws/neptune/", prefix: "neptune/"),
    ]
    private static let functionStart = "/aws/lambda/"

    /// Consecutive records nearly always have the same labels.
    private var last = (before: Fields(), after: Fields())

    /// Leaves labels unchanged that name a service already, or have no `log_group`.
    mutating func addName(to labels: inout Fields) {
        if labels != last.before {
            last = (labels, labels)
            let isNamed = Self.namingLabels.contains { labels.index(of: $0) != nil }
            if !isNamed, let group = labels["log_group"] {
                last.after.append("service_name", Self.name(ofGroup: group))
            }
        }
        labels = last.after
    }

    /// `/aws/lambda/pay` is `pay`, and `/aws/rds/instance/main/error` is `rds/main`.
    /// Any other group keeps its name.
    static func name(ofGroup group: String) -> String {
        if group.hasPrefix(functionStart), group != functionStart {
            return String(group.dropFirst(functionStart.count))
        }
        guard let database = databases.first(where: { group.hasPrefix($0.start) }) else {
            return group
        }
        return database.prefix + group.dropFirst(database.start.count).prefix { $0 != "/" }
    }
}
