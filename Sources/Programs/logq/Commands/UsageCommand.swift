import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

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
            let usage: UsageReport = try server.get(path, times.added(to: ["by": by, "limit": "\(limit)"], standard: "30d"))
            let keyNames = ["tenant"] + (by.map { [valueColumn($0)] } ?? [])
            func key(_ row: UsageReport.Row) -> [String] { [figures.text(row.tenant)] + (by == nil ? [] : [value(row.value, figures)]) }
            if let others = usage.other?.rows, daily || figures.isExact {
                server.warn(["\(plural(others, "smaller row")) left out: raise --limit"])
            }
            if daily { return try table.print(["day"] + keyNames + ["lines", "raw"], Self.days(usage, key, figures)) }
            func amounts(_ row: some UsageAmounts) -> [String] {
                sizes(row, figures) + [figures.share(Double(row.storedBytes), of: Double(usage.total.storedBytes))]
            }
            var cells = usage.rows.map { key($0) + amounts($0) + [figures.time($0.lastQueried?.nanoseconds)] }
            // Programs add up the rows themselves.
            if !figures.isExact && (usage.rows.count > 1 || usage.other != nil) {
                let gap = by == nil ? [] : [""]
                if let other = usage.other { cells.append(["(other)"] + gap + amounts(other) + [""]) }
                cells.append(["(total)"] + gap + amounts(usage.total) + [""])
            }
            try table.print(keyNames + ["lines", "raw", "stored", "share", "last_queried"], cells)
        }

        private static func days(_ usage: UsageReport, _ key: (UsageReport.Row) -> [String], _ figures: Figures) -> [[String]] {
            var cells: [[String]] = []
            for (index, day) in usage.days.enumerated() {
                for row in usage.rows where index < min(row.linesPerDay.count, row.bytesPerDay.count) && row.linesPerDay[index] > 0 {
                    let amounts = ["\(row.linesPerDay[index])", figures.bytes(row.bytesPerDay[index])]
                    cells.append([day] + key(row) + amounts)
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
            func cells(_ used: Int, _ limit: Int) -> [String] {
                [figures.bytes(used), figures.limit(limit), figures.share(Double(used), of: Double(limit))]
            }
            let usage: UsageReport = try server.get(path)
            let rows = usage.tenants.map { tenant in
                [figures.text(tenant.tenant)] + cells(tenant.ingestedTodayBytes, tenant.dailyQuotaBytes)
                    + cells(tenant.storedBytes, tenant.sizeMaxBytes)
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
            let form: FormValues = ["by": by, "value": service, "services": "\(services)", "limit": "\(limit)"]
            let usage: UsagePatterns = try server.get(path + "/patterns", times.added(to: form, standard: "24h"))
            var rows: [[String]] = []
            for service in usage.services {
                for pattern in service.patterns {
                    rows.append([
                        figures.text(service.tenant), value(service.value, figures), figures.share(pattern.share),
                        figures.bytes(pattern.storedBytes), "\(pattern.lines)", figures.text(pattern.pattern),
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
            let found: UnqueriedServices = try server.get(path + "/unqueried", ["by": by, "days": "\(days)", "limit": "\(limit)"])
            let since = found.trackedSince.nanoseconds
            if UTCDay.number(WallClock.system.now()) - UTCDay.number(since) < days {
                server.warn(["queries have been tracked only since \(figures.time(since))"])
            }
            let rows = found.services.map { service -> [String] in
                let key = [figures.text(service.tenant), value(service.value, figures)]
                return key + sizes(service, figures) + [figures.time(service.lastQueried?.nanoseconds)]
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
            let usage: UsageReport = try server.get(path)
            let rows = usage.tenants.flatMap { tenant in
                tenant.ingestRules.map { rule -> [String] in
                    let action = rule.action + (rule.after.map { " after \($0)" } ?? "")
                    let cells: [String?] = [tenant.tenant, rule.name, action, rule.rate.map(SampleText.number), rule.selector]
                    return cells.map { figures.text($0) }
                }
            }
            try table.print(["tenant", "name", "action", "rate", "selector"], rows)
        }
    }

    /// A label must not take the name of another column.
    private static func valueColumn(_ label: String) -> String {
        ["tenant", "day", "lines", "raw", "stored", "share", "pattern", "last_queried"].contains(label) ? "label_" + label : label
    }

    private static func sizes(_ row: some UsageAmounts, _ figures: Figures) -> [String] {
        ["\(row.lines)", figures.bytes(row.bytes), figures.bytes(row.storedBytes)]
    }

    private static func value(_ value: String?, _ figures: Figures) -> String {
        let text = figures.text(value)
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
    func added(to form: FormValues, standard: String) throws(CommandFailure) -> FormValues {
        if since == nil && from == nil && to == nil { return form }
        let range = try TimeArguments.range(from: from, to: to, since: since ?? standard, now: WallClock.system.now(), zone: zone.output())
        return FormValues(nil, in: range, form)
    }
}
