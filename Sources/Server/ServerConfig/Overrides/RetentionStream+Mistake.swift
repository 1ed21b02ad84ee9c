import LineRules
import LogModel
import LokiAPI

extension RetentionStream {
    /// Names that the server stores as structured metadata.
    static let metadataNames: Set = [
        "detected_level", "severity_text", "severity_number", "trace_id", "span_id",
        Sampler.rateName,
    ]

    /// Why the rule cannot select what its author means, with the remedy; nil if it can.
    var mistake: String? {
        let rule = "the retention_stream rule `\(selector)`"
        if let name = matchers.map(\.name).first(where: Self.metadataNames.contains) {
            return
                "\(rule) cannot select by \(name), which is structured metadata and not a stream "
                + "label: set the longest period, and remove the other lines earlier with an ingest "
                + "rule that has `action: drop` and `after`"
        }
        if !InternalStream.selected(by: matchers).isEmpty {
            return "\(rule) never matches: series and alert history follow series.retention_period"
        }
        return Self.contradictedName(in: matchers).map { name in
            "\(rule) never matches: its conditions on \(name) exclude each other"
        }
    }

    /// Returns a label whose matchers exclude each other.
    static func contradictedName(in matchers: [Matcher]) -> String? {
        for required in matchers where required.operation == .equal {
            // An invalid pattern is an error of the file.
            let sameName = try? LabelMatching(matchers.filter { $0.name == required.name })
            if sameName?.matches(Labels([Label(required.name, required.value)])) == false {
                return required.name
            }
        }
        return nil
    }
}
