import APIClient
import ArgumentParser
import BuildInfo
import Glibc
import LogqLines

/// Asks a log store that speaks Loki's HTTP API.
struct Logq: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logq", abstract: "Query logs from the terminal.",
        discussion: """
            `logq WORDS [FILE...]` is short for `logq search`, as in `logq timeout -u shop` or `logq 502 access.log`.

            Exit status: 0 results found, 1 no results, 2 error (reported on stderr).

            PROFILES: named servers are read from $LOGQ_CONFIG, or else logq/config in $XDG_CONFIG_HOME or ~/.config. The file has a line \
            `default = prod`, then `[prod]` and settings named after the flags, such as `addr = https://logs.example.org`.
            """,
        version: SigynVersion.line(program: "logq"),
        subcommands: [
            SearchCommand.self, ServicesCommand.self, FieldsCommand.self, StatusCommand.self,
            QueryCommand.self, InstantQueryCommand.self, TailCommand.self, LabelsCommand.self, SeriesCommand.self, StatsCommand.self,
            VolumeCommand.self, VolumeRangeCommand.self, PatternsCommand.self, ErrorsCommand.self, DetectedFieldsCommand.self,
            CompareCommand.self,
            DeleteCommand.self, RedactCommand.self,
            RulesCommand.self, SilencesCommand.self, ReceiversCommand.self, QueriesCommand.self, UsageCommand.self,
            AlertsCommand.self, UsersCommand.self, TokensCommand.self,
            SearchesCommand.self, MCPCommand.self, LoginCommand.self, LogoutCommand.self, FmtCommand.self, CompletionsCommand.self,
        ])
}

@main
enum Main {
    /// The flags that fix errors whose text comes from the server or libcurl.
    private static let hints: KeyValuePairs = [
        "no org id": "; pass --org-id", "SSL certificate problem": "; for a private CA, pass --ca-cert",
        "404 page not found": "; check that --addr is the server's base URL",
        "authentication required": "; to sign in, run `logq login`", "the session has ended": " with `logq login`",
    ]

    static func main() {
        let invocation = Invocation(Array(CommandLine.arguments.dropFirst()))
        if let help = invocation.help { return print(help) }
        do {
            var command = try invocation.parsed()
            if let remote = command as? any ServerCommand {
                LineSource.noteServer(argument: remote.subject, remedy: remote.pipeRemedy)
            }
            try command.run()
        } catch let nothing as NothingFound {
            exit(nothing.status)
        } catch let failure where failure is CommandFailure || failure is LokiClientError {
            let sentence = "\(failure)"
            StandardError.print("logq: \(sentence)\(hints.first { sentence.contains($0.key) }?.value ?? "")")
            exit(2)
        } catch {
            // Help and version are no failures.
            if Logq.exitCode(for: error) == .success {
                print(Logq.fullMessage(for: error))
                exit(0)
            }
            let message = oneLine(Logq.message(for: error))
            StandardError.print("logq: \(message)\(invocation.remedy(for: message)) (see `\(invocation.helpCall)`)")
            exit(2)
        }
    }

    /// The values a flag may have come as a list of lines, `  - raw`: here one after the other.
    private static func oneLine(_ message: String) -> String {
        let lines = message.split(separator: "\n").map(String.init)
        let choices = lines.dropFirst().map { $0.trimmingPrefix(while: { $0 == " " || $0 == "-" }) }
        return (lines.first ?? "") + (choices.isEmpty ? "" : " " + choices.joined(separator: ", "))
    }
}
