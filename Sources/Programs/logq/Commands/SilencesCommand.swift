import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// `logq silences add '{alertname="OrderErrors"}' --for 2h --comment 'deploying a fix'`
struct SilencesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "silences", abstract: "Silence notifications to chats, webhooks and SNS.",
        discussion: "An alert that still fires when its silence ends is sent then. Alertmanagers have silences of their own.",
        subcommands: [Add.self, List.self, Expire.self])

    private static let path = "/sigyn/api/v1/silences"

    private struct Request: APIResponse {
        let matchers: String
        let duration: String
        let comment: String
        let createdBy: String
        let startsAt: String?
    }

    struct Add: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "add", abstract: "Add a silence, and print its id.")

        @Argument(
            help: ArgumentHelp("The labels of the alerts, such as '{alertname=\"OrderErrors\", shop=~\"n.*\"}'.", valueName: "selector"))
        var selector: String

        @Option(name: .customLong("for"), help: ArgumentHelp("Duration of the silence.", valueName: "duration"))
        var duration = "1h"

        @Option(help: ArgumentHelp("Start: RFC 3339 or Unix time [now].", valueName: "time"))
        var from: String?

        @Option(help: ArgumentHelp("Why the alerts are silenced.", valueName: "text"))
        var comment: String

        @Option(help: ArgumentHelp("Author of the silence [the credential's name, or $USER].", valueName: "name"))
        var author: String?

        @OptionGroup var zone: TimezoneOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            _ = try TimeArguments.duration(duration, flag: "--for")
            let client = try server.client()
            var createdBy = author
            if createdBy == nil {
                let session: SessionReport? = try client.getIfAllowed("/sigyn/api/v1/session")
                // The server fills in the name that it has authenticated.
                if session?.name == nil { createdBy = Environment.value("USER") }
            }
            let start = try from.map { try TimeArguments.time($0, flag: "--from", zone: zone.output()) }
            let request = Request(
                matchers: selector, duration: duration, comment: comment, createdBy: createdBy ?? "",
                startsAt: start.map { TimeText.rfc3339($0) })
            let receipt: SilenceReceipt = try client.decode(client.post(path, json: request.json()))
            print(receipt.silenceID)
        }
    }

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "list", abstract: "List silences, and how many alerts each matches.")

        @Flag(help: "Include silences that expired in the last five days.")
        var expired = false

        @OptionGroup var table: TableOptions
        @OptionGroup var zone: TimezoneOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let output = try zone.output()
            let list: SilenceList = try server.get(path)
            if list.restricted { server.warn(["the credential is restricted: silences that also apply to other streams are not listed"]) }
            let rows = list.silences.filter { expired || $0.status.state != "expired" }.map { silence -> [String] in
                let times = [silence.startsAt, silence.endsAt].map { (text: String) in TimeText.rfc3339(text).map(output.seconds(of:)) ?? ""
                }
                let selector = silence.selector + (silence.restricted ? " in its author's streams" : "")
                var author = silence.createdBy
                if let name = silence.author, name != author { author += " (\(name))" }
                return [
                    silence.id, silence.status.state, times[0], times[1], "\(silence.matchingAlerts)", selector, author, silence.comment,
                ]
            }
            try table.print(["id", "state", "start", "end", "alerts", "selector", "author", "comment"], rows)
        }
    }

    struct Expire: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "expire", abstract: "End silences now.")

        @Argument(help: ArgumentHelp("Silence IDs, from `logq silences list`.", valueName: "id"))
        var ids: [String]

        @OptionGroup var server: ServerOptions

        func run() throws {
            let client = try server.client()
            for id in ids { try client.delete(path + "/" + URLEscape.escaped(id)) }
        }
    }
}
