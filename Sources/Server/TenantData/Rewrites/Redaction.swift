import IngestRules
import LineRules
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import Rules
import ServerConfig

/// A request to mask text in stored entries, compiled from its parameters.
public struct Redaction: Sendable {
    private static let ruleKeys = ["selector", "expression", "presets", "replacement", "line_only"]
    private static let keys = ruleKeys + ["text", "keep_labels"]
    private static let bytesMax = 16 << 10
    /// Keeps the regular expression small, since every query runs it.
    private static let hiddenWithEscapesBytesMax = 256

    var settings: [String: String]
    public private(set) var rewrite: Rewrite
    /// Finds the entries that queries mask until it is processed: those with a literal text, or all
    /// for a pattern. If it removes entries, queries hide those with a text instead.
    let hiding: Tombstone?
    let query: LogQuery
    let redactor: Redactor

    /// - Parameter selector: that of the form, limited to the caller's streams.
    public init(_ form: FormValues, selector: String, time: TimeRange) throws(APIError) {
        var settings: [String: String] = [:]
        for (name, value) in form.pairs where name != "start" && name != "end" && !value.isEmpty {
            guard Self.keys.contains(name), settings.updateValue(value, forKey: name) == nil else {
                let names = Self.keys.joined(separator: ", ")
                throw APIError(
                    400, "unknown or repeated parameter: expected start, end, \(names)\n")
            }
        }
        settings["selector"] = selector
        guard settings.values.reduce(0, { $0 + $1.utf8.count }) <= Self.bytesMax else {
            throw APIError(400, "the request is too long: the maximum is \(Self.bytesMax) bytes\n")
        }
        try QueryChecks.checkStages(try QueryService.parse(selector))
        try self.init(settings, time: time)
        guard InternalStream.selected(by: query.matchers).isEmpty else {
            throw APIError(
                400, "cannot redact series or alert history alone: use a delete request\n")
        }
    }

    init(_ settings: [String: String], time: TimeRange) throws(APIError) {
        let rule = try Self.rule(settings)
        guard case .redact(let redactor) = rule.action, let query = rule.selector?.query else {
            throw APIError(400, "selector not set\n")
        }
        let text = settings["text"]
        let isHistory = !InternalStream.selected(by: query.matchers).isEmpty
        let conditions = isHistory ? [] : try TextSearch.conditions(for: text ?? "")
        let isShort = text?.utf8.count ?? 0 <= Self.hiddenWithEscapesBytesMax
        let ofText = try Self.textPattern(settings, withEscapes: isShort).map(TextSearch.search)
        let keepsLabels = Self.keepsLabels(settings, redactor)
        let removesEntries = isHistory && !keepsLabels
        let search = removesEntries ? ofText : ofText ?? []
        do throws(QueryError) {
            rewrite = try Rewrite([rule], in: time, conditions: conditions)
            hiding = try search.map { (search) throws(QueryError) in
                try Tombstone(
                    LogQuery(matchers: query.matchers, stages: search + query.stages), time: time,
                    isMask: !removesEntries)
            }
        } catch { throw APIError(400, error.message) }
        self.settings = settings
        self.query = query
        self.redactor = redactor
        if removesEntries {
            rewrite.isForbidden = { redactor.masks($0.name, $0.value) }
        } else if isHistory {
            rewrite.isExempt = { [mask = TextMask([redactor])] labels, line in
                let summary = QuotedTexts.summary(of: Array(line))
                return mask.sparingWords(of: labels.pairs.map(\.value)).masked(summary) == summary
            }
        }
    }

    private static func textPattern(_ settings: [String: String], withEscapes: Bool = false)
        -> String?
    {
        let boundary = settings["whole_word"] == nil ? "" : #"\b"#
        guard let text = settings["text"] else { return nil }
        let pattern =
            withEscapes ? TextSearch.patternWithEscapes(of: text) : TextSearch.pattern(of: text)
        return boundary + pattern + boundary
    }

