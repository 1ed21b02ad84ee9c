import JSONCoding

/// The part of the response of `/sigyn/api/v1/alerts` that logq reads.
public struct AlertList: APIResponse {
    public struct Alert: Codable, Sendable {
        public let state: String
        public let labels: [String: String]
        public let annotations: [String: String]
        public let value: String
        public let activeAt: String
        public let statement: String?
    }

    public struct Rule: Codable, Sendable {
        public let state: String
        public let name: String
        public let namespace: String
        public let group: String
        public let lastError: String
        public let expr: String
        @OmitEmpty public var createdBy: String
        @OmitEmpty public var changedBy: String
        private let meaning: Meaning

        /// Empty unless the rule was written as a search.
        public var search: String { meaning.isSearch ? meaning.condition.search ?? "" : "" }
    }

    private struct Meaning: Codable {
        let isSearch: Bool
        let condition: Condition
    }

    private struct Condition: Codable {
        let search: String?
    }

    /// `alerts/count` omits both lists.
    @OmitEmpty public var alerts: [Alert]
    @OmitEmpty public var rules: [Rule]
    @OmitEmpty public var restricted: Bool
}
