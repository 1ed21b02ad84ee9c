import APIClient
import ArgumentParser
import LogModel
import LokiAPI

/// The subcommands that need an administrator.
extension ReceiversCommand {
    private static let adminPath = "/sigyn/api/v1/admin/receivers"

    struct Add: ParsableCommand {
        enum Kind: String, CaseIterable, ExpressibleByArgument {
            case slack, discord, mattermost, teams, pagerduty, email, webhook, heartbeat
            case alertmanager, sns
            case remoteWrite = "remote_write"

            var address: (key: String, prompt: String) {
                switch self {
                case .pagerduty: ("routing_key", "Integration key")
                case .sns: ("topic_arn", "Topic ARN")
                default: ("url", "URL")
                }
            }
        }

        static let configuration = CommandConfiguration(
            commandName: "add", abstract: "Add a receiver.",
            discussion: "Without --matchers, PagerDuty gets the alerts with the severity page or "
                + "critical, and other receivers get every alert.")

        @Argument(help: "Kind of receiver.")
        var kind: Kind

        @Argument(
            help: """
                Its URL, PagerDuty's integration key or the SNS topic's ARN. \
                If omitted, it is read from a prompt or stdin.
                """)
        var address: String?

        @Option(help: "Receiver name. (default: the kind)")
        var name: String?

        @OptionGroup var options: ReceiverOptions
        @OptionGroup var server: ServerOptions

        func validate() throws {
            guard kind == .pagerduty, address?.contains("://") == true else { return }
            throw ValidationError(
                "invalid integration key: expected PagerDuty's key, not a URL; "
                    + "for another endpoint, add --set url=URL")
        }

        func run() throws {
            let client = try server.client()
            let (key, prompt) = kind.address
            var request = [(name: "kind", value: JSONValue.text(kind.rawValue))]
            if address != nil || !options.sets(key) {
                request.append((key, .text(try address ?? ReceiverOptions.secret(prompt))))
            }
            request += try options.patch()
            let body = JSONValue.members(request).bytes
            report(
                "Added",
                try client.json(client.post(entryPath(of: name ?? kind.rawValue), json: body)),
                server)
        }
    }

    struct Change: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "change", abstract: "Change some settings of a receiver.",
            discussion: "Its secrets are kept, unless its URL or TLS settings change.")

        @Argument(help: "Receiver name.")
        var name: String

        @OptionGroup var options: ReceiverOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let client = try server.client()
            let patch = try options.patch()
            if patch.isEmpty {
                throw ValidationError("expected --matchers, --set, --ask, --unset or --body-file")
            }
            let body = JSONValue.members(patch).bytes
            report("Changed", try client.json(client.put(entryPath(of: name), json: body)), server)
        }
    }

    struct Remove: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove", abstract: "Remove a receiver.",
            discussion: "It still gets its waiting notifications, but no later resolutions.")

        @Argument(help: "Receiver name.")
        var name: String

        @OptionGroup var server: ServerOptions

        func run() throws {
            try server.changeAccount(entryPath(of: name) + "?report=true", .remove)
            print("Removed \(name).")
        }
    }

    struct Show: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show the source and settings of all tenants' receivers, without secrets.")

        @OptionGroup var table: TableOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let client = try server.client()
            let entries = try client.json(client.get(adminPath))["receivers"]?.array ?? []
            let rows = entries.map { entry -> [String] in
                func text(_ key: String) -> String { entry[key]?.string ?? "" }
                let shown = (entry["settings"]?.object ?? []).map { name, value in
                    "\(name)=\(value.string ?? value.text)"
                }
                let secrets = (entry["secrets"]?.array ?? []).compactMap(\.string)
                let settings = shown + secrets.map { "\($0)=\(Secret.mask)" }
                return [
                    text("name"), text("kind"), source(isStored: text("source") == "stored"),
                    text("address"), settings.joined(separator: " "), text("error"),
                ]
            }
            if rows.isEmpty { server.warn([noReceiver]) }
            try table.print(["name", "kind", "source", "address", "settings", "error"], rows)
        }
    }

    private static func entryPath(of name: String) -> String {
        adminPath + "/" + URLEscape.escaped(name)
    }

    private static func report(_ verb: String, _ entry: JSONValue, _ server: ServerOptions) {
        server.warn(entry["warnings"]?.array?.compactMap(\.string) ?? [])
        let name = entry["name"]?.string ?? ""
        print("\(verb) \(name), which gets \(routing(of: entry)).")
        if let error = entry["error"]?.string { print("Its last error: \(GoQuote.quoted(error))") }
        if entry["tested"] != .boolean(true) { print("Test it: logq receivers test \(name)") }
    }

    private static func routing(of entry: JSONValue) -> String {
        let settings = entry["settings"] ?? .null
        if entry["kind"] == .text("heartbeat") { return "calls while the server is healthy" }
        if entry["kind"] == .text("remote_write") { return "the recorded series" }
        var parts: [String] = []
        if let matchers = settings["matchers"] {
            parts.append("the alerts that match \(matchers.string ?? matchers.text)")
        }
        if settings["default"] == .boolean(true) {
            parts.append("the alerts that no matchers select")
        }
        return parts.isEmpty ? "every alert" : parts.joined(separator: " and ")
    }
}
