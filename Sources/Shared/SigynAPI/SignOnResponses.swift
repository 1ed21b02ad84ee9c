import JSONCoding

/// The response of `/sigyn/api/v1/sign-on`.
public struct SignOnMethods: APIResponse {
    public var singleSignOn = false
    public var passwords = false
    public var open = false
    @OmitEmpty public var awaitsSetup = false

    public init() {}
}

/// The response of `/sigyn/api/v1/sign-on/authorize`.
public struct SignOnRedirect: APIResponse {
    public var url = ""
    public var state = ""
    public var verifier = ""

    public init() {}
}

/// The response of `/sigyn/api/v1/sign-on/device`.
public struct SignOnDevice: APIResponse {
    public var url = ""
    public var userCode = ""
    public var deviceCode = ""
    public var verifier = ""
    public var intervalSeconds: Int64 = 0
    public var expiresSeconds: Int64 = 0

    public init() {}
}

/// The response of `/sigyn/api/v1/sign-on/token`, and to a new password.
public struct SignOnToken: APIResponse {
    public var token: String?
    /// Relative, because the client's clock may be wrong.
    public var expiresSeconds: Int64?
    public var refreshToken: String?
    /// Only a password session has a name.
    public var name: String?
    /// The only member while the user has not confirmed a device's code.
    public var slowDown: Bool?
    @OmitEmpty public var warnings: [String] = []

    public init() {}
}

/// The response of `/sigyn/api/v1/sign-on/sign-out`.
public struct SignOutReport: APIResponse {
    @Nullable public var url: String?
    public var warnings: [String] = []

    public init() {}
}
