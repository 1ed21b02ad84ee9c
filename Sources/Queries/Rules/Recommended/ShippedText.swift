import LogModel

/// A rule, or the settings of a group, as some releases have shipped it in config/rules.
///
/// When a shipped text changes or goes, end the range of its row at the last release, and add a row
/// for the new text. Never change a hash that a release has shipped.
struct ShippedText: Sendable {
    /// The minor version of this release.
    static let today = 9

    /// By the name of the file. The rules of one name are in the order of their file.
    static let all = ["services": services, "errors": errors, "aws": aws]

    /// Minor versions: 7 is 0.7.0.
    let releases: ClosedRange<Int>
    let group: String
    /// Nil for the settings of the group.
    let name: String?
    let hash: String

    init(_ releases: ClosedRange<Int>, _ group: String, _ name: String?, _ hash: String) {
        self.releases = releases
        self.group = group
        self.name = name
        self.hash = hash
    }

    private static let services: [ShippedText] = [
        .init(2...today, "services", nil, "ca0841e84d53251f"),
        .init(2...6, "services", "ServiceErrors", "9dedd01c19e5cff4"),
        .init(2...3, "services", "LogsStopped", "060c3824cb1f30d7"),
        .init(2...6, "services", "ServiceRestarts", "ebded6453cdbdc7a"),
        .init(2...2, "services", "CertificateEnds", "f81eba902cd0c780"),
        .init(2...6, "services", "service:errors:rate5m", "5d42b84c7b9604ea"),
        .init(3...6, "services", "CertificateEnds", "f8eedd69a1e065f4"),
        .init(4...6, "services", "LogsStopped", "eee2cdc626277370"),
        .init(7...today, "outages", nil, "96503c2949af6398"),
        .init(7...7, "outages", "ServiceOutage", "106af4461529e3b8"),
        .init(7...7, "services", "LogsStopped", "fa7d02f19ff87e21"),
        .init(7...today, "services", "service:errors:rate5m", "1e4d10459636feaa"),
        .init(8...today, "outages", "ServiceOutage", "1065c33dea4ffa6c"),
        .init(8...today, "outages", "OperationFailing", "585d205bfd378557"),
        .init(8...today, "outages", "ServiceOutage", "e6add985b9bd9a5b"),
        .init(8...today, "outages", "ErrorsInARow", "3cbd95ad1d03b08e"),
        .init(8...today, "services", "ServiceSlow", "a6f5307d4b012e1a"),
        .init(8...today, "services", "ServiceSlow", "e0e21eda85196bf9"),
        .init(8...today, "services", "LogsStopped", "1d50bc82dd1d88c0"),
    ]

    private static let errors: [ShippedText] = [
        .init(5...today, "errors", nil, "52111b8550b743e6"),
        .init(5...5, "errors", "NewError", "cf26fcb2b3a82a72"),
        .init(6...6, "errors", "NewError", "9938ca0c2afb0514"),
        .init(7...7, "errors", "NewError", "7b87162fd9f5da80"),
        .init(8...today, "errors", "NewError", "6446542bdd7492b4"),
    ]

    private static let aws: [ShippedText] = [
        .init(2...4, "load balancers", nil, "209c95812d7e5ea8"),
        .init(2...2, "load balancers", "LoadBalancerErrors", "9cf696513fdaca31"),
        .init(2...2, "load balancers", "LoadBalancerWithoutTargets", "36eb79ad0af28abf"),
        .init(2...4, "load balancers", "aws_alb:requests:rate5m", "b0000b5b0f118f65"),
        .init(2...4, "cloudfront", nil, "df6f12a601617a82"),
        .init(2...2, "cloudfront", "CloudFrontErrors", "acbc52855f343aef"),
        .init(3...6, "load balancers", "LoadBalancerErrors", "ae6c1bfe4790e585"),
        .init(3...6, "load balancers", "LoadBalancerWithoutTargets", "4eb806fd3b5c0023"),
        .init(3...6, "cloudfront", "CloudFrontErrors", "a885c44c9c10f87b"),
        .init(4...today, "aws delivery", nil, "84fdb95712ce6fd2"),
        .init(4...5, "aws delivery", "LogsStopped", "0dd3d9e18bc4524b"),
        .init(5...today, "load balancers", nil, "895e7e1323cbf3b3"),
        .init(5...today, "load balancer series", nil, "4cfd0e2be144e82c"),
        .init(5...today, "load balancer series", "aws_alb:requests:rate5m", "b0000b5b0f118f65"),
        .init(5...today, "cloudfront", nil, "ffb2d13d39cf3a38"),
        .init(6...6, "aws delivery", "LogsStopped", "fbbe1782ae6d23f9"),
        .init(7...7, "load balancers", "LoadBalancerErrors", "dc3171f7ce058359"),
        .init(7...7, "cloudfront", "CloudFrontErrors", "213d1f4bedeb57f7"),
        .init(7...today, "aws delivery", "LogsStopped", "c7376e4a5377472b"),
        .init(8...today, "load balancers", "LoadBalancerErrors", "800bb9fd10849c50"),
        .init(8...today, "cloudfront", "CloudFrontErrors", "f3db9e777e33d8a6"),
    ]
}

extension Rule {
    /// Ignores a pause, and the LogQL to which a release has compiled a search.
    var textHash: String {
        var rule = self
        rule.isPaused = false
        let keys = condition?.keys ?? [("expr", expression.trimmingSpaces())]
        var texts = [kind.rawValue, name] + keys.flatMap { [$0.name, $0.value] }
        texts += ["\(pendingTime)", "\(keepFiringTime)"]
        return AlertNotice.hash(texts + rule.labels.texts + [""] + annotations.texts)
    }
}

extension RuleGroup {
    var settingsHash: String {
        var settings = self
        settings.rules = []
        return AlertNotice.hash([settings.yaml])
    }
}
