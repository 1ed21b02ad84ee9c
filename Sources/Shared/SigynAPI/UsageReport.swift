import JSONCoding

/// The size of some lines.
public protocol UsageAmounts: Codable, Sendable {
    var lines: Int { get set }
    /// Raw bytes of lines and metadata.
    var bytes: Int { get set }
    var storedBytes: Int { get set }
}

/// The response of `/sigyn/api/v1/usage`.
public struct UsageReport: APIResponse {
    public struct Sum: UsageAmounts {
        /// The number of rows in `other`.
        public var rows: Int?
        public var lines = 0
        public var bytes = 0
        public var storedBytes = 0

        public init(rows: Int? = nil) { self.rows = rows }
    }

    public struct Row: UsageAmounts {
        public var tenant = ""
        /// Nil for a whole tenant.
        @Nullable public var value: String?
        /// Only in ``UnqueriedServices``.
        public var selector: String?
        public var lines = 0
        public var bytes = 0
        public var storedBytes = 0
        /// One value for each of `days`. ``UnqueriedServices`` has none.
        @OmitEmpty public var linesPerDay: [Int] = []
        @OmitEmpty public var bytesPerDay: [Int] = []
        @Nullable public var lastQueried: WireTime?

        public init() {}
    }

    public struct Tenant: Codable, Sendable {
        public var tenant = ""
        public var dailyQuotaBytes = 0
        public var ingestedTodayBytes = 0
        public var sizeMaxBytes = 0
        public var storedBytes = 0
        public var ingestRules: [Rule] = []

        public init() {}
    }

    public struct Rule: Codable, Sendable {
        public var name = ""
        public var action = ""
        @Nullable public var selector: String?
        public var rate: Double?
        public var after: String?

        public init() {}
    }

    public var days: [String] = []
    @Nullable public var by: String?
    public var total = Sum()
    public var rows: [Row] = []
    /// The sum of the rows beyond the limit.
    @Nullable public var other: Sum?
    public var tenants: [Tenant] = []
    public var trackedSince = WireTime(0)

    public init() {}
}

/// The response of `/sigyn/api/v1/usage/patterns`.
public struct UsagePatterns: APIResponse {
    public struct Service: UsageAmounts {
        public var tenant = ""
        @Nullable public var value: String?
        public var selector = ""
        public var lines = 0
        public var bytes = 0
        public var storedBytes = 0
        public var patterns: [Pattern] = []

        public init() {}
    }

    public struct Pattern: Codable, Sendable {
        public var pattern = ""
        @Nullable public var selector: String?
        /// Spares warnings and errors.
        @Nullable public var ruleSelector: String?
        public var lines = 0
        public var bytes = 0
        public var storedBytes = 0
        public var share = 0.0

        public init() {}
    }

    public var by: String
    public var services: [Service] = []

    public init(by label: String) { by = label }
}

/// The response of `/sigyn/api/v1/usage/unqueried`.
public struct UnqueriedServices: APIResponse {
    public var by = ""
    public var days = 0
    public var trackedSince = WireTime(0)
    public var services: [UsageReport.Row] = []

    public init() {}
}
