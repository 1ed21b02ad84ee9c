import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import PlainSearch
import SigynAPI

/// `logq compare '{app="shop"}' --from 14:20 --to 14:30`
struct CompareCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare", abstract: "Compare the lines of a query with a baseline.",
        discussion: """
            With the preceding period, eight times as long: '{app="shop"}' --from 14:20 --to 14:30
            With other lines of the same period: '{app="shop"} |= "timeout"' --with '{app="shop"}'
            """)

    @Argument(help: ArgumentHelp("Plain search or log query, e.g. '{app=\"shop\"}'.", valueName: "query"))
    var query: String

    @Option(
        name: .customLong("with"),
        help: ArgumentHelp("Log query for the baseline [the same query, in the preceding period].", valueName: "query"))
    var others: String?

    @Option(help: ArgumentHelp("Start of the baseline, in the format of --from.", valueName: "time"))
    var baseFrom: String?

    @Option(help: ArgumentHelp("End of the baseline [the start of the query].", valueName: "time"))
    var baseTo: String?

    @Option(help: ArgumentHelp("Maximum rows.", valueName: "count"))
    var limit = 20

    @Option(name: .shortAndLong, help: "Output format: table, jsonl or csv.")
    var output = Table.Format.table

    @OptionGroup var times: TimeOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        guard limit > 0 else { throw CommandFailure(sentence: "--limit expects a number above 0, not \(limit)") }
        if baseTo != nil && baseFrom == nil { throw CommandFailure(sentence: "--base-to needs --base-from too") }
        let (range, zone) = (try times.range(), try times.zone.output())
        let baseStart = try baseFrom.map { try TimeArguments.time($0, flag: "--base-from", zone: zone) }
        let baseEnd = try baseTo.map { try TimeArguments.time($0, flag: "--base-to", zone: zone) } ?? baseStart.map { _ in range.start }
        let client = try server.client()
        server.warn(PlainSearch.warnings(for: query) + PlainSearch.warnings(for: others ?? ""))
        server.warn(QueryText.serviceNotes(query, in: range, server: server))
        let query = try QueryText.logQL(query, client: client)
        let others = try others.map { try QueryText.logQL($0, client: client) }
        let found = try client.compare(
            query, in: range, base: others, baseStart: baseStart, baseEnd: baseEnd, limit: limit)
        var out = OutputBuffer()
        switch output {
        case .jsonl:
            for change in found.changes {
                var object = JSONObject(escaping: .terminal)
                object.string("kind", change.kind.rawValue)
                object.string("name", change.name)
                object.string("value", change.value)
                object.raw("share", Array("\(change.share)".utf8))
                object.raw("before", Array("\(change.baseShare)".utf8))
                object.string("change", change.change.rawValue)
                object.int("count", change.count)
                object.int("expected", change.expected)
                for (name, text) in change.errorTexts { object.string(name, text) }
                if !change.stages.isEmpty { object.string("filter", change.stages.joined(separator: " ")) }
                if let service = change.service { object.string("service", service) }
                if let start = change.start { object.string("start", RFC3339.text(start.nanoseconds)) }
                if change.earlierCount > 0 { object.int("earlier_count", change.earlierCount) }
                out.write(line: object)
            }
        case .csv:
            if !found.changes.isEmpty { out.write(CSVRow.text(["kind", "name", "value", "share", "before"])) }
            for change in found.changes {
                out.write(CSVRow.text([change.kind.rawValue, change.name, change.value, "\(change.share)", "\(change.baseShare)"]))
            }
        case .table: write(found.changes, zone: zone, &out)
        }
        out.flush()
        server.warn(client.listingWarnings)
        server.warn(ofLimit: limit, rows: found.changes.count)
        if found.sampled { server.warn(["shares are estimated from a uniform sample"]) }
        server.warn(found.spikes.map(Self.hint))
        if found.baseLines == 0 && found.lines > 0 {
            throw CommandFailure(sentence: "the baseline has no lines: choose another with --with or --base-from")
        }
        if found.changes.isEmpty { throw NothingFound() }
    }

    private func write(_ changes: [ChangeReport.Change], zone: TimeOutput, _ out: inout OutputBuffer) {
        if changes.isEmpty { return }
        out.write(" SHARE  BEFORE  CHANGE    WHAT\n")
        for change in changes {
            out.write(Columns.right(Self.percent(change.share), 6) + Columns.right(Self.percent(change.baseShare), 8) + "  ")
            out.write(
                line: Columns.left(change.change.rawValue, 10) + Self.text(change) + Self.services(change) + Self.history(change, zone))
        }
    }

    private static func hint(_ spike: ChangeReport.Spike) -> String {
        let range = "--from \(RFC3339.text(spike.start.nanoseconds)) --to \(RFC3339.text(spike.end.nanoseconds))"
        let shape = spike.count < spike.expected ? "drop to" : spike.lasting ? "lasting step to" : "spike of"
        return "\(shape) \(spike.count) \(spike.kind.rawValue), \(spike.expected) expected; compare it with \(range)"
    }

    private static func history(_ change: ChangeReport.Change, _ zone: TimeOutput) -> String {
        let start = change.start.map { "  since \(zone.seconds(of: $0.nanoseconds))" } ?? ""
        return start + (change.earlierCount > 0 ? "  (happened before: \(plural(change.earlierCount, "line")))" : "")
            + (change.term.map { "  \($0)" } ?? "")
    }

    private static func services(_ change: ChangeReport.Change) -> String {
        guard let service = change.service else { return "" }
        return "  [\(([service] + change.otherServices).joined(separator: ", "))]"
    }

    private static func text(_ change: ChangeReport.Change) -> String {
        let counts = "\(change.count) lines, \(change.expected) expected"
        let what =
            switch change.kind {
            case .volume: counts
            case .pattern: (change.headline ?? change.value) + (change.place.map { " (\($0))" } ?? "")
            case .number: (change.headline.map { $0 + ": " } ?? "") + "\(change.name) \(change.value)"
            case .label, .metadata, .field: "\(change.name) = \(change.value)"
            }
        let shifts = change.shifts.map { "\($0.name) \(Float($0.before)) to \(Float($0.now))" }
        if !shifts.isEmpty { return what + " (\(shifts.joined(separator: ", ")))" }
        return change.kind != .volume && (change.change == .silent || change.share < 0.001) ? what + " (\(counts))" : what
    }

    /// `12.3%`
    static func percent(_ share: Double) -> String {
        let tenths = Int((min(max(share, 0), 1) * 1000).rounded())
        return "\(tenths / 10).\(tenths % 10)%"
    }
}

extension ChangeReport.Change {
    /// The members that name a group of errors in JSON.
    var errorTexts: [(name: String, text: String)] {
        [("headline", headline), ("place", place), ("term", term)].compactMap { name, text in text.map { (name, $0) } }
    }
}
