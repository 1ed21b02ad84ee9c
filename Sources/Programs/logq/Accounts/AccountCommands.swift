import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// What differs between `logq users` and `logq tokens`.
protocol AccountKind: SendableMetatype {
    static var noun: String { get }
    static var defaultRole: String { get }
    /// What `add` prints.
    static var secret: String { get }
    static var removal: String { get }
    /// The members of a listing that only this kind has.
    static var columns: [String] { get }
    /// The members that follow them. A table shows each only if an entry has a value for it.
    static var details: [String] { get }

    associatedtype Terms: TermOptions

    static func printSecret(in response: AccountReport, _ server: ServerOptions) throws
}

extension AccountKind {
    static var commands: [any ParsableCommand.Type] {
        [
            ListAccounts<Self>.self, AddAccount<Self>.self, SetAccount<Self>.self,
            RemoveAccount<Self>.self,
        ]
    }

    /// The entries stay JSON, because `list` prints their members and `set` sends them back.
    static func entries(_ server: ServerOptions) throws -> [JSONValue] {
        let client = try server.client()
        defer { server.warn(client.listingWarnings) }
        let response = try client.json(client.listing("/sigyn/api/v1/\(noun)s", [:]))
        return response["\(noun)s"]?.array ?? []
    }

    static func path(_ name: String) throws(CommandFailure) -> String {
        // Such a name would select another route.
        guard !["", ".", ".."].contains(name), !name.unicodeScalars.contains("/") else {
            throw CommandFailure(sentence: "invalid name `\(name)`: expected one without slashes")
        }
        // A URL ends up in the logs of proxies.
        if name.contains(/sigyn_(token|session|link)_[0-9a-f]{8}/) {
            throw CommandFailure(
                sentence: "invalid name: expected one from `logq \(noun)s list`, not a secret")
        }
        return "/sigyn/api/v1/\(noun)s/" + URLEscape.escaped(name)
    }
}

extension ServerOptions {
    enum AccountChange {
        case post([(name: String, value: JSONValue)])
        case put([(name: String, value: JSONValue)])
        case remove
    }

    /// Sends a change, and prints its warnings.
    @discardableResult
    func changeAccount(_ path: String, _ change: AccountChange) throws -> AccountReport {
        let client = try client()
        let body =
            switch change {
            case .post(let members): try client.post(path, json: JSONValue.members(members).bytes)
            case .put(let members): try client.put(path, json: JSONValue.members(members).bytes)
            case .remove: try client.delete(path)
            }
        let report: AccountReport = try client.decode(body.isEmpty ? Array("{}".utf8) : body)
        warn(report.warnings)
        return report
    }
}

struct ListAccounts<Kind: AccountKind>: ParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(commandName: "list", abstract: "List the \(Kind.noun)s.")
    }

    @OptionGroup var table: TableOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let entries = try Kind.entries(server)
        let grant = ["role", "rights", "tenants", "selectors", "max_query_lookback"]
        let all = ["name"] + grant + Kind.columns + ["source", "problem"]
        let columns = (all + Kind.details).filter { column in
            let empty: [JSONValue?] =
                Kind.details.contains(column) ? [nil, .boolean(false)] : [nil]
            return table.output != .table || entries.contains { !empty.contains($0[column]) }
        }
        try table.print(columns, entries.map { entry in columns.map { cell(entry[$0]) } })
    }

    private func cell(_ value: JSONValue?) -> String {
        guard let value, value != .null else { return "" }
        return value.string ?? value.array?.map(cell).joined(separator: ",") ?? value.text
    }
}

struct AddAccount<Kind: AccountKind>: ParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "add", abstract: "Add a \(Kind.noun), and print \(Kind.secret).",
            discussion: "The default role is \(Kind.defaultRole).")
    }

    @Argument(help: "Name of the user or token.") var name: String
    @OptionGroup var options: GrantOptions
    @OptionGroup var terms: Kind.Terms
    @OptionGroup var server: ServerOptions

    func run() throws {
        let grant = options.grant(over: .members([("role", .text(Kind.defaultRole))]))
        let request = grant + terms.members
        try Kind.printSecret(in: server.changeAccount(Kind.path(name), .post(request)), server)
    }
}

struct SetAccount<Kind: AccountKind>: ParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "set", abstract: "Change what a \(Kind.noun) may do.",
            discussion: "What no flag names is kept.")
    }

    @Argument(help: "Name of the user or token.") var name: String
    @OptionGroup var options: GrantOptions
    @OptionGroup var terms: Kind.Terms
    @OptionGroup var server: ServerOptions

    func run() throws {
        let path = try Kind.path(name)
        if options.isEmpty && terms.members.isEmpty {
            throw ValidationError("nothing to change: pass a flag such as --role")
        }
        guard let entry = try Kind.entries(server).first(where: { $0["name"]?.string == name })
        else { throw CommandFailure(sentence: "there is no \(Kind.noun) `\(name)`") }
        // The server rejects the edit if somebody changes the entry in between.
        let revision = entry["revision"].map { [(name: "revision", value: $0)] } ?? []
        try server.changeAccount(path, .put(options.grant(over: entry) + terms.members + revision))
    }
}

struct RemoveAccount<Kind: AccountKind>: ParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(commandName: "remove", abstract: Kind.removal)
    }

    @Argument(help: "Name of the user or token.") var name: String
    @OptionGroup var server: ServerOptions

    func run() throws { try server.changeAccount(Kind.path(name) + "?report=true", .remove) }
}
