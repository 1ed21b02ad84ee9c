import ArgumentParser
import LogqLines

/// Rewrites flags as grep, tail, journalctl and kubectl spell them to those that a command declares.
struct FlagSpellings {
    /// A longer run of letters is a word to exclude, such as `-healthcheck`.
    private static let clusterLettersMax = 5

    /// Used only if the command has no flag of that name. An empty text is logq's default.
    private static let synonyms = [
        "--json": "--output=jsonl", "--csv": "--output=csv", "--format": "--output",
        "--timestamps": "--output=table", "--utc": "--timezone=UTC", "--tz": "--timezone",
        "--colour": "--color", "--no-color": "--color=never", "-n": "--limit",
        "--lines": "--limit", "--tail": "--lines", "--head": "--max-count", "-S": "--since",
        "--last": "--since", "-U": "--until", "--start": "--from", "--since-time": "--from",
        "--end": "--to", "-t": "--service", "--identifier": "--service", "--url": "--addr",
        "--server": "--addr", "--tenant": "--org-id", "--glob": "--include", "-P": "-E",
        "--perl-regexp": "-E", "--regex": "-E", "--no-ignore-case": "-s", "--no-pager": "",
        "--line-buffered": "", "--no-heading": "", "-N": "", "-R": "", "--recursive": "",
        "--search-zip": "", "--all-containers": "", "--full": "", "--pager-end": "",
        "-a": "", "--text": "",
    ]

    private static let remedies = [
        "-b": "use --since", "--boot": "use --since", "--previous": "use --since",
        "-k": "use -u kernel", "--dmesg": "use -u kernel",
        "--namespace": "search for namespace=NAME", "--container": "search for container=NAME",
        "--selector": "search for NAME=VALUE", "--host": "search for host=NAME, or use --addr",
        "--smart-case": "use -s to match the case", "--file": "name the file after the words",
        "--only-matching": "pipe the lines to `grep -o`, or use --fields",
        "--all": "use --limit 0", "--after": "use --from", "--before": "use --until",
    ]

    private let flags: DeclaredFlags
    private let isTail: Bool
    private let isSearch: Bool
    private let takesWords: Bool
    private let readsFiles: Bool
    private var rest: ArraySlice<String>
    private(set) var rewritten: [String] = []

    init(_ arguments: [String], of command: any ParsableCommand.Type) throws(CommandFailure) {
        flags = DeclaredFlags(command)
        isTail = command == TailCommand.self
        isSearch = isTail || command == SearchCommand.self
        takesWords = isSearch || command == ErrorsCommand.self || command == FieldsCommand.self
        readsFiles = arguments.contains(where: Operands.exists) || StandardInput.isPiped
        rest = arguments[...]
        while rest.first != "--", let argument = rest.popFirst() {
            let parts = argument.split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            if !argument.hasPrefix("-") || argument == "-" {
                rewritten.append(argument)
            } else if argument.hasPrefix("--") || parts[0].count == 2 && parts.count == 2 {
                try add(String(parts[0]), value: parts.dropFirst().first.map(String.init))
            } else {
                try addCluster(argument)
            }
        }
        rewritten += rest
    }

