import APIParameters
import IngestRules
import LineRules
import LogEngine
import LogModel
import LogQL
import LokiAPI
import Rules
import ServerConfig
import TenantData
import WorkScheduling

/// Shows what an ingest rule would have done to the stored lines of a range. It reads them like any query of the caller, and changes nothing.
///
/// The totals cover all selected lines. The action is tried on the newest ones.
struct RulePreview {
    private static let linesDefault = 1000
    private static let linesMax = 5000
    private static let examplesMax = 10
    private static let listKeys: Set = ["presets", "by"]
    private static let allStreams = LogQuery(matchers: [Matcher("service_name", .matches, ".+")])

    private struct Trial {
        var before: TailLine
        /// Nil: dropped.
        var after: TailLine?

        var isAffected: Bool { after != before }
    }

    private let call: Call
    private let settings: [(key: String, values: [String])]
    private let rule: IngestRule
    private let query: LogQuery
    private let time: TimeRange
    private let limit: Int

    init(_ call: Call) throws {
        self.call = call
        _ = try call.tenant()
        let form = try call.form()
        settings = Self.settings(in: form, defaultName: "preview")
        call.trace.update { $0.query = form["selector"] ?? Self.allStreams.description }
        do throws(ConfigError) { rule = try IngestRuleReader.preview(settings) } catch { throw APIError(400, error.problem + "\n") }
        // Limits and blocked queries apply to the selector as it was written.
        let text = form["selector"] ?? Self.allStreams.description
        _ = try call.queries().checkScan(try QueryService.logQuery(text), text: text, in: .all, plain: false, origin: .openEnded)
        query = rule.selector?.query ?? Self.allStreams
        time = try DetectedLabelsParameters(form, now: try call.ready().clock.now().saturatingSubtract(rule.age ?? 0)).range
        let entriesMax = call.scope.limits.maxEntriesLimitPerQuery
        let asked = try form.number("limit", within: 1...Self.linesMax, default: Self.linesDefault)
        limit = entriesMax > 0 ? min(asked, entriesMax) : asked
    }

    /// The keys of a rule among the parameters of a request.
    static func settings(in form: FormValues, defaultName: String? = nil) -> [(key: String, values: [String])] {
        IngestRuleReader.settingKeys.compactMap { key in
            var values = form.all(key).filter { !$0.isEmpty }
            if listKeys.contains(key) { values = values.flatMap { $0.split(separator: ",").map { $0.trimmingSpaces() } } }
            if key == "name" && values.isEmpty, let defaultName { values = [defaultName] }
            return values.isEmpty ? nil : (key, values)
        }
    }

    func json() async throws -> [UInt8] {
        let source = call.source(in: time)
        let (levels, bytes) = try await call.queries().totals(of: query, in: time, over: source, in: call.work)
        let selected = (lines: levels.values.reduce(0, +), bytes: bytes)
        let request = LogQueryRequest(query: query, time: time, limit: limit, categorizeLabels: true)
        let queries = try call.queries()
        let lines = TailLine.ascending(try await queries.lines(try queries.check(request, origin: .derived), over: source, in: call.work))
        let trials = try lines.reversed().map(trial)

        var object = JSONObject()
        object.string("rule", yaml)
        object.size("selected", lines: selected.lines, bytes: selected.bytes)
        object.size("tried", lines: trials.count, bytes: Self.bytes(of: lines))
        let (affected, savedBytes) = estimate(trials, of: selected)
        object.int("affectedLines", affected)
        object.size("saved", lines: rule.action.kind == .redact ? 0 : affected, bytes: savedBytes)
        object.object("levels") { object in
            for (level, lines) in affectedLevels(trials, of: levels, affected: affected).sorted(by: { $0.key < $1.key }) {
                object.int(level, lines)
            }
        }
        object.objects("examples", Array(trials.filter(\.isAffected).prefix(Self.examplesMax))) { trial, object in
            object.time("timestamp", trial.before.entry.time)
            object.entry("before", trial.before)
            object.entry("after", trial.after)
        }
        return object.closed
    }

