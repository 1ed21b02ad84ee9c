import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI

/// `logq rules upgrade`, `logq rules upgrade --apply`
struct RulesUpgradeCommand: ParsableCommand {
    enum Edited: String, ExpressibleByArgument, CaseIterable {
        case keep, replace
    }

    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Compare the installed recommended rules with this release's, or switch to them.",
        discussion: """
            Without --apply it changes nothing: it lists the changes, and the alerts that both \
            versions would have raised. Your own rules, pauses and group settings stay. \
            Exit status: 0 the rules are current or were upgraded, 1 an upgrade is available.
            """)

    private static let path = "/sigyn/api/v1/"
    private static let sides = ["installed", "recommended"]
    private static let episodesShown = 10

    @Flag(help: "Switch to the new rules.")
    var apply = false

    @Option(
        help: ArgumentHelp(
            "With --apply, what happens to recommended rules that you have edited.",
            valueName: "choice"))
    var edited: Edited?

    @Option(
        help: ArgumentHelp(
            "Time range of the backtest, which the server shortens if it takes long.",
            valueName: "duration"))
    var since = "7d"

    @OptionGroup var zone: TimezoneOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        if edited != nil && !apply { throw CommandFailure(sentence: "--edited needs --apply") }
        let lookback = try TimeArguments.duration(since, flag: "--since")
        let client = try server.client()
        let listing = try Self.get("recommended_rules", FormValues(), client)
        guard let offer = listing["upgrade"] else {
            throw CommandFailure(sentence: "\(client.address) is too old: upgrade it first")
        }
        let changes = offer["changes"]?.array ?? []
        let editedNames = changes.filter { $0["action"] == .text("edited") }.map { $0.word("name") }
        let replacesEdits = edited == .replace && !editedNames.isEmpty
        guard offer["offered"] == .boolean(true) || replacesEdits else {
            return Self.printNoOffer(listing, editedNames: editedNames)
        }
        if apply { return try apply(offer, editedNames: editedNames, client) }
        try compare(changes, lookback: lookback, client)
        let choice = editedNames.isEmpty ? "" : " --edited keep (or replace)"
        let obstacle = offer["obstacle"]?.string.map { "The rules cannot be upgraded now: \($0)." }
        OutputBuffer.print(
            "\n\(obstacle ?? "To switch, run: logq rules upgrade --apply" + choice)\n")
        throw NothingFound()
    }

    private static func get(
        _ route: String, _ form: FormValues, _ client: LokiClient
    ) throws(CommandFailure) -> JSONValue {
        try answered { () throws(LokiClientError) in try client.json(client.get(path + route, form))
        }
    }

    private static func printNoOffer(_ listing: JSONValue, editedNames: [String]) {
        let groups = listing["groups"]?.array ?? []
        guard groups.contains(where: { $0["installed"] == .boolean(true) }) else {
            return OutputBuffer.print("Your credential sees no recommended rules.\n")
        }
        let edits = editedNames.joined(separator: ", ")
        let note =
            edits.isEmpty ? "" : " `--apply --edited replace` would undo your edits of \(edits)."
        OutputBuffer.print("The recommended rules are current.\(note)\n")
    }

    private func apply(_ offer: JSONValue, editedNames: [String], _ client: LokiClient) throws {
        if edited == nil && !editedNames.isEmpty {
            let names = editedNames.joined(separator: ", ")
            throw CommandFailure(
                sentence: "you have edited \(names): add --edited keep or --edited replace")
        }
        var form = FormValues()
        form.append("revision", offer.word("revision"))
        form.append("edited", edited?.rawValue ?? "")
        _ = try answered { () throws(LokiClientError) in
            try client.post(Self.path + "recommended_rules/upgrade", form)
        }
        let rows = (offer["changes"]?.array ?? []).map { change in
            let choice = edited == .keep ? "edited here: it stays" : "your edit is replaced"
            let isEdited = change["action"] == .text("edited")
            return [change.word("name"), isEdited ? choice : change.word("note")]
        }
        Table(names: ["rule", "change"], rows: rows).print(as: .table)
        OutputBuffer.print("\nThe recommended rules are upgraded.\n")
    }

    private func compare(_ changes: [JSONValue], lookback: Int64, _ client: LokiClient) throws {
        let now = WallClock.system.now()
        var form = FormValues()
        form.append("recommended", "true")
        form.append("start", RFC3339.shortestText(max(0, now.saturatingSubtract(lookback))))
        form.append("end", RFC3339.shortestText(now))
        let backtest: JSONValue
        do { backtest = try Self.get("backtest", form, client) } catch {
            Notes.print(["a shorter --since may succeed, and --apply needs no backtest"])
            throw error
        }
        let rows = changes.map { change in
            let name = change.word("name")
            let counts = Self.sides.map { backtest[$0]?["alerts"]?[name]?.text ?? "0" }
            let isCompared = change["action"] != .text("keep")
            return [name] + (isCompared ? counts : ["", ""]) + [change.word("note")]
        }
        let output = try zone.output()
        func shown(_ time: String) -> String {
            Int64(time).map { output.seconds(Int($0 / .nanosecondsPerSecond)) } ?? ""
        }
        if Int64(backtest.word("start")) ?? 0 > now.saturatingSubtract(lookback / 2) {
            Notes.print(["the server has shortened the backtest, because it would take too long"])
        }
        OutputBuffer.print("Alerts since \(shown(backtest.word("start"))):\n\n")
        Table(names: ["rule"] + Self.sides + ["change"], rows: rows).print(as: .table)
        for side in Self.sides {
            let failures = backtest[side]?["failures"]?.array?.compactMap(\.string) ?? []
            server.warn(failures.map { "the backtest of the \(side) rules is incomplete: \($0)" })
            let episodes = (backtest[side]?["episodes"]?.array ?? []).suffix(Self.episodesShown)
            if episodes.isEmpty { continue }
            OutputBuffer.print("\nThe latest alerts of the \(side) rules:\n\n")
            let rows = episodes.map { episode in
                let times = ["start", "end"].map { shown(episode.word($0)) }
                return [episode.word("rule")] + times + [Self.subject(of: episode)]
            }
            Table(names: ["rule", "start", "end", "labels"], rows: rows).print(as: .table)
        }
        let pages = Self.sides.map { backtest[$0]?["pages"]?.text ?? "0" }
        OutputBuffer.print(
            """

            Pages: \(pages[0]) with the installed rules, about \(pages[1]) with the new ones, \
            which send alerts that begin together as one incident.

            """)
    }

    private static func subject(of episode: JSONValue) -> String {
        let pairs = (episode["labels"]?.object ?? []).filter { $0.name != "alertname" }
        return "\(Labels(pairs.map { Label($0.name, $0.value.string ?? "") }))"
    }
}

extension JSONValue {
    fileprivate func word(_ key: String) -> String { self[key]?.string ?? "" }
}
