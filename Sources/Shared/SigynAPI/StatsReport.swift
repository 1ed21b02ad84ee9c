import JSONCoding

/// The response of `/sigyn/api/v1/stats`. docs/reference/stats.md describes the members.
public struct StatsReport: APIResponse {
    public struct Group: Codable, Sendable {
        public var name = ""
        public var field = ""
        @OmitEmpty public var bucket = false

        public init() {}
    }

    public struct Measure: Codable, Sendable {
        public var name = ""
        public var unit = ""
        public var displayUnit = ""
        public var additive = false
        @Nullable public var logql: String?
        /// The index of the measure whose earlier value this is.
        public var earlier: Int?
        /// These two are omitted without `alert=true`.
        public var series: Nullable<String>?
        public var denominator: Nullable<String>?

        public init() {}
    }

    /// The parts of the search as they were typed, for the web UI's builder.
    public struct Clause: Codable, Sendable {
        public var lines = ""
        public var measures: [String] = []
        public var names: [String] = []
        public var groups: [String] = []
        public var time = ""
        public var filters: [String] = []
        public var compares: [String] = []
        public var sort = ""
        public var limit = ""
        public var measureUses: [[Int]] = []
        public var filterUses: [[Int]] = []
        @Nullable public var withErrorRate: String?

        public init() {}
    }

    public struct Sort: Codable, Sendable {
        public var name = ""
        public var descending = false
    }

    public struct Row: Codable, Sendable {
        public var by: [String] = []
        public var values: [Double?] = []
        public var search: String?
        /// Has `from`, `to` and `terms`.
        public var bucket: [String: String]?
        /// Each has the start of a step in Unix seconds, and then its values.
        @OmitEmpty public var points: [[Double?]] = []

        public init() {}
    }

    public struct Cost: APIResponse {
        public var seconds = 0.0
        public var lines = 0
        public var bytes = 0
        public var blocks = 0
        public var evaluations = 0
    }

    public var logql = ""
    public var by: [Group] = []
    public var measures: [Measure] = []
    public var clause = Clause()
    public var sort = Sort()
    public var limit = 0
    /// In seconds.
    @Nullable public var step: Double?
    public var rows: [Row] = []
    public var groups = 0
    public var lines = 0
    public var warnings: [String] = []
    public var cost = Cost()

    public init() {}
}
