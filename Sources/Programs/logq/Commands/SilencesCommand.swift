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
            // The server fills in the name that it has authenticated.
            let isAuthenticated = try author == nil && ServerStatus.session(client)?.name != nil
            var members = [
                ("matchers", selector), ("duration", duration), ("comment", comment),
                ("createdBy", author ?? (isAuthenticated ? nil : Environment.value("USER")) ?? ""),
            ]
            if let from {
                members.append(("startsAt", TimeText.rfc3339(try TimeArguments.time(from, flag: "--from", zone: zone.output()))))
            }
            print(try answered { () throws(LokiClientError) in try client.addSilence(.members(members.map { ($0, .text($1)) })) })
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
            let (client, output) = (try server.client(), try zone.output())
            if try ServerStatus.optional("/sigyn/api/v1/silences", client)?["restricted"] == .boolean(true) {
                server.warn(["the credential is restricted: silences that also apply to other streams are not listed"])
            }
            let rows = try answered(client.silences).compactMap { silence -> [String]? in
                func text(_ name: String) -> String { silence[name]?.string ?? "" }
                func time(_ name: String) -> String {
                    TimeText.rfc3339(text(name)).map { output.seconds(Int($0 / .nanosecondsPerSecond)) } ?? ""
                }
                let (state, alerts) = (silence["status"]?["state"]?.string ?? "", silence["matchingAlerts"]?.text ?? "")
                if state == "expired" && !expired { return nil }
                let selector = text("selector") + (silence["restricted"] == .boolean(true) ? " in its author's streams" : "")
                let isClaimed = !text("author").isEmpty && text("author") != text("createdBy")
                let author = text("createdBy") + (isClaimed ? " (\(text("author")))" : "")
                return [text("id"), state, time("startsAt"), time("endsAt"), alerts, selector, author, text("comment")]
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
            for id in ids { try answered { () throws(LokiClientError) in try client.expireSilence(id) } }
        }
    }
}
