import LogModel
import LogQL

/// Reads what follows `| stats`:
/// `count(), p95(took) as slow by service, time(5m) | sort slow desc | head 10`.
struct StatsParser {
    private static let columnsMax = 16
    private static let aggregatesMax = 64
    private static let tooManyColumns = SyntaxError(
        .query, "`stats` exceeds the maximum of \(columnsMax) columns: remove some")
    private static let widthMin = 1e-6

    let hasServiceNames: Bool
    /// Whether the lines have the labels of the stage `outcomes`.
    var followsOutcomes = false
    var scanner: StatsScanner
    var result = StatsClause()
    var typed = TypedClause()
    /// Those of the expression that is being read.
    var marks: [TypedExpression.Mark] = []
    /// The fields that the conditions of measures need.
    var testedFields: [String] = []
    var warnings: [String] = []
    /// The usual spelling of the function that was read last.
    var lastCall = ""
    private(set) var hasColumns = false
    private let extractedFields: [String]
    /// What `sort` may call the steps.
    private var timeNames = ["time"] + InsightsName.times

    /// - Parameter extractedFields: those that the search before it has named.
    init(_ text: Substring, extractedFields: [String], hasServiceNames: Bool) {
        self.extractedFields = extractedFields
        scanner = StatsScanner(text)
        self.hasServiceNames = hasServiceNames
    }

    mutating func clause() throws(SyntaxError) -> StatsClause {
        try measures()
        if scanner.take("by") { try groups() }
        // In LogsQL, the groups come first.
        if result.measures.isEmpty { try measures() }
        if result.measures.isEmpty {
            result.measures = [.init(name: "count()", .aggregate(StatsAggregate(.count)))]
        }
        try checkColumns()
        hasColumns = true
        try laterStages()
        guard result.aggregates.count <= Self.aggregatesMax else {
            throw SyntaxError(
                .query,
                "`stats` exceeds the maximum of \(Self.aggregatesMax) functions: remove some")
        }
        return result
    }

    /// The label that a name stands for.
    mutating func field(_ key: String) throws(SyntaxError) -> String {
        let name = try FieldName(
            checking: key, hasServiceNames: hasServiceNames, extracted: extractedFields)
        typed.fields.append(name)
        return name.label
    }

    private var names: [String] { result.groups.map(\.name) + result.measures.map(\.name) }

    private func checkColumns() throws(SyntaxError) {
        let names = (result.isOverTime ? ["time"] : []) + names
        guard names.count <= Self.columnsMax else { throw Self.tooManyColumns }
        if let repeated = names.first(where: { name in names.count { $0 == name } > 1 }) {
            throw SyntaxError(
                .query, "invalid `stats`: expected the column \(GoQuote.quoted(repeated)) only once"
            )
        }
        if let field = result.buckets?.field, result.groups.count(where: { $0.field == field }) > 1
        {
            throw SyntaxError(
                .query, "invalid `stats`: expected either the values of `\(field)` or its buckets")
        }
    }

    private mutating func measures() throws(SyntaxError) {
        while !scanner.isAtStageEnd && scanner.word.lowercased() != "by" {
            guard result.measures.count < Self.columnsMax else { throw Self.tooManyColumns }
            let (measure, text) = try measure()
            result.measures.append(measure)
            typed.measures.append(text)
            _ = scanner.take(",")
        }
    }

    // MARK: Groups

    private mutating func groups() throws(SyntaxError) {
        let isEnclosed = scanner.take("(")
        try group()
        while !scanner.isAtStageEnd && scanner.rest.first != ")" {
            guard result.groups.count <= Self.columnsMax else { throw Self.tooManyColumns }
            if !scanner.take(",") { try rejectStageWithoutBar() }
            try group()
        }
        if isEnclosed { try scanner.require(")") }
    }

    /// `by path limit 3` must not group by a field `limit`.
    private func rejectStageWithoutBar() throws(SyntaxError) {
        var ahead = scanner
        let keywords = [
            "head", "limit", "sort", "order", "filter", "where", "having", "compare",
        ]
        guard keywords.contains(where: { ahead.take($0) }), !ahead.word.isEmpty else { return }
        throw scanner.expected(
            "a comma before another field, or `| filter`, `| compare`, `| sort` or `| head`")
    }

    private mutating func group() throws(SyntaxError) {
        let start = scanner
        let key = try scanner.name("a field, bucket(FIELD) or time()")
        let function = key.lowercased()
        guard ["time", "bin", "bucket"].contains(function) && scanner.take("(") else {
            let label = try field(key)
            let name = scanner.take("as") ? try scanner.name("the name of the column") : key
            typed.groups.append(scanner.text(since: start))
            return result.groups.append(StatsClause.GroupField(name: name, field: label))
        }
        let startsField = scanner.word.first?.isNumber == false
        guard function == "bucket" || function == "bin" && startsField else {
            try step()
            timeNames.append(scanner.text(since: start))
            if scanner.take("as") { timeNames.append(try scanner.name("a name for the time")) }
            typed.time = scanner.text(since: start)
            return
        }
        guard result.buckets == nil else { throw start.expected("buckets of only one field") }
        let buckets = try buckets()
        result.buckets = buckets
        typed.groups.append(scanner.text(since: start))
        result.sortColumn = .group(result.groups.count)
        result.isDescending = false
        result.groups.append(
            StatsClause.GroupField(name: scanner.text(since: start), field: buckets.field))
    }

