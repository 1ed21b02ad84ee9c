import APIClient
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// One group of errors with its history, whom it affects, and its latest trace.
struct ErrorReport {
    private static let affectedKinds = ["environments", "versions", "routes", "hosts", "users"]
    private static let valuesMax = 5
    private static let nameWidth = 14

    private let details: ErrorGroupReport
    private let trace: ErrorTrace

    /// Returns nil if no stored line has the error, or the server is too old.
    init?(_ term: String, in range: TimeRange, client: LokiClient) throws(CommandFailure) {
        var form = FormValues()
        form.append("group", term)
        do throws(LokiClientError) {
            trace = try client.decode(client.get("/sigyn/api/v1/errors/occurrence", form))
            form.append("start", RFC3339.shortestText(range.start))
            form.append("end", RFC3339.shortestText(range.end))
            details = try client.decode(client.get("/sigyn/api/v1/errors/group", form))
        } catch {
            if error.kind == .refused(status: 404) { return nil }
            throw CommandFailure(sentence: error.message)
        }
    }

    init(local found: (details: ErrorGroupReport, trace: ErrorTrace)) {
        details = found.details
        trace = found.trace
    }

    var warnings: [String] { details.warnings }

    func print(zone: TimeOutput) {
        let group = details.group
        func seen(_ time: WireTime, _ version: String) -> String {
            ListedError.text(time, zone) + (version.isEmpty ? "" : " in \(version)")
        }
        var facts = [
            ("place", group.place), ("term", group.term), ("state", group.shownState),
            ("count", "\(group.count) in the time range"),
            ("first seen", seen(group.firstSeen, group.firstVersion)),
            ("last seen", seen(group.lastSeen, group.lastVersion)),
        ]
        facts += Self.affectedKinds.map { ($0, affected($0)) }
        facts += details.variants.map { ("variant", "\($0.headline) (\($0.count))  \($0.term)") }
        var out = OutputBuffer()
        out.write(line: group.headline)
        for (name, value) in facts where !value.isEmpty {
            out.write(line: "  " + Columns.left(name, Self.nameWidth) + value)
        }
        out.write("\n")
        let lines = trace.text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        for line in lines {
            out.write(line: String(line.replacing("\t", with: "    ")))
        }
        out.write("\n")
        out.flush()
    }

    private func affected(_ kind: String) -> String {
        guard let found = details.affected[kind] else { return "" }
        var values = found.values.prefix(Self.valuesMax).map { "\($0.value) (\($0.count))" }
        let omitted = found.distinct - values.count
        if omitted > 0 { values.append("and \(omitted) more") }
        return values.joined(separator: ", ")
    }
}
