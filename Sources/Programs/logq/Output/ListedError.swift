import LogqLines
import SigynAPI

extension ListedError {
    /// The headline's width in a table, without the place.
    private static let headlineWidthMax = 100

    var shownState: String { muted ? "muted" : state }

    /// The table for programs. Its first eight columns are released.
    static func records(_ groups: [ListedError], zone: TimeOutput) -> Table {
        let names = [
            "state", "count", "first_seen", "version", "last_seen", "term", "title", "example",
            "headline", "place", "muted",
        ]
        let rows = groups.map { group -> [String] in
            let texts = [group.term, group.title, group.example]
            let added = [group.headline, group.place, group.muted ? "true" : ""]
            return [group.state, "\(group.count)"] + group.history(zone) + texts + added
        }
        return Table(names: names, rows: rows)
    }

    /// The table for people.
    static func overview(_ groups: [ListedError], zone: TimeOutput) -> Table {
        let names = ["state", "count", "error", "first_seen", "version", "last_seen", "term"]
        let rows = groups.map { group -> [String] in
            var error = group.headline
            if error.count > headlineWidthMax {
                // A long message usually ends with the reason.
                let start = String(error.prefix(headlineWidthMax * 2 / 5))
                error = start + "…" + String(error.suffix(headlineWidthMax * 3 / 5))
            }
            if !group.place.isEmpty { error += " (\(group.place))" }
            return [group.shownState, "\(group.count)", error] + group.history(zone) + [group.term]
        }
        return Table(names: names, rows: rows)
    }

    private func history(_ zone: TimeOutput) -> [String] {
        [
            zone.seconds(of: firstSeen.nanoseconds), firstVersion,
            zone.seconds(of: lastSeen.nanoseconds),
        ]
    }
}
