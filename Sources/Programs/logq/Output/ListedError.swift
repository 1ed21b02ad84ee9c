import LogModel
import LogqLines

/// A group of errors as the server describes it.
struct ListedError {
    let json: JSONValue

    /// The headline's width in a table, without the place.
    private static let headlineWidthMax = 100

    var count: String { "\(json["count"]?.integer ?? 0)" }
    var isMuted: Bool { json["muted"] == .boolean(true) }
    var state: String { isMuted ? "muted" : text("state") }
    var headline: String { text("headline") }

    func text(_ name: String) -> String { json[name]?.string ?? "" }

    func time(_ name: String, _ zone: TimeOutput) -> String {
        Int64(text(name)).map { zone.seconds(Int($0 / .nanosecondsPerSecond)) } ?? ""
    }

    /// The table for programs. Its first eight columns are released.
    static func records(_ groups: [ListedError], zone: TimeOutput) -> Table {
        let names = [
            "state", "count", "first_seen", "version", "last_seen", "term", "title", "example",
            "headline", "place", "muted",
        ]
        let rows = groups.map { group -> [String] in
            let texts = ["term", "title", "example"].map(group.text)
            let added = [group.headline, group.text("place"), group.isMuted ? "true" : ""]
            return [group.text("state"), group.count] + group.history(zone) + texts + added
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
            if !group.text("place").isEmpty { error += " (\(group.text("place")))" }
            return [group.state, group.count, error] + group.history(zone) + [group.text("term")]
        }
        return Table(names: names, rows: rows)
    }

    private func history(_ zone: TimeOutput) -> [String] {
        [time("firstSeen", zone), text("firstVersion"), time("lastSeen", zone)]
    }
}
