import ArgumentParser
import LogModel
import LogqLines

/// `logq usage age-rules`
struct AgeRulesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "age-rules",
        abstract: "Print the ingest rules with `after`, and the stored lines that they will change."
    )

    @OptionGroup var server: ServerOptions

    func run() throws {
        let ages = try server.json("/sigyn/api/v1/ingest_rules/by_age")["ages"]?.array ?? []
        if ages.isEmpty { server.warn(["no ingest rule has `after`"]) }
        for age in ages {
            let names = (age["rules"]?.array ?? []).compactMap(\.string).joined(separator: ", ")
            let title =
                "\(names) (after \(age["after"]?.string ?? ""), \(age["status"]?.string ?? ""))"
            OutputBuffer.print("\(title): \(EffectText.lines(age).joined(separator: "\n"))\n")
        }
    }
}

/// Describes what rules or a redaction will do to stored lines.
enum EffectText {
    /// Returns the totals, followed by examples.
    static func lines(_ effect: JSONValue) -> [String] {
        func count(_ name: String) -> Int { Int(effect[name]?.integer ?? 0) }
        var totals: [String] = []
        if count("removedLines") > 0 {
            totals.append("\(plural(count("removedLines"), "line")) to remove")
        }
        if count("maskedLines") > 0 {
            totals.append("\(plural(count("maskedLines"), "line")) to mask")
        }
        if count("savedBytes") > 0 {
            totals.append("\(count("savedBytes")) bytes saved before compression")
        }
        if totals.isEmpty { totals = ["no lines to change"] }
        if effect["hidden"] != nil {
            totals.append("not counting the text that a pending redaction masks")
        } else if effect["complete"]?.text != "true" {
            totals.append("counting only the newest lines")
        }
        let examples = (effect["examples"]?.array ?? []).map { example in
            let time = RFC3339.text(Int64(example["timestamp"]?.string ?? "") ?? 0)
            let line = GoQuote.quoted(example["line"]?.string ?? "")
            return "  \(example["change"]?.string ?? "") \(time) \(line)"
        }
        return [totals.joined(separator: ", ")] + examples
    }
}
