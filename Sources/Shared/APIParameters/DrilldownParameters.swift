import LogModel
import LokiAPI

/// Parameters of `/index/volume` and `/index/volume_range`.
public struct VolumeParameters: Sendable, Equatable {
    /// A selector; `{}` is every stream.
    public var query: String
    public var range: TimeRange
    /// Nanoseconds; nil for `/index/volume`.
    public var step: Int64?
    public var targetLabels: [String]
    /// One row for each label name instead of one for each group of streams.
    public var aggregatesLabels: Bool
    public var limit: Int

    public init(_ form: FormValues, hasStep: Bool, now: Timestamp) throws(APIError) {
        query = form["query"] ?? ""
        limit = try Parameters.count(form, "limit", default: Parameters.limitDefault)
        range = try Parameters.instantOrRange(form, now: now)
        if hasStep { step = try Parameters.step(form, start: range.start, end: range.end) }
        targetLabels = (form["targetLabels"] ?? "").split(separator: ",").map { name in
            String(name.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
        }
        .filter { !$0.isEmpty }
        switch form["aggregateBy"] {
        case nil, "series": aggregatesLabels = false
        case "labels": aggregatesLabels = true
        default: throw APIError(400, "invalid aggregation option")
        }
    }
}

/// Parameters of `/detected_labels`.
public struct DetectedLabelsParameters: Sendable, Equatable {
    /// A selector; nil: every stream.
    public var query: String?
    public var range: TimeRange

    public init(_ form: FormValues, now: Timestamp) throws(APIError) {
        query = form["query"]
        range = try Parameters.instantOrRange(form, now: now)
    }
}

/// Parameters of `/detected_fields` and `/detected_field/{name}/values`.
public struct DetectedFieldsParameters: Sendable, Equatable {
    /// A log query.
    public var query: String
    public var range: TimeRange
    /// Lines that are looked at.
    public var lineLimit: Int
    /// Fields, or values, in the answer.
    public var limit: Int

    public init(_ form: FormValues, now: Timestamp) throws(APIError) {
        query = form["query"] ?? ""
        range = try Parameters.instantOrRange(form, now: now)
        _ = try Parameters.step(form, start: range.start, end: range.end)
        lineLimit = try Parameters.count(form, "line_limit", default: 100)
        limit = try Parameters.count(form, form["limit"] == nil ? "field_limit" : "limit", default: 1000)
    }
}

/// Parameters of `/patterns`.
public struct PatternParameters: Sendable, Equatable {
    /// A selector.
    public var query: String
    public var range: TimeRange
    /// Nanoseconds between two counts.
    public var step: Int64

    public init(_ form: FormValues, now: Timestamp) throws(APIError) {
        query = form["query"] ?? ""
        range = try Parameters.instantOrRange(form, now: now)
        step = try Parameters.step(form, start: range.start, end: range.end)
    }
}

/// Parameters of `/compare`.
public struct CompareParameters: Sendable, Equatable {
    /// The time before that a time is held against, as many times as long.
    public static let baseFactor: Int64 = 8

    /// A log query.
    public var query: String
    public var range: TimeRange
    /// What its lines are held against.
    public var baseQuery: String
    public var baseRange: TimeRange
    /// Changes in the answer.
    public var limit: Int

    public init(_ form: FormValues, now: Timestamp) throws(APIError) {
        query = form["query"] ?? ""
        range = try Parameters.instantOrRange(form, now: now)
        limit = try Parameters.count(form, "limit", default: 20)
        baseQuery = form["base_query"] ?? query
        if form["base_start"] != nil || form["base_end"] != nil {
            var base = FormValues()
            base.append("start", form["base_start"] ?? "\(range.start)")
            base.append("end", form["base_end"] ?? "\(range.end)")
            baseRange = try Parameters.instantOrRange(base, now: now)
        } else if baseQuery != query {
            baseRange = range
        } else {
            let (length, overflow) = range.end.subtractingReportingOverflow(range.start)
            let (all, isLong) = length.multipliedReportingOverflow(by: Self.baseFactor)
            let (start, isEarly) = range.start.subtractingReportingOverflow(all)
            baseRange = TimeRange(start: overflow || isLong || isEarly ? .min : start, end: range.start)
        }
    }
}
