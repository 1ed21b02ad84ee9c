import LogModel

extension Config {
    /// Single sign-on by OpenID Connect, directly or through an AWS load balancer.
    public struct OIDC: Sendable, Equatable {
        public var issuer = ""
        public var clientID = ""
        public var clientSecretFile = ""
        public var cliClientID = ""
        public var cliClientSecretFile = ""
        public var audiences: [String] = []
        public var scopes = ["openid", "profile", "email"]
        public var rolesFile = ""
        public var nameClaim = ""
        public var caFile = ""
        public var keysRefreshInterval: Int64 = 300 * .nanosecondsPerSecond
        public var albSigners: [String] = []
        public var albKeyURL = ""

        public var isOn: Bool { !issuer.isEmpty || !albSigners.isEmpty }

        /// The clients with which the web UI and logq sign in.
        public var clientIDs: Set<String> { Set([clientID, cliClientID].filter { !$0.isEmpty }) }

        /// The audiences for which tokens are accepted.
        public var allAudiences: [String] { ([clientID, cliClientID] + audiences).filter { !$0.isEmpty } }

        /// Rejects incomplete settings, above all those that would leave the server open although they seem to protect it.
        public func check() throws(ConfigError) {
            guard isOn else {
                if self == OIDC() { return }
                throw ConfigError("oidc", "single sign-on needs oidc.issuer or oidc.alb_signers")
            }
            if rolesFile.isEmpty { throw ConfigError("oidc", "single sign-on needs oidc.roles_file, which maps claims to permissions") }
            if issuer.isEmpty && !(clientID.isEmpty && cliClientID.isEmpty) { throw ConfigError("oidc", "a client ID needs oidc.issuer") }
            if !issuer.isEmpty && allAudiences.isEmpty { throw ConfigError("oidc", "oidc.issuer needs oidc.client_id or oidc.audiences") }
            if !clientSecretFile.isEmpty && clientID.isEmpty { throw ConfigError("oidc", "oidc.client_secret_file needs oidc.client_id") }
            if !cliClientSecretFile.isEmpty && cliClientID.isEmpty {
                throw ConfigError("oidc", "oidc.cli_client_secret_file needs oidc.cli_client_id")
            }
            if !scopes.contains("openid") { throw ConfigError("oidc", "oidc.scopes must include openid") }
        }
    }
}

/// The ARN of an Application Load Balancer.
public struct LoadBalancerARN: Sendable {
    public let region: String

    public init?(_ text: String) {
        guard let match = text.wholeMatch(of: /arn:aws[a-z-]*:elasticloadbalancing:([a-z0-9-]+):[0-9]+:loadbalancer\/app\/[^\/]+\/[^\/]+/)
        else { return nil }
        region = String(match.1)
    }
}
