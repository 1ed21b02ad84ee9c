import IngestRules
import LogCatalog
import LogModel
import LogQL
import LokiAPI

/// A redaction request as the query of a ``DeleteRecord`` (docs/format/rewrites.md). It is not LogQL, so
/// no release can take it for a delete request.
struct StoredRedaction: Sendable {
    static let keyword = "redact "
    private static let prefix = keyword + "v1 "
    /// The settings that cannot have the secret.
    private static let lastingKeys: Set = [
        "id", "key", "streams", "replacement", "line_only", "keep_labels", "whole_word",
    ]

    private let settings: [String: String]
    let key: [UInt8]
    let time: TimeRange
    let shownMatchers: [Matcher]
    let streams: LabelMatching
    /// Nil once it is processed.
    let pending: Redaction?

    static func query(of redaction: Redaction, id: String, key: String) -> String {
        let streams = LogQuery(matchers: redaction.shownMatchers).description
        return encoded(
            redaction.settings.merging(["id": id, "key": key, "streams": streams]) { $1 })
    }

    static func summary(_ matchers: [Matcher]) -> String {
        keyword + LogQuery(matchers: matchers).description
    }

    private static func encoded(_ settings: [String: String]) -> String {
        let members = settings.sorted { $0.key < $1.key }.map { ($0.key, JSONValue.text($0.value)) }
        return prefix + Base64.encoded(Array(JSONValue.members(members).text.utf8))
    }

    /// - Throws: an error that does not quote the record.
    init(_ record: DeleteRecord) throws(APIError) {
        let invalid = APIError(400, "the redaction request is invalid, or of a newer release")
        guard record.query.hasPrefix(Self.prefix),
            let json = Base64.decoded(record.query.utf8.dropFirst(Self.prefix.count))
        else { throw invalid }
        time = TimeRange(start: record.start, end: record.end.saturatingAdd(1))
        do {
            let members = try JSONValue(parsing: json).object ?? []
            settings = Dictionary(members.map { ($0.name, $0.value.string ?? "") }) { $1 }
            key = Array(settings["key", default: ""].utf8)
            shownMatchers = try LogQuery(parsingFilter: settings["streams"] ?? "").matchers
            streams = try LabelMatching(shownMatchers)
            pending = record.state == .received ? try Redaction(settings, time: time) : nil
        } catch { throw invalid }
    }

    var tag: RedactionTag { RedactionTag(key: key) }

    var rewrite: KeyedRewrite? { pending.map { KeyedRewrite(rewrite: $0.rewrite, tag: tag) } }

    /// Whether it goes on masking once it is processed: it needs no filter and no expression.
    var masksLateEntries: Bool {
        guard let pending else { return settings["digest"] != nil || settings["presets"] != nil }
        return pending.query == LogQuery(matchers: shownMatchers) && settings["expression"] == nil
    }

    var processedQuery: String {
        var kept = settings.filter { Self.lastingKeys.contains($0.key) }
        if masksLateEntries {
            kept["digest"] = settings["text"].map {
                TextDigest(of: Array($0.utf8), key: key).stored
            }
            kept["presets"] = settings["presets"]
        }
        return Self.encoded(kept)
    }

    /// Returns what a processed request does to late entries.
    func rewrite(ofLate entries: PushedEntries) throws -> KeyedRewrite? {
        guard pending == nil else { return nil }
        var settings = settings
        settings["selector"] = settings["streams"]
        if let digest = TextDigest(stored: settings["digest"] ?? "", key: key) {
            let places =
                [entries.columns.lines, entries.columns.metadata]
                + entries.streams.map(\.labels.encoded)
            for bytes in places where settings["text"] == nil {
                settings["text"] = try digest.find(in: bytes)
            }
        }
        guard settings["text"] != nil || settings["presets"] != nil else { return nil }
        return KeyedRewrite(rewrite: try Redaction(settings, time: time).rewrite, tag: tag)
    }
}