    private func trial(_ line: TailLine) throws(APIError) -> Trial {
        var before = line
        before.entry.parsed = Labels()
        do throws(BudgetError) {
            let after = try rule.applied(to: before.entry, in: before.labels)
            return Trial(before: before, after: after.map { TailLine(labels: $0.labels, entry: $0.entry) })
        } catch { throw APIError(QueryError(error)) }
    }

    /// Returns the lines that are dropped or redacted, and the bytes by which lines shrink. Exact if all lines were tried.
    private func estimate(_ trials: [Trial], of selected: (lines: Int, bytes: Int)) -> (lines: Int, bytes: Int) {
        func scaled(_ share: Double, _ total: Int) -> Int { Int((share * Double(total)).rounded()) }
        // The newest lines may belong to a few traces.
        if case .sample(let sampler) = rule.action, trials.count < selected.lines {
            return (scaled(1 - sampler.rate, selected.lines), scaled(1 - sampler.rate, selected.bytes))
        }
        let affected = trials.count(where: isDroppedOrRedacted)
        let bytesBefore = Self.bytes(of: trials.map(\.before))
        let saved = bytesBefore - Self.bytes(of: trials.compactMap(\.after))
        return (
            scaled(Double(affected) / Double(max(1, trials.count)), selected.lines),
            scaled(Double(saved) / Double(max(1, bytesBefore)), selected.bytes)
        )
    }

    private func isDroppedOrRedacted(_ trial: Trial) -> Bool { rule.action.kind == .redact ? trial.isAffected : trial.after == nil }

    /// Divides the affected lines by level. An estimate is rounded up, so that a rare level is not missing.
    private func affectedLevels(_ trials: [Trial], of selected: [String: Int], affected: Int) -> [String: Int] {
        let total = selected.values.reduce(0, +)
        if trials.count < total {
            let share = Double(affected) / Double(total)
            return selected.mapValues { Int((Double($0) * share).rounded(.up)) }.filter { $0.value > 0 }
        }
        let levels = trials.filter(isDroppedOrRedacted).map { trial in
            trial.before.entry.structuredMetadata["detected_level"] ?? trial.before.labels["detected_level"] ?? "unknown"
        }
        return Dictionary(levels.map { ($0, 1) }, uniquingKeysWith: +)
    }

    private static func bytes(of lines: [TailLine]) -> Int { lines.reduce(0) { $0 + $1.entry.line.count } }

    /// The rule as an item of `ingest_rules`.
    private var yaml: String {
        let lines = settings.map { key, values in
            let items = values.map(Self.yamlScalar).joined(separator: ", ")
            return "\(key): \(values.count > 1 ? "[\(items)]" : items)\n"
        }
        return "- " + lines.joined(separator: "  ")
    }

    private static func yamlScalar(_ text: String) -> String {
        if text.lowercased() != "null" && text.utf8.allSatisfy({ Bytes.isNameByte($0) || $0 == UInt8(ascii: ".") }) { return text }
        // Only double quotes have escapes, and Go's are among YAML's.
        let isPrintable = text.utf8.allSatisfy { (UInt8(ascii: " ")...UInt8(ascii: "~")).contains($0) }
        return isPrintable ? "'" + text.replacing("'", with: "''") + "'" : GoQuote.quoted(text)
    }
}

extension JSONObject {
    fileprivate mutating func size(_ name: String, lines: Int, bytes: Int) {
        object(name) { size in
            size.int("lines", lines)
            size.int("bytes", bytes)
        }
    }

    fileprivate mutating func entry(_ name: String, _ line: TailLine?) {
        guard let line else { return null(name) }
        object(name) { entry in
            entry.string("line", String(decoding: line.entry.line, as: UTF8.self))
            entry.labels("labels", line.labels)
            entry.labels("metadata", line.entry.structuredMetadata)
        }
    }
}
