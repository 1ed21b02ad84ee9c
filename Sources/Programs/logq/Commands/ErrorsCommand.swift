import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import PlainSearch
import SigynAPI

/// `logq errors service=shop --since 1d`
struct ErrorsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "errors",
        abstract:
            "List the groups of errors: those that have returned, the new ones, then the most frequent.",
        discussion: """
            A group's term is a plain search for its lines. Pass terms to see those errors with their traces.
            With --output jsonl or csv, all states are listed, and `example` has a group's last line.
            """
    )

    @Argument(
        help: ArgumentHelp(
            "Plain search or log query whose errors are listed, or terms of groups [all lines]; then any files.",
            valueName: "query"))
    var operands: [String] = []

    @Option(help: "List only these groups [open: neither resolved nor muted].")
    var state: ErrorRequest.State?

    @Option(help: "Order: by state, last seen, first seen or count [priority].")
    var sort: ErrorRequest.Order?

    @Option(help: ArgumentHelp("Maximum groups.", valueName: "n"))
    var limit = 100

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp(
            "Resolve groups instead, so that they notify if they come back.", valueName: "term"))
    var resolve: [String] = []

    @Option(parsing: .upToNextOption, help: ArgumentHelp("Undo --resolve.", valueName: "term"))
    var reopen: [String] = []

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp("Mute groups instead, so that they do not notify.", valueName: "term"))
    var mute: [String] = []

    @Option(parsing: .upToNextOption, help: ArgumentHelp("Undo --mute.", valueName: "term"))
    var unmute: [String] = []

    @OptionGroup var services: ServiceOptions
    @OptionGroup var times: TimeOptions
    @OptionGroup var table: TableOptions
    @OptionGroup var server: ServerOptions

    private var changedTerms: [String] { resolve + reopen + mute + unmute }

    func validate() throws {
        if limit < 1 { throw ValidationError("invalid --limit: expected at least 1") }
        if !changedTerms.isEmpty && !(operands + services.terms).joined().isEmpty {
            throw ValidationError(
                "a query and --resolve, --reopen, --mute or --unmute cannot be combined")
        }
        if let invalid = changedTerms.first(where: { ErrorTerm(parsing: $0) == nil }) {
            throw ValidationError(
                "invalid term \(GoQuote.quoted(invalid)): expected one such as error:73483a9ba980823f@shop"
            )
        }
    }

    func run() throws {
        let figures = try Figures(table, times.zone)
        guard changedTerms.isEmpty else { return try change(in: times.range(), server.client()) }
        // It needs no words, so even the first argument may be a path.
        let found = Operands(
            operands, hasPattern: operands.first?.contains { "./".contains($0) } == true)
        server.warn(found.notes)
        let words = found.words + services.terms
        let paths = LineSource.paths(
            named: found.paths, query: words.joined(separator: " "),
            needs: words.isEmpty ? .usedPipe : .ownPipe, server: server)
        let range = try times.range(notesEnd: paths == nil)
        let source: ErrorSource
        if let paths {
            var input = try LocalInput(paths: paths)
            try times.apply(to: &input)
            source = try ErrorSource(input, query: words.joined(separator: " "))
        } else {
            source = .server(try server.client())
            let text = words.joined(separator: " ")
            server.warn(QueryText.serviceNotes(text, in: range, server: server))
        }
        do { try print(words, in: range, figures, source) } catch let nothing as NothingFound {
            throw source.failure ?? nothing
        }
        if let failure = source.failure { throw failure }
    }

    private func print(
        _ words: [String], in range: TimeRange, _ figures: Figures, _ source: ErrorSource
    ) throws {
        let areTerms = !words.isEmpty && words.allSatisfy { ErrorTerm(parsing: $0) != nil }
        var queries = areTerms ? words : [words.joined(separator: " ")]
        if areTerms && !figures.isExact && state == nil {
            queries = try report(words, in: range, zone: figures.zone, source)
            if queries.isEmpty { return }
        }
        let state = state ?? (figures.isExact || areTerms ? .all : .open)
        let sort: ErrorRequest.Order? = sort ?? (figures.isExact ? nil : .priority)
        let groups = try queries.flatMap {
            try list(ErrorRequest(query: $0, range: range, state: state, order: sort), source)
        }
        let layout = figures.isExact ? ListedError.records : ListedError.overview
        let listed = layout(groups, figures.zone)
        try table.print(listed.names, listed.rows.map { $0.map { figures.text($0) } })
    }

    /// Prints each term's error, and returns the terms of which the server has no report.
    private func report(
        _ terms: [String], in range: TimeRange, zone: TimeOutput, _ source: ErrorSource
    ) throws
        -> [String]
    {
        var missing: [String] = []
        for term in terms {
            guard let report = try source.report(term, in: range) else {
                server.warn(["cannot find a trace of \(term)"])
                missing.append(term)
                continue
            }
            server.warn(report.details.warnings)
            report.print(zone: zone)
        }
        return missing
    }

    private func list(_ request: ErrorRequest, _ source: ErrorSource) throws -> [ListedError] {
        server.warn(PlainSearch.warnings(for: request.query))
        var groups: [ListedError] = []
        var page: ErrorList
        repeat {
            let count = min(limit - groups.count, ErrorRequest.limitMax)
            page = try source.groups(request, offset: groups.count, limit: count)
            groups += page.groups
        } while !page.groups.isEmpty && groups.count < min(limit, page.total)
        var warnings = page.warnings
        if groups.count < page.total {
            warnings.append("only \(groups.count) of \(page.total) groups are shown: raise --limit")
        }
        let closed = ["resolved", "muted"].compactMap { name in
            page.counts[name].flatMap { $0 > 0 ? "\($0) \(name)" : nil }
        }
        if state == nil && request.state == .open && !closed.isEmpty {
            warnings.append("\(closed.joined(separator: " and ")) not shown: add --state all")
        }
        server.warn(warnings)
        return groups
    }

    private func change(in range: TimeRange, _ client: LokiClient) throws {
        let changes = [
            (terms: resolve, route: "resolution", result: "resolved", isUndo: false),
            (terms: reopen, route: "resolution", result: "reopened", isUndo: true),
            (terms: mute, route: "mute", result: "muted", isUndo: false),
            (terms: unmute, route: "mute", result: "unmuted", isUndo: true),
        ]
        for change in changes {
            let path = "/sigyn/api/v1/errors/" + change.route
            for term in change.terms {
                let form: FormValues = ["group": term]
                _ =
                    try change.isUndo
                    ? client.delete(path + "?" + form.encoded) : client.post(path, form)
                let request = ErrorRequest(query: term, range: range)
                if try request.page(offset: 0, limit: 1, client: client).total == 0 {
                    server.warn([
                        "\(term) is \(change.result), but no line in the time range has it: check the term"
                    ])
                }
            }
        }
    }
}