    private mutating func step() throws(SyntaxError) {
        result.isOverTime = true
        if scanner.take(")") { return }
        result.step = try scanner.duration("a step of whole milliseconds, as in time(5m)")
        try scanner.require(")")
    }

    private mutating func buckets() throws(SyntaxError) -> StatsClause.Buckets {
        let key = try scanner.name("a field, as in bucket(took)")
        var buckets = StatsClause.Buckets(field: try field(key))
        if scanner.take(",") {
            let invalid = scanner.expected(
                "a width of at least 0.000001, such as 100, 250ms or 1MB")
            guard let (width, unit) = scanner.quantity(), width >= Self.widthMin, unit != .ratio
            else { throw invalid }
            buckets.width = width
            buckets.unit = unit
            let named = ValueUnit(inName: buckets.field)
            if named != .bytes, let number = named.number(of: width, in: ValueUnit(unit)) {
                buckets.width = number
                buckets.unit = .number
            }
        }
        try scanner.require(")")
        return buckets
    }

    // MARK: Stages after the groups

    private mutating func laterStages() throws(SyntaxError) {
        let stages = "`| filter`, `| compare 1w` or `| sort COLUMN`, and then `| head 10`"
        var sorting: String?
        while scanner.take("|") {
            let isOpen = result.limit == nil
            if scanner.take("head") || scanner.take("limit") {
                try limit()
            } else if scanner.take("compare") {
                try compare()
            } else if isOpen && (scanner.take("filter") || scanner.take("where")) {
                result.filter = try filter()
            } else if isOpen && sorting == nil && scanner.take("sort") {
                sorting = scanner.text(upTo: "|")
            } else if !isOpen {
                throw scanner.expected(
                    "the end: `| head` is the last stage, and filters go before it")
            } else {
                throw scanner.expected("\(stages); other filters go before `| stats`")
            }
        }
        guard scanner.rest.isEmpty else { throw scanner.expected("the end, or \(stages)") }
        typed.sort = sorting ?? ""
        typed.limit = result.limit.map(String.init) ?? ""
        // It may name a column that a later `compare` has added.
        let ordersTime = try sorting.map { (text) throws(SyntaxError) in try sort(by: text) }
        let ranksSteps = result.limit != nil || ordersTime == false
        if result.isOverTime && result.groups.isEmpty && ranksSteps {
            warnings.append("all steps are shown in time order: `sort` and `limit` apply to groups")
        }
    }

    private mutating func compare() throws(SyntaxError) {
        let period = String(scanner.word)
        typed.compares.append(period)
        let offset = try offset()
        for (index, measure) in result.measures.enumerated() where measure.present == nil {
            let earlier = measure.expression.earlier(by: offset)
            result.measures.append(
                .init(name: "\(measure.name) \(period) ago", earlier, present: index))
        }
        try checkColumns()
    }

    /// - Returns: whether it names the time, in whose order steps always are.
    private mutating func sort(by text: String) throws(SyntaxError) -> Bool {
        scanner = StatsScanner(text[...])
        _ = scanner.take("by")
        var isDescending = scanner.take("-")
        var column = scanner.rest
        if let space = column.lastIndex(where: { $0.isWhitespace || $0 == ")" }) {
            let direction = column[space...].dropFirst().lowercased()
            if direction == "desc" || direction == "asc" {
                isDescending = direction == "desc"
                column = column[...space]
            }
        }
        while column.last?.isWhitespace == true { column.removeLast() }
        let name = String(column)
        if result.isOverTime && timeNames.contains(name) && !names.contains(name) { return true }
        result.isDescending = isDescending
        result.sortColumn = try self.column(column.filter { $0 != "`" }[...])
        return false
    }

    private mutating func column(_ text: Substring) throws(SyntaxError) -> StatsClause.Column {
        if let index = names.firstIndex(of: String(text)) {
            return index < result.groups.count
                ? .group(index) : .measure(index - result.groups.count)
        }
        scanner = StatsScanner(text)
        let unknown = scanner.expected("one of the columns " + names.joined(separator: ", "))
        guard let (wanted, _) = try? measure(), scanner.rest.isEmpty,
            let index = result.measures.firstIndex(where: { $0.expression == wanted.expression })
        else { throw unknown }
        return .measure(index)
    }

    private mutating func limit() throws(SyntaxError) {
        var limit = 10
        if !scanner.isAtStageEnd {
            guard let given = Int(scanner.word), given > 0 else {
                throw scanner.expected("a number of rows above 0")
            }
            scanner.skip(scanner.word)
            limit = given
        }
        result.limit = min(limit, result.limit ?? .max)
    }
}
