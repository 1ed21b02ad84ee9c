import IngestRules
import LogCatalog
import LogModel
import LogQL
import LokiAPI

/// The settings of a redaction request in its ``DeleteRecord`` (docs/format/rewrites.md).
struct StoredRedaction: Sendable {
    /// The settings that cannot have the secret.
    private static let lastingKeys: Set = [
        "id", "key", "streams", "replacement", "line_only", "keep_labels", "whole_word",
    ]

    let key: [UInt8]
    let time: TimeRange
    let shownMatchers: [Matcher]
    let streams: LabelMatching
    /// Nil once it is processed.
    let pending: Redaction?
    /// The settings that it has once it is processed.
    private let lasting: [String: String]

    static func query(of redaction: Redaction, id: String, key: String) -> String {
        let streams = LogQuery(matchers: redaction.shownMatchers).description
        return encoded(
            redaction.settings.merging(["id": id, "key": key, "streams": streams]) { $1 })
    }

    static func summary(_ matchers: [Matcher]) -> String {
        "redact " + LogQuery(matchers: matchers).description
    }

    private static func encoded(_ settings: [String: String]) -> String {
        let members = settings.sorted { $0.key < $1.key }.map { ($0.key, JSONValue.text($0.value)) }
        return JSONValue.members(members).text
    }

    /// - Throws: an error that does not quote the record.
    init(_ record: DeleteRecord) throws(APIError) {
        let invalid = APIError(400, "the redaction request is invalid")
        time = TimeRange(start: record.start, end: record.end.saturatingAdd(1))
        do {
            let members = try JSONValue(parsing: record.query).object ?? []
            let settings = Dictionary(members.map { ($0.name, $0.value.string ?? "") }) { $1 }
            key = Array(settings["key", default: ""].utf8)
            shownMatchers = try LogQuery(parsingFilter: settings["streams"] ?? "").matchers
            streams = try LabelMatching(shownMatchers)
            pending = record.state == .received ? try Redaction(settings, time: time) : nil
            if let pending {
                let sealed = try pending.sealedSettings(key: key) ?? [:]
                lasting = settings.filter { Self.lastingKeys.contains($0.key) }.merging(sealed) {
                    $1
                }
            } else {
                lasting = settings
            }
        } catch { throw invalid }
    }

    var replacement: [UInt8]? { lasting["replacement"].map { Array($0.utf8) } }

    var tag: RedactionTag { RedactionTag(key: key) }

    var rewrite: KeyedRewrite? {
        pending.map { KeyedRewrite(rewrite: $0.rewrite, tag: tag, listsMasked: !masksLateEntries) }
    }

    /// Whether it goes on masking once it is processed.
    var masksLateEntries: Bool { ["digest", "presets", "sealed"].contains { lasting[$0] != nil } }

    var processedQuery: String { Self.encoded(lasting) }

    /// Returns what a processed request does to late entries.
    func rewrite(ofLateText text: [UInt8]) throws -> KeyedRewrite? {
        guard masksLateEntries else { return nil }
        let opened = try Redaction.opening(lasting, key: key, time: time, for: text)
        return opened.map { KeyedRewrite(rewrite: $0.rewrite, tag: tag) }
    }
}
