/// The response of `/sigyn/api/v1/queries`.
public struct QueryList: APIResponse {
    public struct Row: Codable, Sendable {
        public var id = ""
        public var node = ""
        public var tenant = ""
        public var identity = ""
        public var claimedUser = ""
        public var claimedDashboard = ""
        public var claimedPanel = ""
        public var route = ""
        public var query = ""
        @Nullable public var start: WireTime?
        @Nullable public var end: WireTime?
        public var started = WireTime(0)
        public var seconds = 0.0
        public var state = ""
        public var memoryBytes = 0
        public var estimatedBytes = 0

        public init() {}
    }

    public var queries: [Row] = []
    public var warnings: [String] = []

    public init() {}
}
