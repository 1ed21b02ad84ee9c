import ArgumentParser
import LogqLines

/// A command line, divided into its command and the rest. Without a command, it is a search.
struct Invocation {
    /// Common in logs, and only by chance close to a command.
    private static let ordinaryWords: Set = [
        "error", "fail", "mail", "jail", "state", "states", "starts", "static", "deleted", "tcp",
        "scp", "gcp", "icmp", "map", "gmt", "roles", "logon", "logic", "logins", "logging", "log",
        "server", "serial", "received", "receive", "devices", "react", "reject", "queued", "queues",
        "jquery", "uses", "failed", "broken", "err", "retries", "logoff", "lockout",
    ]
    /// Both common in logs and a likely guess at a command.
    private static let ambiguousWords = [
        "user": "users", "token": "tokens", "alert": "alerts", "health": "status",
        "ping": "status", "config": "status", "export": "--limit 0", "get": "WORDS",
    ]
    private static let foreignCommands = [
        "ls": "services", "list": "services", "units": "services", "apps": "services",
        "streams": "series", "follow": "tail", "watch": "tail", "count": "-c WORDS",
        "find": "WORDS", "show": "WORDS", "cat": "FILE", "head": "-m 10", "whoami": "status",
        "top": "'* | stats count() by FIELD'",
    ]

    /// The names of the command and its subcommands; empty if none was typed.
    private(set) var path: [String] = []
    private(set) var command: any ParsableCommand.Type = Logq.self
    private var arguments: [String]

    init(_ typed: [String]) {
        arguments = Self.commandFirst(typed)
        if [["version"], ["-V"], ["-v"]].contains(typed) { arguments = ["--version"] }
        if typed == ["--list-units"] { arguments = ["services"] }
        while let name = arguments.first, let inner = command.subcommand(named: name) {
            path.append(arguments.removeFirst())
            command = inner
        }
    }

    var helpCall: String { (["logq"] + path + ["--help"]).joined(separator: " ") }

    /// Returns what to append to a message of ArgumentParser.
    func remedy(for message: String) -> String {
        if message.contains("--output") && path.isEmpty { return "; for grep's -o, pipe to grep" }
        guard message.lowercased().contains("unexpected argument") else { return "" }
        if arguments.contains(where: Operands.exists) {
            return "; to read files, run `logq search WORDS FILE`"
        }
        let takesQuery = DeclaredFlags(command).all.contains { $0.valueName == "query" }
        if takesQuery { return "; put a query with spaces in quotes: 'a=1 b=2'" }
        return "; to search for these words, start with `logq search`"
    }

    /// Nil unless the user asks for it.
    var help: String? {
        let flags = arguments.prefix { $0 != "--" }
        if flags.contains("--help-all") { return Logq.helpMessage(for: command) }
        let isGroup =
            !command.subcommandNames.isEmpty && command.configuration.defaultSubcommand == nil
        let isBare = isGroup && arguments.isEmpty && !(path.isEmpty && StandardInput.isPiped)
        guard isBare || flags.contains("--help") || flags.last == "-h" || path + flags == ["help"]
        else { return nil }
        return ShortHelp.text(of: command, path: path)
    }

    func parsed() throws -> any ParsableCommand {
        let builtIn = ["--version", "--experimental-", "--generate-completion", "---", "--help-"]
        if let first = arguments.first,
            builtIn.contains(where: first.hasPrefix) || path.isEmpty && first == "help"
        {
            return try Logq.parseAsRoot(path + arguments)
        }
        if path.isEmpty || command == SearchCommand.self { return try search() }
        if let search = try equivalentSearch() { return search }
        if command != TailCommand.self, let exact = try? Logq.parseAsRoot(path + arguments) {
            return exact
        }
        if let first = arguments.first,
            let near = Misspelling(first, among: command.subcommandNames)
        {
            let meant = (path + [near.meant]).joined(separator: " ")
            throw CommandFailure(
                sentence: "unknown command \(first): did you mean `logq \(meant)`?")
        }
        let target = command.configuration.defaultSubcommand ?? command
        if !target.subcommandNames.isEmpty { return try Logq.parseAsRoot(path + arguments) }
        return try Logq.parseAsRoot(path + FlagSpellings(arguments, of: target).rewritten)
    }