    private static func rule(_ settings: [String: String]) throws(APIError) -> IngestRule {
        var values = settings.filter { ruleKeys.contains($0.key) }.mapValues { [$0] }
        values["name"] = ["request"]
        values["action"] = ["redact"]
        values["presets"] = settings["presets"]?.split(separator: ",").map(String.init)
        let hasPattern = values["expression"] != nil || values["presets"] != nil
        guard hasPattern != (settings["text"] != nil) else {
            throw APIError(400, "expected either a text, or an expression or presets\n")
        }
        if let text = settings["text"] {
            if settings["replacement", default: Mask.defaultText].contains(text) {
                throw APIError(
                    400,
                    "invalid replacement: it contains the text; choose another with --replacement\n"
                )
            }
            values["expression"] = textPattern(settings).map { [$0] }
        }
        do throws(ConfigError) {
            var rule = try IngestRuleReader.preview(values.map { ($0.key, $0.value) })
            rule.fingerprint = settings["id"] ?? "preview"
            return rule
        } catch { throw APIError(400, error.problem + "\n") }
    }

    private static func keepsLabels(_ settings: [String: String], _ redactor: Redactor) -> Bool {
        redactor.isLineOnly || settings["keep_labels"] == "true"
    }

    /// Whether it removes the entries of alert history that have its text in a label.
    var removesEntries: Bool { rewrite.isForbidden != nil }

    /// Tells the caller where the text may remain, and how to remove it there.
    public func notes() throws -> [String] {
        var notes = [
            "series and alert history with the text in a label are deleted",
            "rules see the mask: an alert that filters or groups by the text itself will resolve",
        ]
        let ofText = """
            use an expression if single letters of the text are escaped (p%61ss), or if it was \
            sent as the metadata detected_level
            """
        let ofPattern = """
            results of rules keep a match that has under \(QuotedTexts.textBytesMin) bytes, and \
            may keep others whose lines have expired, or if they quote over \
            \(QuotedTexts.countMax): mask it as a text
            """
        let ofNames = "metadata names are not masked: delete lines with the text in a name"
        let ofLateLines = """
            lines that arrive after this request is processed will not be masked: add an ingest \
            rule, or use a simpler expression and only line filters
            """
        notes.append(settings["text"] == nil ? ofPattern : ofText)
        if settings["presets"] == nil { notes.append(ofNames) }
        if try sealedSettings(key: []) == nil { notes.append(ofLateLines) }
        return notes
    }

    public var matchers: [Matcher] { query.matchers }

    /// The matchers that do not quote the secret.
    var shownMatchers: [Matcher] {
        let shown = matchers.filter { !redactor.masks($0.name, $0.value) }
        return shown.isEmpty ? [Matcher("service_name", .matches, ".*")] : shown
    }

    /// What lists and the audit log show.
    public var summary: String { StoredRedaction.summary(shownMatchers) }

    /// Labels decide who may read a stream and how long it is kept, so they are never changed. Blocks.
    ///
    /// - Throws: ``APIError`` 400 if the text would stay in one.
    public func checkLabels(in snapshot: any LogSnapshot) throws {
        if Self.keepsLabels(settings, redactor) { return }
        for labels in try snapshot.streams(matching: try LabelMatching(matchers), in: rewrite.time)
        {
            guard let label = labels.pairs.first(where: { redactor.masks($0.name, $0.value) })
            else { continue }
            throw APIError(
                400,
                """
                cannot mask the stream label `\(label.name)`: leave the text there with \
                keep_labels=true (--keep-labels), or delete those streams first

                """)
        }
    }
}

extension PendingMasks {
    init(_ redactions: [Redaction]) {
        let rewrites = redactions.map(\.rewrite)
        let tag = RedactionTag(key: Array((redactions.first?.settings["key"] ?? "").utf8))
        self.init(redactions.compactMap(\.hiding), sparing: Rewrite.spares) { entries in
            _ = try Budget.forOneBlock {
                try rewrites.first?.apply(to: &entries, tag: tag, with: Array(rewrites.dropFirst()))
            }
        }
    }
}

extension Redactor {
    func masks(_ name: String, _ value: String) -> Bool {
        Array(name.utf8).withUnsafeBytes { name in
            Array(value.utf8).withUnsafeBytes { redacted($0, name: name, copies: []) != nil }
        }
    }
}
