import JSONCoding

/// The response of `/sigyn/api/v1/session`: the caller's own credential.
public struct SessionReport: APIResponse {
    public var multiTenant = false
    /// Nil: any tenant.
    @Nullable public var tenants: [String]?
    /// Nil on a server without authentication.
    @Nullable public var name: String?
    public var permissions: [String] = []
    /// Nil: all streams.
    @Nullable public var selectors: [String]?
    @Nullable public var maxQueryLookbackSeconds: Int?
    @Nullable public var expires: WireTime?
    public var manages = false
    public var changesPassword = false
    public var audit = false
    public var pushURL: String?
    @OmitEmpty public var passive = false

    public init() {}
}
