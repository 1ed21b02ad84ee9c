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

    let details: ErrorGroupReport
    let trace: ErrorTrace

    /// Returns nil if no stored line has the error, or the server is too old.
    static func read(_ term: String, in range: TimeRange, client: LokiClient) throws -> ErrorReport?
    {
        let path = "/sigyn/api/v1/errors/"
        let form: FormValues = ["group": term]
        guard
            let trace: ErrorTrace = try client.decode(
                unless: [404], client.get(path + "occurrence", form)),
            let details: ErrorGroupReport = try client.decode(
                unless: [404], client.get(path + "group", FormValues(nil, in: range, form)))
        else { return nil }
        return ErrorReport(details: details, trace: trace)
    }

    func print(zone: TimeOutput) {
        let group = details.group
        func seen(_ time: WireTime, _ version: String) -> String {
            zone.seconds(of: time.nanoseconds) + (version.isEmpty ? "" : " in \(version)")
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
