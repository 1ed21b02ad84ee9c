import LogModel
import LokiAPI
import SigynAPI

extension LokiClient {
    /// Bytes of streams by label set or by label name: a vector, or with a step a matrix.
    ///
    /// - Parameters:
    ///   - limit: most series.
    ///   - targetLabels: what to group by; none: the labels that the selector names.
    ///   - byLabels: one row for each label name, instead of label sets.
    ///   - step: nanoseconds between points.
    public func volume(
        _ selector: String, in range: TimeRange, limit: Int, targetLabels: [String] = [], byLabels: Bool = false,
        step: Int64? = nil
    ) throws(LokiClientError) -> QueryAnswer {
        var form = FormValues(selector, in: range, ["limit": "\(limit)"])
        if !targetLabels.isEmpty { form.append("targetLabels", targetLabels.joined(separator: ",")) }
        if byLabels { form.append("aggregateBy", "labels") }
        if let step { form.append("step", "\(step / 1_000_000)ms") }
        let body = try listing(step == nil ? "/loki/api/v1/index/volume" : "/loki/api/v1/index/volume_range", form)
        do { return try QueryAnswer.decode(body) } catch { throw badAnswer(error) }
    }

    /// Patterns of the headlines that match, as the server orders them. Loki accepts only a selector, and mines whole lines.
    public func patterns(
        _ selector: String, in range: TimeRange, step: Int64? = nil, ofHeadlines: Bool = true
    ) throws(LokiClientError) -> (patterns: [DrilldownListing.Pattern], sampledLines: Int?) {
        var form = FormValues(selector, in: range)
        if let step { form.append("step", "\(step / 1_000_000)ms") }
        let isSelector = selector.last { !$0.isWhitespace } == "}"
        if ofHeadlines { form.append("headlines", "true") }
        let body: [UInt8]
        do { body = try listing("/sigyn/api/v1/patterns", form) } catch {
            // A proxy in front of Loki may deny unknown paths.
            guard isSelector, [401, 403, 404].contains(where: { error.kind == .refused(status: $0) }) else { throw error }
            body = try listing("/loki/api/v1/patterns", form)
        }
        let found: DrilldownListing = try decode(body)
        guard found.data.allSatisfy({ $0.samples.allSatisfy { $0.count == 2 } }) else {
            throw badAnswer(FormatError(.invalid("a sample needs a time and a count"), at: 0))
        }
        return (found.data, found.sampledLines)
    }

    /// What fields the newest lines of a query have.
    ///
    /// - Parameters:
    ///   - lineLimit: lines that are looked at.
    ///   - limit: most fields.
    public func detectedFields(
        _ query: String, in range: TimeRange, lineLimit: Int, limit: Int
    ) throws(LokiClientError) -> [DrilldownListing.Field] {
        let form = FormValues(query, in: range, ["line_limit": "\(lineLimit)", "limit": "\(limit)"])
        let found: DrilldownListing = try decode(listing("/loki/api/v1/detected_fields", form))
        return found.fields
    }

    /// Values of one of them.
    public func detectedFieldValues(
        _ name: String, _ query: String, in range: TimeRange, lineLimit: Int, limit: Int
    ) throws(LokiClientError) -> [String] {
        let form = FormValues(query, in: range, ["line_limit": "\(lineLimit)", "limit": "\(limit)"])
        let found: DrilldownListing = try decode(listing("/loki/api/v1/detected_field/\(URLEscape.escaped(name))/values", form))
        return found.values
    }

    /// What more of a query's lines have than of others.
    ///
    /// - Parameters:
    ///   - base: the others; nil: lines of the same query.
    ///   - baseStart: when the others are of another time than the server chooses, which is the time before, or the same time for another query.
    public func compare(
        _ query: String, in range: TimeRange, base: String? = nil, baseStart: Timestamp? = nil, baseEnd: Timestamp? = nil, limit: Int
    ) throws(LokiClientError) -> ChangeReport.Comparison {
        var form = FormValues(query, in: range, ["limit": "\(limit)", "base_query": base])
        if let baseStart { form.append("base_start", "\(baseStart)") }
        if let baseEnd { form.append("base_end", "\(baseEnd)") }
        let report: ChangeReport = try decode(listing("/loki/api/v1/compare", form))
        return report.data
    }
}
