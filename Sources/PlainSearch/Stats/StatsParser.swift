import LogModel
import LogQL

/// Reads what follows `| stats`: `count(), p95(took) as slow by service, time(5m) | sort slow desc | head 10`.
struct StatsParser {
    private static let columnsMax = 16
    private static let tooManyColumns = SyntaxError(.query, "`stats` exceeds the maximum of \(columnsMax) columns: remove some")
    private static let signs: Set<Character> = ["(", ")", ",", "|"]
    private static let measureNames = "count(), or sum, avg, min, max, median, p95 or count_distinct of a field"
    private static let functions: [String: StatsClause.Function] = [
        "count": .count, "sum": .sum, "avg": .mean, "mean": .mean, "min": .minimum, "max": .maximum, "median": .quantile(0.5),
        "count_distinct": .distinctCount, "count_uniq": .distinctCount, "dc": .distinctCount,
    ]

    private let aliases: [String: String]
    private var tokens: ArraySlice<String>
    private var result = StatsClause()

    /// - Parameter aliases: the fields that some names stand for, unless they start with `@`.
    init(_ text: Substring, aliases: [String: String]) {
        self.aliases = aliases
        let spaced = text.map { Self.signs.contains($0) ? " \($0) " : String($0) }.joined()
        tokens = spaced.split(whereSeparator: \.isWhitespace).map { String($0) }[...]
    }

    mutating func clause() throws(SyntaxError) -> StatsClause {
        guard tokens.count <= 16 * Self.columnsMax else { throw Self.tooManyColumns }
        while !isAtStageEnd && tokens.first?.lowercased() != "by" {
            result.measures.append(try measure())
            _ = take(",")
        }
        if result.measures.isEmpty { result.measures = [StatsClause.Measure(name: "count()", function: .count, field: nil)] }
        if take("by") { try groups() }
        try checkColumns()
        var isSorted = false
        while take("|") {
            if take("head") || take("limit") {
                try limit()
            } else if !isSorted && result.limit == nil && take("sort") {
                try sort()
                isSorted = true
            } else {
                throw expected("`| sort COLUMN` and then `| head 10`; filters go before `| stats`")
            }
        }
        guard tokens.isEmpty else { throw expected("`| sort COLUMN`, `| head 10` or the end") }
        return result
    }

    private var isAtStageEnd: Bool { tokens.isEmpty || tokens.first == "|" }

    private mutating func take(_ word: String) -> Bool {
        guard tokens.first?.lowercased() == word else { return false }
        tokens.removeFirst()
        return true
    }

    private mutating func require(_ sign: String) throws(SyntaxError) {
        guard take(sign) else { throw expected("`\(sign)`") }
    }

    private func expected(_ what: String) -> SyntaxError {
        let place = tokens.first.map { GoQuote.quoted(String($0.prefix(40))) } ?? "its end"
        return SyntaxError(.query, "invalid `stats` at \(place): expected \(what)")
    }

    private mutating func name(_ what: String) throws(SyntaxError) -> String {
        guard let name = tokens.first, name.wholeMatch(of: /@?\w[\w.@-]*+/) != nil else { throw expected(what) }
        tokens.removeFirst()
        return name
    }

    private func field(_ name: String) -> String { aliases[name] ?? PlainSearch.fieldName(String(name.trimmingPrefix("@"))) }

    private static func function(named name: String) -> StatsClause.Function? {
        guard let digits = name.wholeMatch(of: /p(100|[0-9]{1,2}(?:\.[0-9]{1,6})?)/)?.1 else { return functions[name] }
        return Double("\(digits)e-2").map { .quantile($0) }
    }

    private mutating func call() throws(SyntaxError) -> StatsClause.Measure {
        guard let word = tokens.first?.lowercased(), let function = Self.function(named: word) else { throw expected(Self.measureNames) }
        tokens.removeFirst()
        var key: String?
        if function != .count {
            try require("(")
            key = try name("a field, as in \(word)(took)")
            try require(")")
        } else if take("(") {
            if !take("*") && tokens.first != ")" { key = try name("a field or `)`") }
            try require(")")
        }
        return StatsClause.Measure(name: "\(word)(\(key ?? ""))", function: function, field: key.map(field))
    }

    private mutating func measure() throws(SyntaxError) -> StatsClause.Measure {
        var measure = try call()
        if take("as") { measure.name = try name("the name of the column") }
        return measure
    }

    private mutating func groups() throws(SyntaxError) {
        let isEnclosed = take("(")
        repeat {
            let key = try name("a field, or time()")
            if ["time", "bin"].contains(key.lowercased()) && take("(") {
                try step()
            } else {
                result.groups.append(StatsClause.GroupField(name: key, field: field(key)))
            }
        } while take(",") || !isAtStageEnd && tokens.first != ")"
        if isEnclosed { try require(")") }
    }

    private mutating func step() throws(SyntaxError) {
        result.isOverTime = true
        if take(")") { return }
        guard let step = tokens.first.flatMap(DurationText.parse), step >= 1_000_000, step % 1_000_000 == 0 else {
            throw expected("a step of whole milliseconds, as in time(5m)")
        }
        tokens.removeFirst()
        result.step = step
        try require(")")
    }

    private func checkColumns() throws(SyntaxError) {
        let names = (result.isOverTime ? ["time"] : []) + result.groups.map(\.name) + result.measures.map(\.name)
        guard names.count <= Self.columnsMax else { throw Self.tooManyColumns }
        if let repeated = names.first(where: { name in names.count { $0 == name } > 1 }) {
            throw SyntaxError(.query, "invalid `stats`: expected the column \(GoQuote.quoted(repeated)) only once")
        }
    }

    private mutating func sort() throws(SyntaxError) {
        _ = take("by")
        var isDescending = take("-")
        if let first = tokens.first, first.hasPrefix("-") {
            tokens[tokens.startIndex] = String(first.dropFirst())
            isDescending = true
        }
        result.sortColumn = try column()
        if take("desc") { isDescending = true } else if take("asc") { isDescending = false }
        result.isDescending = isDescending
    }

    private mutating func column() throws(SyntaxError) -> StatsClause.Column {
        let unknown = expected("one of the columns " + (result.groups.map(\.name) + result.measures.map(\.name)).joined(separator: ", "))
        if tokens.dropFirst().first != "(" {
            let names = result.groups.map(\.name) + result.measures.map(\.name)
            if let index = tokens.first.flatMap(names.firstIndex(of:)) {
                tokens.removeFirst()
                return index < result.groups.count ? .group(index) : .measure(index - result.groups.count)
            }
            guard tokens.first?.lowercased() == "count" else { throw unknown }
        }
        let wanted = try call()
        guard let index = result.measures.firstIndex(where: { $0.function == wanted.function && $0.field == wanted.field }) else {
            throw unknown
        }
        return .measure(index)
    }

    private mutating func limit() throws(SyntaxError) {
        var limit = 10
        if !isAtStageEnd {
            guard let given = tokens.first.flatMap({ Int($0) }), given > 0 else { throw expected("a number of rows above 0") }
            tokens.removeFirst()
            limit = given
        }
        result.limit = min(limit, result.limit ?? .max)
    }
}
