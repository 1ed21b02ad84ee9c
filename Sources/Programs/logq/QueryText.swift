import APIClient
import LogModel
import LogQL
import LogqLines
import LokiAPI
import PlainSearch
import SigynAPI

/// The query of a command, which is LogQL or a plain search.
enum QueryText {
    /// Returns it as LogQL, for a server.
    ///
    /// - Parameter fields: have to be among the labels of the lines.
    static func logQL(_ text: String, fields: [String] = [], client: LokiClient) throws -> String {
        guard PlainSearch.isPlain(text) else { return fields.isEmpty ? text : PlainSearch.extractingFields(from: text) }
        do { return try client.translate(text, fields: fields) } catch {
            guard error.kind == .refused(status: 404) else { throw error }
            throw CommandFailure(sentence: "the server has no plain search, so the query needs a selector such as {app=\"shop\"}: \(error)")
        }
    }

    /// The same for files and stdin.
    ///
    /// - Parameter isLogcli: a pipeline of Loki's stages is LogQL without a selector, and gets no parser.
    static func localLogQL(_ text: String, fields: [String], isLogcli: Bool = false) throws(CommandFailure) -> String {
        let isPipeline = isLogcli && PlainSearch.startsWithStage(text) && !PlainSearch.hasCommands(text)
        guard PlainSearch.isPlain(text), !isPipeline || log(#"{any="any"} "# + text)?.wholeRangeStage != nil else {
            return fields.isEmpty ? text : PlainSearch.extractingFields(from: text)
        }
        do { return try PlainSearch(parsing: text, hasServiceNames: false).logQL(extracting: fields) } catch {
            throw CommandFailure(sentence: "\(error)")
        }
    }

    /// Returns why a search has found nothing, and what to try instead. The result is right without it, so a failure gives no lines.
    static func explainEmpty(_ text: String, in range: TimeRange, client: LokiClient) -> [String] {
        guard PlainSearch.isPlain(text), let diagnosis = try? client.diagnose(text, in: range) else { return [] }
        let times = diagnosis.range.map { ["try: --from \(TimeText.rfc3339($0.start)) --to \(TimeText.rfc3339($0.end))"] } ?? []
        return [diagnosis.message] + times + diagnosis.suggestions.map { "try: \($0)" }
    }

    /// Nil for a metric query, and for an invalid one, which gets the server's own message.
    static func log(_ logQL: String) -> LogQuery? {
        if case .success(.log(let log)) = Result(catching: { try Query(parsing: logQL) }) { log } else { nil }
    }

    /// Whether the text is the name of a service.
    static func isService(_ text: String, in range: TimeRange, client: LokiClient) throws -> Bool {
        guard !text.isEmpty, !text.contains(where: " {=:".contains) else { return false }
        return try client.labelValues("service_name", start: range.start, end: range.end).contains(text)
    }

    static func isMetric(_ text: String) -> Bool {
        text.first { !$0.isWhitespace } != "{" && !PlainSearch.isPlain(text) && log(text) == nil
    }

    /// Returns the LogQL of a plain search with all the fields that conditions can test; typed LogQL stays as it is.
    static func withFields(_ logQL: String, typed: String) -> String {
        PlainSearch.isPlain(typed) ? PlainSearch.extractingFields(from: logQL) : logQL
    }

    /// Returns the stream selector for a search such as `service=shop`; a selector stays as it is.
    static func selector(_ text: String, client: LokiClient) throws -> String {
        guard PlainSearch.isPlain(text), !text.isEmpty else { return text }
        let selector = try logQL(text, client: client)
        guard log(selector)?.stages.isEmpty == true else {
            throw CommandFailure(
                sentence:
                    "expected service=NAME or a selector such as {app=\"shop\"}: to count lines, run `logq 'WORDS | stats count()' [FILE]`")
        }
        return selector
    }

    /// How its lines can be downloaded.
    static func paging(_ logQL: String) -> LogDownload.Paging {
        guard let log = log(logQL), log.wholeRangeStage != nil else { return .byTime }
        return log.sortKeys == nil ? .byCursor : .none
    }
}
