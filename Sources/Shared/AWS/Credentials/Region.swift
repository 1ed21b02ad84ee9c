import HTTPTransport

/// Which part of AWS is meant.
public enum Region {
    /// `AWS_REGION`, `AWS_DEFAULT_REGION`, the profile's; nil when none is named.
    ///
    /// - Parameter profile: nil: that of `AWS_PROFILE`, else `default`.
    public static func find(_ surroundings: Surroundings, profile: String? = nil) -> String? {
        if let named = surroundings.variable("AWS_REGION") ?? surroundings.variable("AWS_DEFAULT_REGION") { return named }
        return ProfileFiles(surroundings)[profile ?? surroundings.variable("AWS_PROFILE") ?? "default"]?["region"]
    }

    /// The same, and where nothing is named the region this EC2 machine stands in.
    public static func findAnywhere(_ surroundings: Surroundings = .system, profile: String? = nil) -> String? {
        find(surroundings, profile: profile)
            ?? InstanceCredentials(surroundings: surroundings, http: HTTPClient(connectionsMax: 1)).region()
    }

    /// `amazonaws.com`, but for the parts of AWS that stand alone: China, the European Sovereign Cloud, and those of secret services.
    static func domain(_ region: String) -> String { domains.first { region.hasPrefix($0.regions) }?.name ?? "amazonaws.com" }

    private static let domains: [(regions: String, name: String)] = [
        ("cn-", "amazonaws.com.cn"), ("eusc-", "amazonaws.eu"), ("us-iso-", "c2s.ic.gov"), ("us-isob-", "sc2s.sgov.gov"),
        ("us-isof-", "csp.hci.ic.gov"), ("eu-isoe-", "cloud.adc-e.uk"),
    ]
}
