import LogModel
import LokiAPI
import SigynAPI

extension LokiClient {
    private struct Translation: APIResponse {
        let query: String
        let diagnosis: SearchDiagnosis?
    }

    private static let translatePath = "/sigyn/api/v1/translate"

    /// Returns the LogQL for a plain search. Only Sigyn translates them.
    ///
    /// - Parameter fields: are extracted from the lines too.
    public func translate(_ text: String, fields: [String]) throws(LokiClientError) -> String {
        var form: FormValues = ["query": text]
        if !fields.isEmpty { form.append("fields", fields.joined(separator: ",")) }
        let response: Translation = try decode(post(Self.translatePath, form))
        return response.query
    }

    /// Explains the empty result of a plain search or a log query.
    public func diagnose(
        _ text: String, in range: TimeRange
    ) throws(LokiClientError) -> SearchDiagnosis? {
        let form = FormValues(text, in: range, ["diagnose": "true"])
        let response: Translation = try decode(post(Self.translatePath, form))
        return response.diagnosis
    }
}
