import APIClient
import LogAnalysis
import LogModel
import LogQL
import LogqLines
import LokiAPI
import PlainSearch
import SigynAPI

/// The response to a search that ends in `| stats`.
struct StatsResponse {
    struct Measure {
        let name: String
        let unit: String
        /// Empty if it has none.
        let logQL: String

        /// For exact values.
        var title: String { unit == "number" ? name : unit == "ratio" ? "\(name) as a fraction" : "\(name) in \(unit)" }
    }

    struct Row {
        /// The start of its step, in a query over time.
        var time: Timestamp?
        let group: [String]
        let values: [Double?]
    }

    let logQL: String
    let groupNames: [String]
    let measures: [Measure]
    /// Over the whole range.
    let totals: [Row]
    /// For each of the totals, its steps.
    let points: [[Row]]
    /// Nil unless the query is over time.
    let step: Int64?
    let groupCount: Int
    let lineCount: Int
    let warnings: [String]
    /// Nil for files.
    let cost: StatsReport.Cost?
    /// Set if some of the files could not be read.
    private(set) var failure: CommandFailure?

    var isEmpty: Bool { lineCount == 0 || totals.isEmpty }

    init(_ query: String, in range: TimeRange, step: Int64?, zone: TimeOutput? = nil, client: LokiClient) throws {
        var form = FormValues(query, in: range)
        if let step { form.append("step", DurationText.go(step)) }
        if let name = zone?.zoneName, !name.isEmpty { form.append("timezone", name) }
        guard let report: StatsReport = try client.decode(unless: [404], client.post("/sigyn/api/v1/stats", form)) else {
            throw CommandFailure(sentence: "cannot run `stats`: it needs a Sigyn server")
        }
        let width = report.measures.count
        guard report.rows.allSatisfy({ $0.values.count == width && $0.points.allSatisfy { $0.count == width + 1 } }),
            report.rows.allSatisfy({ $0.by.count == report.by.count })
        else { throw CommandFailure(sentence: "invalid response of the server: a row of `stats` lacks a column") }
        logQL = report.logql
        groupNames = report.by.map(\.name)
        measures = report.measures.map { Measure(name: $0.name, unit: $0.unit, logQL: $0.logql ?? "") }
        totals = report.rows.map { Row(group: $0.by, values: $0.values) }
        points = report.rows.map { row in
            row.points.map { Row(time: Self.nanoseconds($0[0]), group: row.by, values: Array($0.dropFirst())) }
        }
        self.step = Self.nanoseconds(report.step)
        groupCount = report.groups
        lineCount = report.lines
        warnings = report.warnings
        cost = report.cost
    }

    /// Runs the search over files or a pipe.
    init(_ search: StatsSearch, input: LocalInput, step: Int64?) throws {
        let translation = try Self.translate(search)
        var input = input
        input.hasSteps = translation.clause.isOverTime
        let data = try LocalData(LocalQuery(translation.logQL, input: input))
        try self.init(translation, data, step: step)
    }

    /// Runs the search over `--stdin`.
    init(_ search: StatsSearch, step: Int64?, standardInput: (_ needsTimes: Bool) throws -> LocalInput) throws {
        let translation = try Self.translate(search)
        var input = try standardInput(translation.clause.isOverTime)
        input.hasSteps = translation.clause.isOverTime
        try self.init(translation, LocalData(LocalQuery(translation.logQL, standardInput: input, showsLevels: true)), step: step)
    }

    private typealias Translation = (logQL: String, clause: StatsClause, warnings: [String])

    private static func translate(_ search: StatsSearch) throws -> Translation {
        do { return try search.translated(hasServiceNames: false) } catch { throw CommandFailure(sentence: "\(error)") }
    }

    private init(_ translation: Translation, _ data: LocalData, step: Int64?) throws {
        let clause = translation.clause
        let (result, missing) = try data.stats(clause, step: step)
        logQL = translation.logQL
        warnings = translation.warnings + missing
        failure = data.failure
        groupNames = clause.groups.map(\.name)
        measures = zip(clause.measures, result.units).map { Measure(name: $0.name, unit: $1.rawValue, logQL: "") }
        totals = result.rows.map { Row(group: $0.group, values: $0.values) }
        points = result.rows.map { row in row.points.map { Row(time: $0.start, group: row.group, values: $0.values) } }
        self.step = result.step
        groupCount = result.groupCount
        lineCount = result.lineCount
        cost = nil
    }

    /// Says why no line matches; empty if one does.
    func explainEmpty(_ query: String, in range: TimeRange, client: LokiClient) -> [String] {
        guard lineCount == 0, let search = StatsSearch(query) else { return [] }
        return QueryText.explainEmpty(search.lines, in: range, client: client)
    }

    private static func nanoseconds(_ seconds: Double?) -> Int64? {
        seconds.flatMap { Int64(exactly: ($0 * 1e3).rounded()) }?.saturatingMultiply(by: 1_000_000)
    }
}
