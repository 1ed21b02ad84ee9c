import LogModel

extension SettingsTable {
    static let oidc: [Setting<Config>] = [
        Setting(
            key: "oidc.issuer", kind: .init(.baseURL, \.oidc.issuer, type: "URL, or empty"),
            meaning: "Issuer URL of the OpenID Connect provider, see docs/reference/single-sign-on.md. Setting it enables authentication."),
        Setting(
            key: "oidc.client_id", kind: .optionalText(\.oidc.clientID, type: "ID"),
            meaning: "Client ID with which the web UI and logq sign in. Empty accepts only tokens that other programs have obtained."),
        Setting(
            key: "oidc.client_secret_file", kind: .optionalText(\.oidc.clientSecretFile),
            meaning: "File with the secret of `oidc.client_id`. Empty for a public client."),
        Setting(
            key: "oidc.cli_client_id", kind: .optionalText(\.oidc.cliClientID, type: "ID"),
            meaning: "ID of a separate client with which logq signs in. Empty uses `oidc.client_id` and its secret."),
        Setting(
            key: "oidc.cli_client_secret_file", kind: .optionalText(\.oidc.cliClientSecretFile),
            meaning: "File with the secret of `oidc.cli_client_id`. Empty for a public client."),
        Setting(
            key: "oidc.audiences", kind: .list(\.oidc.audiences),
            meaning: "Audiences to accept besides the client IDs, such as the client ID of Grafana or of a load balancer."),
        Setting(
            key: "oidc.scopes", kind: .list(\.oidc.scopes),
            meaning: "Scopes that the web UI and logq request. Most providers issue refresh tokens only with `offline_access`."),
        Setting(
            key: "oidc.roles_file", kind: .optionalText(\.oidc.rolesFile),
            meaning: "File that maps claims to permissions, tenants and selectors; reloaded when it changes."),
        Setting(
            key: "oidc.name_claim", kind: .optionalText(\.oidc.nameClaim, type: "claim"),
            meaning: "Claim that names a user in messages and in the audit log. Empty tries the usual user name and email claims."),
        Setting(
            key: "oidc.ca_file", kind: .optionalText(\.oidc.caFile),
            meaning: "PEM file with the CA certificates to trust for the provider, instead of the system's."),
        Setting(
            key: "oidc.keys_refresh_interval", kind: .duration(\.oidc.keysRefreshInterval, in: 1_000_000_000...86_400_000_000_000),
            meaning: "Interval at which the provider's signing keys are fetched, so that a withdrawn key stops working."),
        Setting(
            key: "oidc.alb_signers", kind: .list(\.oidc.albSigners, of: .loadBalancers),
            meaning: "ARNs of the AWS load balancers whose signed identity header is accepted. Setting it enables authentication."),
        Setting(
            key: "oidc.alb_key_url", kind: .init(.baseURL, \.oidc.albKeyURL, type: "URL, or empty"),
            meaning: "Base URL of the load balancers' public keys. Empty uses AWS's endpoint in the region of the signer."),
    ]
}

extension ValueKind<String> {
    fileprivate static let baseURL = ValueKind<String>.text.validated { url, _ in
        if url.isEmpty || url.wholeMatch(of: /https?:\/\/[^\s\/?#@]+[^\s?#@]*/) != nil { return nil }
        return .unexpected(Secret(url: url).description, expected: "a URL such as https://id.example/realms/main, without user or query")
    }

    fileprivate static let loadBalancers = checked(
        "ARNs", expected: "ARNs such as arn:aws:elasticloadbalancing:REGION:ACCOUNT:loadbalancer/app/NAME/ID"
    ) { LoadBalancerARN($0) != nil }
}
