import JSONCoding

/// The part of the response of `/sigyn/api/v1/silences` that logq reads.
public struct SilenceList: APIResponse {
    public struct Silence: Codable, Sendable {
        public let id: String
        public let status: Status
        public let startsAt: String
        public let endsAt: String
        public let matchingAlerts: Int
        public let selector: String
        public let comment: String
        public let createdBy: String
        /// The authenticated name of the client that has chosen `createdBy`.
        public let author: String?
        @OmitEmpty public var restricted: Bool
    }

    public struct Status: Codable, Sendable {
        public let state: String
    }

    public let silences: [Silence]
    @OmitEmpty public var restricted: Bool
}

/// The response to a new silence.
public struct SilenceReceipt: APIResponse {
    public let silenceID: String

    public init(id: String) { silenceID = id }
}
