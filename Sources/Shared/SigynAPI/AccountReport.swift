import JSONCoding

/// The part of the response to a change of a user or token that logq and `sigyn init` read.
public struct AccountReport: APIResponse {
    public static let keys = JSONCoder.Keys.snakeCase

    public let name: String?
    public let token: String?
    public let link: String?
    public let serverUrl: String?
    public let expires: String?
    public let overlapUntil: String?
    @OmitEmpty public var warnings: [String]
}
