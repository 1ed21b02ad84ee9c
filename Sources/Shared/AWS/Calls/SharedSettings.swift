import HTTPTransport

/// The settings that AWS SDKs take from the environment or the profile: endpoints, FIPS, dual-stack and the CA bundle.
public struct SharedSettings: Sendable {
    private let surroundings: Surroundings
    private let profile: [String: String]

    public init(_ surroundings: Surroundings = .system) {
        self.surroundings = surroundings
        profile = ProfileFiles(surroundings)[surroundings.variable("AWS_PROFILE") ?? "default"] ?? [:]
    }

    /// `ca_bundle` is also `AWS_CA_BUNDLE`.
    subscript(key: String) -> String? { surroundings.variable("AWS_" + key.uppercased()).flatMap { $0.isEmpty ? nil : $0 } ?? profile[key] }

    private func isOn(_ key: String) -> Bool { self[key]?.lowercased() == "true" }

    /// Whether the endpoints differ from the usual ones.
    var hasVariant: Bool { isOn("use_fips_endpoint") || isOn("use_dualstack_endpoint") }

    /// `AWS_ENDPOINT_URL_SERVICE` or `AWS_ENDPOINT_URL`.
    ///
    /// - Parameter service: as in its host name, such as `logs`.
    public func customEndpoint(of service: String) -> String? {
        if isOn("ignore_configured_endpoint_urls") { return nil }
        let identifier = ["logs": "cloudwatch_logs", "monitoring": "cloudwatch", "secretsmanager": "secrets_manager"][service] ?? service
        return self["endpoint_url_" + identifier] ?? self["endpoint_url"]
    }

    /// The custom endpoint, or that of AWS.
    public func endpoint(of service: String, region: String) -> String {
        if let custom = customEndpoint(of: service) { return custom }
        let (domain, isDualStack) = (Region.domain(region), isOn("use_dualstack_endpoint"))
        // In GovCloud, the usual endpoints of these are the FIPS ones.
        let isFIPSAnyway =
            region.hasPrefix("us-gov-") && !isDualStack && ["dynamodb", "logs", "monitoring", "sns", "sqs", "ssm", "sts"].contains(service)
        let name = service + (isOn("use_fips_endpoint") && !isFIPSAnyway ? "-fips" : "")
        guard isDualStack else { return "https://\(name).\(region).\(domain)" }
        if service == "s3" { return "https://\(name).dualstack.\(region).\(domain)" }
        if service == "secretsmanager" { return "https://\(name).\(region).\(domain)" }
        return "https://\(name).\(region)." + (region.hasPrefix("cn-") ? "api.amazonwebservices.com.cn" : "api.aws")
    }

    /// With `AWS_CA_BUNDLE`, unless the options have their own file.
    public func tls(_ options: TLSOptions = TLSOptions()) -> TLSOptions {
        var options = options
        options.caFile = options.caFile ?? self["ca_bundle"]
        return options
    }
}
