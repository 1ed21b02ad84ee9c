import LogModel
import LokiAPI
import YAMLInput

/// Loki's header `X-Loki-Query-Limits`: a JSON object that narrows the limits of one request.
public struct RequestLimits: Sendable {
    public static let header = "X-Loki-Query-Limits"

    private static let bytesMax = 16 << 10
    private static let names = [
        "maxQueryLength", "maxQueryInterval", "maxQueryLookback", "maxQueryTime", "maxEntriesLimitPerQuery", "maxQueryBytesRead",
        "minimumLabelsNumber", "requiredLabels",
    ]

    private var limits = Config.Limits.unlimited

    /// All values of a repeated header apply, and so do repeated members.
    ///
    /// - Throws: ``APIError`` 400 for an invalid or unknown limit, which would otherwise not restrict the request.
    public init(_ values: [String]) throws(APIError) {
        guard values.reduce(0, { $0 + $1.utf8.count }) <= Self.bytesMax else {
            throw Self.invalid("expected at most \(Self.bytesMax) bytes")
        }
        for text in values {
            guard let members = (try? JSONValue(parsing: text))?.object else {
                throw Self.invalid(#"expected a JSON object such as {"maxQueryLength":"1h"}"#)
            }
            for (name, value) in members where value != .null { limits = limits.strictest(try Self.limit(name, value)) }
        }
    }

    public func narrowing(_ other: Config.Limits) -> Config.Limits { other.strictest(limits) }

    private static func limit(_ name: String, _ value: JSONValue) throws(APIError) -> Config.Limits {
        func valid<T: BinaryInteger>(_ number: T?, expected: String) throws(APIError) -> T {
            guard let number, number >= 0 else { throw invalid("expected \(expected) for \(name)") }
            return number
        }
        func duration() throws(APIError) -> Int64 {
            try valid(value.string.flatMap(SettingText.duration), expected: #"a duration such as "1h""#)
        }
        func count() throws(APIError) -> Int { Int(try valid(value.integer, expected: "a non-negative integer")) }

        var limits = Config.Limits.unlimited
        // Go matches the names of members regardless of case.
        switch name.lowercased() {
        case "maxquerylength": limits.maxQueryLength = try duration()
        case "maxqueryinterval": limits.maxQueryRange = try duration()
        case "maxquerylookback": limits.maxQueryLookback = try duration()
        case "maxquerytime": limits.queryTimeout = try duration()
        case "maxentrieslimitperquery": limits.maxEntriesLimitPerQuery = try count()
        case "minimumlabelsnumber": limits.minimumLabelsNumber = try count()
        case "maxquerybytesread":
            let bytes = value.string.flatMap(SettingText.size) ?? value.integer.map { Int($0) }
            limits.maxQueryBytesRead = try valid(bytes, expected: #"a size such as "10GB""#)
        case "requiredlabels":
            limits.requiredLabels = value.array?.compactMap(\.string) ?? []
            guard limits.requiredLabels.count == value.array?.count else { throw invalid("expected a list of label names for \(name)") }
        case "tsdbshardingstrategy": break
        default:
            let near = SettingText.nearest(to: name, in: names, within: .max).map { ", did you mean `\($0)`?" }
            throw invalid("unknown limit `\(name.prefix(100))`" + (near ?? "; valid limits: \(names.joined(separator: ", "))"))
        }
        return limits
    }

    private static func invalid(_ problem: String) -> APIError { APIError(400, "invalid \(header): \(problem)\n") }
}