    /// `-i`, `-fu`, `-C1`, `-ojson` or `-20`
    private mutating func addCluster(_ cluster: String) throws(CommandFailure) {
        var letters = cluster.dropFirst().prefix(while: \.isLetter)
        if letters.first == "o", OutputFormat(argument: String(letters.dropFirst())) != nil {
            letters = "o"
        }
        let value = String(cluster.dropFirst(1 + letters.count))
        if letters.isEmpty && Int(value) != nil {
            if isTail { return try add("-n", value: value) }
            throw CommandFailure(
                sentence: "ambiguous \(cluster): use -n \(value) or -C \(value), "
                    + "or NOT \(value) to exclude the number")
        }
        // No flag looks like `-10.0.0.7` or `-/health`, but `-20f` and `-1h` may be meant as one.
        if takesWords, letters.isEmpty, value.wholeMatch(of: /.|\d++[a-z]{1,2}/) == nil {
            return rewritten.append("NOT " + value)
        }
        // Nor like `-is:error` or `-kube-probe`.
        if takesWords, letters.count > 1, value.prefixMatch(of: /[:-][a-zA-Z]/) != nil {
            return rewritten.append("NOT " + cluster.dropFirst())
        }
        // journalctl's -e and -xe show the newest lines, which is the default.
        let lacksPattern = letters.last != "e" || rest.first?.hasPrefix("-") != false
        if isSearch, !readsFiles, lacksPattern, value.isEmpty, letters.contains("e"),
            letters.allSatisfy("xefu".contains)
        {
            letters.removeAll(where: "xe".contains)
            if letters.isEmpty { return }
        }
        if letters.count <= 3 && letters.dropLast().contains("o") && readsFiles {
            throw unknown("--only-matching")
        }
        let names = letters.map { meaning(of: $0, in: letters, value: value) }
        let areSwitches = names.dropLast().allSatisfy { name in
            name != "-h" && (flags[name].map { $0.valueName == nil } ?? (Self.synonyms[name] == ""))
        }
        // A letter that repeats, as in `-ssl`, shows a word.
        let mayBeFlags = names.count <= Self.clusterLettersMax && Set(names).count == names.count
        guard let last = names.last, areSwitches, mayBeFlags else {
            let remedy =
                flags["-" + cluster] != nil
                ? "write -\(cluster)" : "to exclude a word, write NOT \(cluster.dropFirst())"
            throw CommandFailure(sentence: "unknown flag \(cluster): \(remedy)")
        }
        for name in names.dropLast() { try add(name, value: nil) }
        if last == "-l", isSearch, !readsFiles, let selector = rest.first, selector.contains("=") {
            rest.removeFirst()
            rewritten += selector.split(separator: ",").map(String.init)
            return
        }
        try add(last, value: value.isEmpty ? nil : value)
    }

    /// Decides among the meanings that a letter has in different programs.
    private func meaning(of letter: Character, in letters: Substring, value: String) -> String {
        let next = value.isEmpty ? rest.first ?? "" : value
        switch letter {
        case "n" where isSearch && !isTail:
            let hasCount = letters.last == "n" && (Int(next) != nil || next == "all")
            let isGrep = readsFiles && value.isEmpty && letters.count > 1 && !letters.contains("f")
            return hasCount && !isGrep ? "-n" : "--line-number"
        case "F" where isTail: return "-f"
        case "h" where isSearch && readsFiles && !rest.isEmpty: return "--no-filename"
        case "g" where isSearch && next.hasPrefix("*"): return "--include"
        default: return "-\(letter)"
        }
    }

    private mutating func add(_ typed: String, value: String?) throws(CommandFailure) {
        var name = flags[typed] == nil ? Self.synonyms[typed] ?? typed : typed
        let next = value ?? rest.first ?? ""
        if isSearch && typed == "--tail" && Int(next) == nil && next != "all" { name = "--follow" }
        if name == "--color" && value == nil && Terminal.ColourChoice(rawValue: next) == nil {
            name = "--color=auto"
        }
        if name.isEmpty && isSearch && value == nil || typed == "--no-pager" { return }
        guard let flag = flags[String(name.prefix { $0 != "=" })] else {
            if ["-h", "--help", "--version"].contains(typed) { return rewritten.append(typed) }
            throw unknown(typed)
        }
        let takesValue = flag.valueName != nil && !name.contains("=")
        guard var value = value ?? (takesValue ? rest.popFirst() : nil) else {
            return rewritten.append(name)
        }
        if ["--since", "--until"].contains(name) && value.hasPrefix("-") { value = "now" + value }
        let longName = flag.names.first { $0.hasPrefix("--") && takesValue } ?? name
        rewritten += value.isEmpty ? [name, ""] : ["\(longName)=\(value)"]
    }

    private func unknown(_ name: String) -> CommandFailure {
        var remedy = isSearch ? Self.remedies[name] : nil
        if isSearch && DeclaredFlags(QueryCommand.self)[name] != nil {
            remedy = "it is a flag of `logq query`"
        } else if !isSearch && DeclaredFlags(SearchCommand.self)[name] != nil {
            remedy = "it is a flag of `logq search`"
        } else if remedy == nil, name.count > 4 {
            let nearest = Misspelling(name, among: flags.all.flatMap(\.names))
            remedy = nearest.map { "did you mean \($0.meant)?" }
        }
        return CommandFailure(sentence: "unknown flag \(name): \(remedy ?? "see --help")")
    }
}
