import LogModel
import LokiAPI

extension LokiClient {
    /// Why a search has found nothing.
    public struct Diagnosis: Sendable {
        public let message: String
        /// Searches to try instead.
        public let suggestions: [String]
        /// A range that has logs.
        public let range: TimeRange?
    }

    private static let translatePath = "/sigyn/api/v1/translate"

    /// Returns the LogQL for a plain search. Only Sigyn translates them.
    ///
    /// - Parameters:
    ///   - range: only servers before 0.5 read it and `isLive`, to fit the query to the stored lines.
    ///   - fields: are extracted from the lines too.
    public func translate(_ text: String, in range: TimeRange, fields: [String], isLive: Bool) throws(LokiClientError) -> String {
        var form = Self.form(text, range)
        if !fields.isEmpty { form.append("fields", fields.joined(separator: ",")) }
        if isLive { form.append("live", "true") }
        guard let query = try json(post(Self.translatePath, form))["query"]?.string else {
            throw badAnswer(FormatError(.invalid("no query"), at: 0))
        }
        return query
    }

    /// Explains the empty result of a plain search or a log query; nil if the server is too old for that.
    public func diagnose(_ text: String, in range: TimeRange) throws(LokiClientError) -> Diagnosis? {
        var form = Self.form(text, range)
        form.append("diagnose", "true")
        guard let found = try json(post(Self.translatePath, form))["diagnosis"], let message = found["message"]?.string else { return nil }
        let times = ["start", "end"].compactMap { found[$0]?.string }.compactMap { Int64($0) }
        return Diagnosis(
            message: message, suggestions: found["suggestions"]?.array?.compactMap(\.string) ?? [],
            range: times.count == 2 ? TimeRange(start: times[0], end: times[1]) : nil)
    }

    private static func form(_ text: String, _ range: TimeRange) -> FormValues {
        var form = FormValues()
        form.append("query", text)
        form.append("start", TimeText.parameter(for: range.start))
        form.append("end", TimeText.parameter(for: range.end))
        return form
    }
}
