import LogModel

/// Why entries were not stored. Where Loki has a name for the reason, it is the raw value.
public enum RejectionReason: String, Sendable, CaseIterable {
    case tooOld = "greater_than_max_sample_age"
    case tooNew = "too_far_in_future"
    case lineTooLong = "line_too_long"
    case metadataDisallowed = "disallowed_structured_metadata"
    case metadataTooLarge = "structured_metadata_too_large"
    case metadataTooMany = "structured_metadata_too_many"
    case missingLabels = "missing_labels"
    case tooManyLabels = "max_label_names_per_series"
    case labelNameTooLong = "label_name_too_long"
    case labelValueTooLong = "label_value_too_long"
    case duplicateLabel = "duplicate_label_names"
    case invalidStream = "invalid_stream"
    case missingEnforcedLabels = "missing_enforced_labels"
    case blocked = "blocked_ingestion"
    case rateLimited = "rate_limited"
    case streamRateLimited = "per_stream_rate_limit"
    case streamLimit = "stream_limit"
    case quota = "daily_quota"
    case forbidden
    case unauthorized
    case invalidRequest = "invalid_request"
    case invalidDocument = "invalid_document"
    case unsupportedAction = "unsupported_action"
    case requestTooLarge = "request_too_large"
    case overloaded
    case unavailable

    /// The reason for an error that rejects a whole request.
    public init(status: Int) {
        switch status {
        case 401: self = .unauthorized
        case 403: self = .forbidden
        case 413: self = .requestTooLarge
        case 429: self = .overloaded
        case 503: self = .unavailable
        default: self = .invalidRequest
        }
    }

    /// The HTTP status of an entry that is rejected for this reason.
    public var status: Int {
        switch self {
        case .unauthorized: 401
        case .forbidden: 403
        case .requestTooLarge: 413
        case .rateLimited, .streamRateLimited, .streamLimit, .quota, .overloaded: 429
        case .unavailable: 503
        default: 400
        }
    }

    /// The cause and its setting. It quotes nothing of the push.
    public var explanation: String {
        switch self {
        case .tooOld: "the timestamp is older than the retention period, or than limits.reject_old_samples_max_age"
        case .tooNew: "the timestamp is further in the future than limits.creation_grace_period"
        case .lineTooLong: "the line is longer than limits.max_line_size"
        case .metadataDisallowed: "limits.allow_structured_metadata is false"
        case .metadataTooLarge: "the structured metadata is larger than limits.max_structured_metadata_size"
        case .metadataTooMany: "the structured metadata has more pairs than limits.max_structured_metadata_entries_count"
        case .missingLabels: "the stream has no labels"
        case .tooManyLabels: "the stream has more labels than limits.max_label_names_per_series"
        case .labelNameTooLong: "a label name is longer than limits.max_label_name_length"
        case .labelValueTooLong: "a label value is longer than limits.max_label_value_length"
        case .duplicateLabel: "the stream has a label name twice"
        case .invalidStream: "the stream or its labels cannot be decoded"
        case .missingEnforcedLabels: "the stream lacks one of limits.enforced_labels"
        case .blocked: "ingestion is blocked by limits.block_ingestion_until"
        case .rateLimited: "the tenant exceeds limits.ingestion_rate_mb"
        case .streamRateLimited: "the stream exceeds limits.per_stream_rate_limit"
        case .streamLimit: "the tenant has reached limits.max_global_streams_per_user"
        case .quota: "the tenant has used its limits.daily_ingestion_quota"
        case .forbidden: "the credential may not push this"
        case .unauthorized: "the request has no valid credential or tenant"
        case .invalidRequest: "the request cannot be decoded"
        case .invalidDocument: "the document is not a JSON object on one line"
        case .unsupportedAction: "only the actions index and create are supported"
        case .requestTooLarge: "the request is too large"
        case .overloaded: "too many pushes are in flight"
        case .unavailable: "the server cannot store entries now"
        }
    }
}

/// The rejected entries of one push, by reason.
public struct PushRejections: Sendable, Equatable {
    public struct StreamCount: Sendable, Equatable {
        public let labels: Labels
        public var count: Int
    }

    public struct Group: Sendable, Equatable {
        public let reason: RejectionReason
        /// The error message for the first of them.
        public let example: String
        public var count = 0
        /// Their numbers among the push's ``PushItems``.
        public var items: [Int] = []
        /// The counts by stream, where that is known.
        public var streams: [StreamCount] = []
    }

    public private(set) var groups: [Group] = []

    public init() {}

    public mutating func add(
        _ reason: RejectionReason, count: Int, of stream: Labels? = nil, items: ArraySlice<Int> = [], example: @autoclosure () -> String
    ) {
        let index = groups.firstIndex { $0.reason == reason } ?? groups.count
        if index == groups.count { groups.append(Group(reason: reason, example: example())) }
        groups[index].count += count
        groups[index].items += items
        guard let stream else { return }
        if groups[index].streams.last?.labels != stream { groups[index].streams.append(StreamCount(labels: stream, count: 0)) }
        groups[index].streams[groups[index].streams.count - 1].count += count
    }
}