    /// For `logq query 502 app.log`, `logq patterns app.log` and `logq stats 'count() by path'`.
    private func equivalentSearch() throws -> SearchCommand? {
        guard let name = path.first, ["query", "patterns", "stats"].contains(name),
            name != "query" || arguments.contains(where: Operands.exists)
        else { return nil }
        // With `-`, a flag that only the server's command has is an error.
        let namesStdin = name != "query" && arguments.contains(LocalInput.standardInput)
        let parsed = namesStdin ? try self.search() : try? self.search()
        guard var search = parsed as? SearchCommand else { return nil }
        let found = Operands(search.operands)
        let hasFiles = found.paths.contains(where: Operands.exists)
        let text = found.words.joined(separator: " ")
        if name == "query" { return hasFiles && search.operands.count > 1 ? search : nil }
        if name == "stats" && text.prefixMatch(of: /\w+\(|count\b/) != nil {
            search.operands = ["* | stats " + text] + found.paths
            return search
        }
        let clause = "| stats count() by " + (name == "stats" ? "level" : "pattern")
        search.operands = found.words + [clause] + found.paths
        if hasFiles { return search }
        guard found.paths.isEmpty,
            LineSource.choosesPipe(query: text, needs: .ownPipe, server: search.server)
        else { return nil }
        search.operands.append(LocalInput.standardInput)
        return search
    }

    private func search() throws -> any ParsableCommand {
        let rewritten = Result {
            try FlagSpellings(self.arguments, of: SearchCommand.self).rewritten
        }
        // A mistyped command is reported before its flags, which a search may not have.
        if path.isEmpty { try checkFirstWord(of: (try? rewritten.get()) ?? self.arguments) }
        var arguments = try rewritten.get()
        // As in `kubectl logs deploy/shop`.
        if path == ["logs"], let index = arguments.firstIndex(where: { !$0.hasPrefix("-") }),
            let name = arguments[index].wholeMatch(of: #/(?:\w+/)?([\w-]+)/#)?.1
        {
            arguments[index] = "--service=\(name)"
        }
        return try Logq.parseAsRoot(["search"] + arguments)
    }

    /// Rejects a mistyped command, and mentions one that may have been meant.
    private func checkFirstWord(of arguments: [String]) throws(CommandFailure) {
        let words = arguments.prefix { $0 != "--" }.filter { !$0.hasPrefix("-") }
        guard let word = words.first, !Self.ordinaryWords.contains(word.lowercased()),
            word.allSatisfy({ $0.isLetter || "-_".contains($0) })
        else { return }
        let near = Misspelling(word, among: Logq.subcommandNames + ["help"])
        guard let meant = Self.foreignCommands[word] ?? Self.ambiguousWords[word] ?? near?.meant
        else { return }
        let subcommands = Logq.subcommand(named: meant)?.subcommandNames ?? []
        let hasSubcommand = words.dropFirst().prefix(1).contains(where: subcommands.contains)
        let isLikely = Self.foreignCommands[word] != nil || near?.isLikely == true
        let mayBeWord =
            Self.ambiguousWords[word] != nil || word != word.lowercased() || word == meant
            || words.dropFirst().contains(where: Operands.exists) || StandardInput.isPiped
        if hasSubcommand || isLikely && !mayBeWord {
            throw CommandFailure(
                sentence: "unknown command \(word): did you mean `logq \(meant)`? "
                    + "To search for the word, run `logq search \(word)`")
        }
        StandardError.print("logq: searching for the word \(word); the command is `logq \(meant)`")
    }

    /// Moves options from before the command, where logcli accepts them too, after its arguments.
    private static func commandFirst(_ arguments: [String]) -> [String] {
        guard arguments.first?.hasPrefix("-") == true else { return arguments }
        let switches: Set = [
            "-q", "--quiet", "--stats", "--stdin", "--tls-skip-verify", "--nocache",
        ]
        var at = 0
        while at < arguments.count, arguments[at].hasPrefix("-"), arguments[at] != "--" {
            at += switches.contains(arguments[at]) || arguments[at].contains("=") ? 1 : 2
        }
        guard at < arguments.count, Logq.subcommand(named: arguments[at]) != nil else {
            return arguments
        }
        // In `logq -i error logs`, the last word is a directory.
        let matching = DeclaredFlags(SearchCommand.self)
        let hasSearchFlag = arguments[..<at].contains { argument in
            let name = String(argument.prefix(2))
            return !switches.contains(name) && matching[name].map { $0.valueName == nil } == true
        }
        if hasSearchFlag && arguments[at] != "query" { return arguments }
        let end = arguments[at...].firstIndex(of: "--") ?? arguments.count
        return Array(arguments[at..<end] + arguments[..<at] + arguments[end...])
    }
}

extension ParsableCommand {
    static var subcommandNames: [String] { configuration.subcommands.map { $0._commandName } }

    static func subcommand(named name: String) -> (any ParsableCommand.Type)? {
        configuration.subcommands.first {
            $0._commandName == name || $0.configuration.aliases.contains(name)
        }
    }
}
