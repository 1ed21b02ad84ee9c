import APIClient
import ArgumentParser
import LogModel
import LogqLines
import Rules

/// `logq rules check orders.yaml`, `logq rules test orders.test.yaml`, `logq rules sync *.yaml`
struct RulesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rules", abstract: "Check, test and load alerting and recording rules.",
        discussion: """
            A rule file has the key `groups:`. Its namespace is the value of `namespace:`, or else the file name without its extension. \
            A file can have several YAML documents, each with its own namespace. \
            Exit status: 0 success, 1 a test failed or there are differences, 2 error.
            """,
        subcommands: [
            RulesCheckCommand.self, RulesTestCommand.self, BacktestCommand.self, BackfillCommand.self, RulesListCommand.self,
            RulesDiffCommand.self, RulesLoadCommand.self, RulesSyncCommand.self, RulesDeleteCommand.self,
        ])
}

struct RulesCheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Validate rule files; works offline.",
        discussion: "Also warns about log queries, constant expressions and unknown keys, which a server accepts but cannot use.")

    @Argument(help: ArgumentHelp("Rule files.", valueName: "file"))
    var files: [String]

    @Flag(help: "Treat warnings as errors.")
    var strict = false

    func run() throws {
        var out = OutputBuffer()
        var wrong = 0
        for path in files {
            let bytes = try RuleFiles.read(path)
            let isNamedAsTest = path.hasSuffix(".test.yaml") || path.hasSuffix(".test.yml")
            do throws(RuleMistake) {
                if isNamedAsTest, (try? RuleGroupReader().namespaces(bytes)) == nil {
                    _ = try RuleTestFile(bytes)
                    out.write("\(path): a test file, for `logq rules test`\n")
                    continue
                }
                let (namespaces, warnings) = try RuleGroupReader().namespaces(bytes)
                let groups = namespaces.flatMap(\.groups)
                for warning in warnings { StandardError.print("\(path): \(strict ? "" : "warning: ")\(warning)") }
                wrong += strict && !warnings.isEmpty ? 1 : 0
                let count = groups.reduce(0) { $0 + $1.rules.count }
                out.write("\(path): \(groups.count) \(groups.count == 1 ? "group" : "groups"), \(count) \(count == 1 ? "rule" : "rules")\n")
            } catch {
                StandardError.print("\(path): \(error)")
                wrong += 1
            }
        }
        out.flush()
        if wrong > 0 { throw CommandFailure(sentence: "invalid rule files: \(wrong) of \(files.count)") }
    }
}

struct RulesTestCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "test", abstract: "Run unit tests for rules; works offline.",
        discussion: "See docs/how-to/alerting.md for the test file format.")

    @Argument(help: ArgumentHelp("Test files.", valueName: "file"))
    var files: [String]

    func run() throws {
        var out = OutputBuffer()
        var failed = 0
        for path in files {
            do {
                let file = try RuleTestFile(try RuleFiles.read(path))
                let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? ""
                var groups: [RuleGroup] = []
                for name in file.rules { groups += try RuleFiles.groups(name.hasPrefix("/") ? name : folder + name).flatMap(\.groups) }
                let run = RuleTestRun(file, groups)
                for test in file.tests {
                    let failures: [String] = try Waiting.result {
                        do { return try await run.failures(of: test) } catch { throw CommandFailure(sentence: "\(path): \(error)") }
                    }
                    out.write("\(failures.isEmpty ? "ok    " : "FAILED") \(path): \(test.name)\n")
                    for failure in failures { out.write("       \(failure)\n") }
                    failed += failures.isEmpty ? 0 : 1
                }
            } catch let mistake as RuleMistake { throw CommandFailure(sentence: "\(path): \(mistake)") }
        }
        out.flush()
        if failed > 0 { throw NothingFound() }
    }
}

struct RulesListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "list", abstract: "List the rule groups of a server.")

    @Flag(help: "Print the groups as YAML, which `load` and `sync` accept.")
    var yaml = false

    @OptionGroup var server: ServerOptions

    func run() throws {
        let client = try server.client()
        let known: RuleFiles.Namespaces
        do { known = try RuleFiles.known(client) } catch {
            // Loki may have groups that are invalid here; its own text lets the user correct them.
            guard yaml, let text = try client.ruleGroups() else { throw error }
            OutputBuffer.print(String(decoding: text, as: UTF8.self))
            throw error
        }
        if yaml {
            OutputBuffer.print(RuleGroup.yaml(known.map { ($0.namespace, $0.groups) }, withSearches: true))
        } else {
            let rows = known.flatMap { namespace, groups in
                groups.map { [namespace, $0.name, $0.interval == 0 ? "" : DurationText.prometheus($0.interval), "\($0.rules.count)"] }
            }
            Table(names: ["namespace", "group", "interval", "rules"], rows: rows).print(as: .table)
        }
        if known.isEmpty { throw NothingFound() }
    }
}

struct RulesDiffCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "diff", abstract: "Show what `sync` would change: + new, ~ changed, - deleted.")

    @Argument(help: ArgumentHelp("Rule files with all groups that the server should have.", valueName: "file"))
    var files: [String]

    @OptionGroup var server: ServerOptions

    func run() throws {
        let changes = RuleChanges(from: try RuleFiles.known(try server.client()), to: try RuleFiles.wanted(files))
        changes.print()
        if !changes.isEmpty { throw NothingFound() }
    }
}

struct RulesLoadCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "load", abstract: "Create or update the groups in rule files; other groups are kept.")

    @Argument(help: ArgumentHelp("Rule files.", valueName: "file"))
    var files: [String]

    @OptionGroup var server: ServerOptions

    func run() throws {
        let client = try server.client()
        var changes = RuleChanges(from: try RuleFiles.known(client), to: try RuleFiles.wanted(files))
        changes.deleted = []
        try changes.apply(client)
    }
}

struct RulesSyncCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sync", abstract: "Load the groups in rule files, and DELETE ALL OTHERS; `diff` previews the changes.")

    @Argument(help: ArgumentHelp("Rule files with all groups that the server should have.", valueName: "file"))
    var files: [String]

    @OptionGroup var server: ServerOptions

    func run() throws {
        let client = try server.client()
        try RuleChanges(from: try RuleFiles.known(client), to: try RuleFiles.wanted(files)).apply(client)
    }
}

struct RulesDeleteCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "delete", abstract: "Delete a rule group or a namespace.")

    @Argument(help: ArgumentHelp("Namespace, from `logq rules list`.", valueName: "namespace"))
    var namespace: String

    @Argument(help: ArgumentHelp("Group name [all groups of the namespace].", valueName: "group"))
    var group: String?

    @OptionGroup var server: ServerOptions

    func run() throws {
        let client = try server.client()
        try client.deleteRules(namespace: namespace, group: group)
    }
}
