import LogModel
import LogqLines
import PlainSearch
import SigynAPI

extension QueryCommand {
    var hasStats: Bool { StatsSearch(query) != nil }

    /// Runs a query that ends in `| stats`.
    func runStats() throws {
        let lineFlags: [GivenFlag] = [
            ("--tail", tail), ("--explain", explain), ("--parallel", parallel > 1), ("--fields", shown.fields != nil),
            around.flag,
        ]
        try reject(lineFlags, with: "`stats`: remove one of them")
        if limit != nil { throw CommandFailure(sentence: "cannot use --limit with `stats`: end the query in `| head 10`") }
        let printer = try shown.printer(forward: true, zone: times.zone)
        let step = try step.map { text in try TimeArguments.duration(text, flag: "--step") }
        if stdin, let search = StatsSearch(query) {
            if printsLogQL { throw CommandFailure(sentence: "cannot print the LogQL of `stats` without a server: remove --stdin") }
            let response = try StatsResponse(search, step: step, standardInput: standardInput)
            try print(response, with: printer)
            if response.isEmpty { throw NothingFound() }
            return
        }
        let range = try times.range()
        if link { StandardError.print(PageLink.text(try server.settings(), query: query, range: range)) }
        let response = try StatsResponse(query, in: range, step: step, zone: try times.zone.output(), client: try server.client())
        server.warn(QueryText.serviceNotes(query, in: range, server: server))
        if printsLogQL {
            if response.measures.contains(where: \.logQL.isEmpty) {
                throw CommandFailure(sentence: "cannot print LogQL, which has no buckets: count one range, as in count(took>=1s took<2s)")
            }
            server.warn(response.warnings)
            return OutputBuffer.print(response.measures.map { $0.logQL + "\n" }.joined())
        }
        try print(response, with: printer)
        if stats, let cost = response.cost {
            StandardError.print(String(decoding: try cost.json(), as: UTF8.self))
        }
        if !server.quiet { server.warn(response.explainEmpty(query, in: range, client: try server.client())) }
        if response.isEmpty { throw NothingFound() }
    }

    func print(_ response: StatsResponse, with printer: ResultPrinter) throws {
        server.warn(response.warnings)
        var output = StatsPrinter(response, to: printer)
        try output.print()
        if response.groupCount > response.totals.count {
            server.warn(["\(response.totals.count) of \(response.groupCount) groups are shown: `| head N` changes that"])
        }
        if let failure = response.failure { throw failure }
    }
}
