import JSONCoding

/// The response of `/sigyn/api/v1/receivers`.
public struct ReceiverList: APIResponse {
    public struct Row: Codable, Sendable {
        public var name = ""
        public var kind = ""
        public var health = ""
        public var lastError = ""
        /// Nil for a receiver that takes no alerts.
        public var waiting: Int?
        public var matchers: String?
        public var groupBy: [String]?
        @OmitEmpty public var `default` = false
        @OmitEmpty public var stored = false

        public init() {}
    }

    public struct Alert: Codable, Sendable {
        public let labels: [String: String]

        public init(labels: [String: String]) { self.labels = labels }
    }

    public var receivers: [Row] = []
    /// The firing alerts that no receiver takes.
    @OmitEmpty public var unrouted: [Alert] = []
    @OmitEmpty public var reloadFailed = false

    public init() {}
}

/// The response of `/sigyn/api/v1/receivers/route`.
public struct RouteList: APIResponse {
    public struct Row: Codable, Sendable {
        public let name: String
        public let type: String
    }

    public let receivers: [Row]

    public init(_ receivers: [(name: String, type: String)]) {
        self.receivers = receivers.map { Row(name: $0.name, type: $0.type) }
    }
}
