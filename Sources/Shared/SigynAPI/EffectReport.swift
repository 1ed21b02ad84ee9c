import JSONCoding

/// The response of `/sigyn/api/v1/redact/preview`, and a row of ``AgeRuleList``: what a rewrite
/// will do to stored lines.
public struct EffectReport: APIResponse {
    public struct Example: Codable, Sendable {
        public var timestamp = WireTime(0)
        /// `removed` or `masked`.
        public var change = ""
        /// A masked line is shown as it would become.
        public var line = ""

        public init() {}
    }

    public var removedLines = 0
    public var maskedLines = 0
    /// The size of lines and metadata, before compression.
    public var savedBytes = 0
    /// False if more lines are affected than have been counted.
    public var complete = true
    /// Whether a pending redaction masks text that is therefore not counted.
    @OmitEmpty public var hidden = false
    public var examples: [Example] = []
    /// Only a redaction has notes.
    public var notes: [String]?
    /// Only a row of ``AgeRuleList`` has these three.
    public var after: String?
    public var rules: [String]?
    public var status: String?

    public init() {}
}

/// The response of `/sigyn/api/v1/ingest_rules/by_age`.
public struct AgeRuleList: APIResponse {
    public var ages: [EffectReport] = []

    public init() {}
}

/// The response of `/sigyn/api/v1/redact`.
public struct RedactionReceipt: APIResponse {
    public static let keys = JSONCoder.Keys.snakeCase

    public let requestId: String
    public let notes: [String]

    public init(id: String, notes: [String]) {
        requestId = id
        self.notes = notes
    }
}
