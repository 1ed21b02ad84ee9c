import ArgumentParser
import LogModel
import LogqLines
import SigynAPI

/// `logq usage age-rules`
struct AgeRulesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "age-rules",
        abstract: "Print the ingest rules with `after`, and the stored lines that they will change."
    )

    @OptionGroup var server: ServerOptions

    func run() throws {
        let list: AgeRuleList = try server.get("/sigyn/api/v1/ingest_rules/by_age")
        if list.ages.isEmpty { server.warn(["no ingest rule has `after`"]) }
        for age in list.ages {
            let names = (age.rules ?? []).joined(separator: ", ")
            let title = "\(names) (after \(age.after ?? ""), \(age.status ?? ""))"
            OutputBuffer.print("\(title): \(age.summary.joined(separator: "\n"))\n")
        }
    }
}

extension EffectReport {
    /// One line with the totals, followed by the examples.
    var summary: [String] {
        var totals: [String] = []
        if removedLines > 0 { totals.append("\(plural(removedLines, "line")) to remove") }
        if maskedLines > 0 { totals.append("\(plural(maskedLines, "line")) to mask") }
        if savedBytes > 0 { totals.append("\(savedBytes) bytes saved before compression") }
        if totals.isEmpty { totals = ["no lines to change"] }
        if hidden {
            totals.append("not counting the text that a pending redaction masks")
        } else if !complete {
            totals.append("counting only the newest lines")
        }
        let shown = examples.map { example in
            let time = RFC3339.text(example.timestamp.nanoseconds)
            return "  \(example.change) \(time) \(GoQuote.quoted(example.line))"
        }
        return [totals.joined(separator: ", ")] + shown
    }
}
