import ArgumentParser
import LogModel
import LogqLines
import LokiAPI

/// `logq usage --by team --since 7d`
struct UsageCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "usage", abstract: "Show what tenants and services ingest and store.",
        discussion: """
            For example: logq usage --by service_name --since 7d

            Without --org-id it covers every tenant that you may read. Tables round sizes; csv and jsonl have bytes.
            """,
        subcommands: [Show.self, Quotas.self, Patterns.self, Unqueried.self, Rules.self, AgeRulesCommand.self],
        defaultSubcommand: Show.self)

    private static let path = "/sigyn/api/v1/usage"

    struct Show: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show", abstract: "Print lines, raw bytes, stored bytes and the last query, by tenant or label.",
            discussion: "The range is rounded to whole UTC days. Stored bytes are estimated where segments are shared.")

        @Option(help: ArgumentHelp("Label to group by, within each tenant.", valueName: "label"))
        var by: String?

        @Flag(help: "Print one row for each day.")
        var daily = false

        @Option(help: ArgumentHelp("Maximum number of tenants or label values.", valueName: "count"))
        var limit = 100

        @OptionGroup var times: UsageRange
        @OptionGroup var table: TableOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let figures = try Figures(table, times.zone)
            let usage = try server.json(path, times.parameters(standard: "30d") + [("by", by), ("limit", "\(limit)")])
            let rows = usage["rows"]?.array ?? []
            let keyNames = ["tenant"] + (by.map { [valueColumn($0)] } ?? [])
            func key(_ row: JSONValue) -> [String] { [figures.text(row["tenant"])] + (by == nil ? [] : [value(row, figures)]) }
            if let others = usage["other"]?["rows"]?.integer, daily || figures.isExact {
                server.warn(["\(plural(Int(others), "smaller row")) left out: raise --limit"])
            }
            if daily { return try table.print(["day"] + keyNames + ["lines", "raw"], Self.days(usage, key, figures)) }
            let total = figures.number(usage["total"]?["storedBytes"])
            func amounts(_ row: JSONValue) -> [String] {
                let stored = row["storedBytes"]
                return [
                    figures.count(row["lines"]), figures.bytes(row["bytes"]), figures.bytes(stored),
                    figures.share(figures.number(stored), of: total),
                ]
            }
            var cells = rows.map { key($0) + amounts($0) + [figures.time($0["lastQueried"])] }
            // Programs add up the rows themselves.
            for name in ["other", "total"] where !figures.isExact && (rows.count > 1 || usage["other"]?.object != nil) {
                guard let sum = usage[name], sum.object != nil else { continue }
                cells.append(["(\(name))"] + (by == nil ? [] : [""]) + amounts(sum) + [""])
            }
            try table.print(keyNames + ["lines", "raw", "stored", "share", "last_queried"], cells)
        }

        private static func days(_ usage: JSONValue, _ key: (JSONValue) -> [String], _ figures: Figures) -> [[String]] {
            var cells: [[String]] = []
            for (index, day) in (usage["days"]?.array ?? []).enumerated() {
                for row in usage["rows"]?.array ?? [] where figures.number(row["linesPerDay"]?[index]) > 0 {
                    let amounts = [figures.count(row["linesPerDay"]?[index]), figures.bytes(row["bytesPerDay"]?[index])]
                    cells.append([figures.text(day)] + key(row) + amounts)
                }
            }
            return cells
        }
    }

    struct Quotas: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "quotas", abstract: "Print how much of its daily quota and size limit each tenant has used.")

        @OptionGroup var table: TableOptions
        @OptionGroup var zone: TimezoneOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let figures = try Figures(table, zone)
            func cells(_ used: JSONValue?, _ limit: JSONValue?) -> [String] {
                [figures.bytes(used), figures.limit(limit), figures.share(figures.number(used), of: figures.number(limit))]
            }
            let rows = (try server.json(path)["tenants"]?.array ?? []).map { tenant in
                [figures.text(tenant["tenant"])] + cells(tenant["ingestedTodayBytes"], tenant["dailyQuotaBytes"])
                    + cells(tenant["storedBytes"], tenant["sizeMaxBytes"])
            }
            try table.print(["tenant", "today", "daily_quota", "quota_used", "stored", "size_limit", "size_used"], rows)
        }
    }

    struct Patterns: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "patterns", abstract: "Print the largest patterns of each service, with their share of its stored bytes.",
            discussion: "The figures are estimated from a sample of lines.")

        @Argument(help: ArgumentHelp("One service, instead of the largest.", valueName: "service"))
        var service: String?

        @Option(help: ArgumentHelp("Label that names the service.", valueName: "label"))
        var by = "service_name"

        @Option(help: ArgumentHelp("Maximum number of services.", valueName: "count"))
        var services = 10

        @Option(help: ArgumentHelp("Maximum number of patterns for each service.", valueName: "count"))
        var limit = 5

        @OptionGroup var times: UsageRange
        @OptionGroup var table: TableOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let figures = try Figures(table, times.zone)
            let parameters: [(String, String?)] = [("by", by), ("value", service), ("services", "\(services)"), ("limit", "\(limit)")]
            var rows: [[String]] = []
            for service in try server.json(path + "/patterns", times.parameters(standard: "24h") + parameters)["services"]?.array ?? [] {
                for pattern in service["patterns"]?.array ?? [] {
                    rows.append([
                        figures.text(service["tenant"]), value(service, figures), figures.share(figures.number(pattern["share"])),
                        figures.bytes(pattern["storedBytes"]), figures.count(pattern["lines"]), figures.text(pattern["pattern"]),
                    ])
                }
            }
            try table.print(["tenant", valueColumn(by), "share", "stored", "lines", "pattern"], rows)
        }
    }

    struct Unqueried: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "unqueried", abstract: "Print the services that nobody has queried.")

        @Option(help: ArgumentHelp("Number of days without a query.", valueName: "count"))
        var days = 30

        @Option(help: ArgumentHelp("Label that names the service.", valueName: "label"))
        var by = "service_name"

        @Option(help: ArgumentHelp("Maximum number of services.", valueName: "count"))
        var limit = 100

        @OptionGroup var table: TableOptions
        @OptionGroup var zone: TimezoneOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let figures = try Figures(table, zone)
            let response = try server.json(path + "/unqueried", [("by", by), ("days", "\(days)"), ("limit", "\(limit)")])
            if let since = response["trackedSince"]?.integer, UTCDay.number(WallClock.system.now()) - UTCDay.number(since) < days {
                server.warn(["queries have been tracked only since \(figures.time(response["trackedSince"]))"])
            }
            let rows = (response["services"]?.array ?? []).map { service in
                [
                    figures.text(service["tenant"]), value(service, figures), figures.count(service["lines"]),
                    figures.bytes(service["bytes"]),
                    figures.bytes(service["storedBytes"]), figures.time(service["lastQueried"]),
                ]
            }
            try table.print(["tenant", valueColumn(by), "lines", "raw", "stored", "last_queried"], rows)
        }
    }

    struct Rules: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "rules", abstract: "Print the active ingest rules of each tenant.")

        @OptionGroup var table: TableOptions
        @OptionGroup var zone: TimezoneOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let figures = try Figures(table, zone)
            let rows = (try server.json(path)["tenants"]?.array ?? []).flatMap { tenant in
                (tenant["ingestRules"]?.array ?? []).map { rule -> [String] in
                    var names = [tenant["tenant"], rule["name"], rule["action"]].map(figures.text)
                    if let age = rule["after"]?.string { names[2] += " after \(age)" }
                    return names + [rule["rate"]?.text ?? "", figures.text(rule["selector"])]
                }
            }
            try table.print(["tenant", "name", "action", "rate", "selector"], rows)
        }
    }

    /// A label must not take the name of another column.
    private static func valueColumn(_ label: String) -> String {
        ["tenant", "day", "lines", "raw", "stored", "share", "pattern", "last_queried"].contains(label) ? "label_" + label : label
    }

    private static func value(_ row: JSONValue, _ figures: Figures) -> String {
        let text = figures.text(row["value"])
        return text.isEmpty && !figures.isExact ? "(none)" : text
    }
}

/// The time range of a usage report, which is longer by default than that of a query.
struct UsageRange: ParsableArguments {
    @Option(help: ArgumentHelp("Lookback from --to, such as 7d [30 days; 2 for patterns].", valueName: "duration"))
    var since: String?

    @Option(help: ArgumentHelp("Start, instead of --since: a date, RFC 3339 or Unix time.", valueName: "time"))
    var from: String?

    @Option(help: ArgumentHelp("End of the time range, in the format of --from [now].", valueName: "time"))
    var to: String?

    @OptionGroup var zone: TimezoneOptions

    /// Without any of the options, the server chooses the range.
    func parameters(standard: String) throws(CommandFailure) -> [(name: String, value: String?)] {
        if since == nil && from == nil && to == nil { return [] }
        let range = try TimeArguments.range(from: from, to: to, since: since ?? standard, now: WallClock.system.now(), zone: zone.output())
        return [("start", RFC3339.shortestText(range.start)), ("end", RFC3339.shortestText(range.end))]
    }
}
