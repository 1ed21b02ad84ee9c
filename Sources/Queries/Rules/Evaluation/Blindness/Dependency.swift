import LogModel
import LogQL
import PlainSearch

/// A label or field that a query needs, as two log queries: the lines that should have it, and those that do.
struct Dependency {
    enum Use {
        case selector
        /// A filter or `unwrap` reads it.
        case value
        /// Its value is converted.
        case number
        case grouping
    }

    var name: String
    var use: Use
    var population: LogQuery
    var carriers: LogQuery
    /// The query also makes sense if no line ever had it: it is one of several alternatives, or is tested for being empty.
    var isOptional = false
    /// Whether a rule measures it, and so cannot fire without it. A field in a condition may appear only in an incident.
    var isMeasured = false

    /// The lines that have it, whether or not they pass the query's filters.
    var carriersInStreams: LogQuery {
        var query = carriers
        query.stages = population.stages.filter { !$0.isFilter } + carriers.stages.suffix(1)
        return query
    }

    static func all(of query: Query) -> [Dependency] {
        let found =
            switch query {
            case .log(let log): all(of: log)
            case .metric(let metric): all(of: metric, groupedBy: [])
            }
        return found.filter { !$0.name.hasPrefix("__") && !$0.isOfOutcome }
    }

    /// Sigyn derives these labels, and many healthy services log no name, no duration or no outcome at all.
    private var isOfOutcome: Bool { OutcomeLabel.all.contains(name) && population.stages.contains(.outcomes) }

    private static func all(of query: MetricQuery, groupedBy outer: [String]) -> [Dependency] {
        func names(_ grouping: Grouping?) -> [String] { grouping.flatMap { $0.without ? nil : $0.labels } ?? outer }
        switch query {
        case .literal, .constantVector: return []
        case .vector(let vector): return all(of: vector.inner, groupedBy: names(vector.grouping))
        case .binary(let binary): return all(of: binary.left, groupedBy: []) + all(of: binary.right, groupedBy: [])
        case .function(let call): return all(of: call.inner, groupedBy: outer)
        case .labelJoin(let join): return all(of: join.inner, groupedBy: outer.filter { $0 != join.destination })
        case .labelReplace(let replace):
            let sources = outer.map { $0 == replace.destination ? replace.source : $0 }
            return all(of: replace.inner, groupedBy: sources.filter { !$0.isEmpty })
        case .range(let range): return all(of: range, groupedBy: names(range.grouping))
        }
    }

    private static func all(of range: RangeAggregation, groupedBy names: [String]) -> [Dependency] {
        var found = all(of: range.log)
        let lines = population(range.log.matchers, range.log.stages)
        if let unwrap = range.unwrap {
            let conversion: LabelFilter? =
                switch unwrap.conversion {
                case .none: .number(name: unwrap.label, .less, 1)
                case .duration, .durationSeconds: .duration(name: unwrap.label, .less, 1)
                case .bytes: .bytes(name: unwrap.label, .less, 1)
                case .quantity, .quantityMilliseconds, .quantityMicroseconds, .quantityNanoseconds: nil
                }
            found += conversion.map { all(of: $0, in: lines) } ?? all(ofQuantity: unwrap.label, in: lines)
            found += unwrap.filters.flatMap { all(of: $0, in: lines) }
        }
        if let name = range.countedLabel { found.append(presence(of: name, .value, in: lines)) }
        let selected = Set(found.filter { $0.use == .selector }.map(\.name))
        return found + names.filter { !selected.contains($0) }.map { presence(of: $0, .grouping, in: lines) }
    }

    private static func all(ofQuantity name: String, in lines: LogQuery) -> [Dependency] {
        var present = presence(of: name, .value, in: lines)
        present.isMeasured = true
        let conversions = [LabelFilter.Comparison.less, .greaterOrEqual].flatMap { half -> [LabelFilter] in
            [.number(name: name, half, 1), .duration(name: name, half, 1), .bytes(name: name, half, 1)]
        }
        var numbers = present.carriers
        numbers.stages.append(.searching(name, anyOf: conversions))
        return [present, Dependency(name: name, use: .number, population: present.carriers, carriers: numbers)]
    }

    private static func all(of log: LogQuery) -> [Dependency] {
        let streams = LogQuery(matchers: log.matchers)
        var found = log.matchers.filter { !$0.acceptsAbsence }.map {
            Dependency(name: $0.name, use: .selector, population: streams, carriers: streams)
        }
        for (place, stage) in log.stages.enumerated() {
            let lines = population(log.matchers, log.stages[..<place])
            switch stage {
            case .labelFilter(let filter): found += all(of: filter, in: lines)
            case .distinct(let names): found += names.map { presence(of: $0, .value, in: lines) }
            case .subquery(let subquery): found += [presence(of: subquery.name, .value, in: lines)] + all(of: subquery.query)
            case .search(let search):
                for alternative in search.alternatives where !RequestTerm.wrote(alternative) {
                    guard case .field(_, let filter) = alternative.test else { continue }
                    found += all(of: filter, in: lines, search: search, isOptional: alternative.isNegative || search.alternatives.count > 1)
                }
            default: break
            }
        }
        return found
    }

    /// - Parameter search: the stage that has the filter, which also reads parsed fields that a stream label hides.
    private static func all(of filter: LabelFilter, in lines: LogQuery, search: TextSearch? = nil, isOptional: Bool = false) -> [Dependency]
    {
        let name: String
        // Together they accept every value that can be converted.
        let conversions: [LabelFilter]
        let halves: [LabelFilter.Comparison] = [.less, .greaterOrEqual]
        var isOptional = isOptional
        switch filter {
        case .and(let left, let right): return [left, right].flatMap { all(of: $0, in: lines, search: search, isOptional: isOptional) }
        case .or(let left, let right): return [left, right].flatMap { all(of: $0, in: lines, search: search, isOptional: true) }
        case .string(let matcher):
            (name, conversions) = (matcher.name, [])
            isOptional = isOptional || matcher.acceptsAbsence
        case .ip(let label, _, _): (name, conversions) = (label, [])
        case .number(let label, _, _): (name, conversions) = (label, halves.map { .number(name: label, $0, 1) })
        case .duration(let label, _, _): (name, conversions) = (label, halves.map { .duration(name: label, $0, .nanosecondsPerSecond) })
        case .bytes(let label, _, _): (name, conversions) = (label, halves.map { .bytes(name: label, $0, 1) })
        }
        var present = presence(of: name, .value, in: lines, search: search)
        present.isOptional = isOptional
        if conversions.isEmpty { return [present] }
        var numbers = present.carriers
        if search != nil {
            numbers.stages.append(.searching(name, anyOf: conversions))
        } else {
            numbers.stages += [.dropErrors, .labelFilter(.or(conversions[0], conversions[1]))]
            numbers.stages.append(.labelFilter(.string(Matcher("__error__", .equal, ""))))
        }
        return [present, Dependency(name: name, use: .number, population: present.carriers, carriers: numbers)]
    }

    private static func presence(of name: String, _ use: Use, in lines: LogQuery, search: TextSearch? = nil) -> Dependency {
        var carriers = lines
        let searched = search == nil ? nil : Stage.searching(name, anyOf: [.string(Matcher(name, .matches, ".+"))])
        carriers.stages.append(searched ?? .labelFilter(.string(Matcher(name, .notEqual, ""))))
        return Dependency(name: name, use: use, population: lines, carriers: carriers)
    }

    /// The lines that pass these stages, including those that a parser cannot read: their format may be what has changed.
    private static func population(_ matchers: [Matcher], _ stages: some Sequence<Stage>) -> LogQuery {
        let kept = stages.filter { stage in
            if case .labelFilter(.string(let matcher)) = stage { return matcher.name != "__error__" }
            return !stage.needsWholeRange
        }
        return LogQuery(matchers: matchers, stages: kept)
    }
}

extension Matcher {
    fileprivate var acceptsAbsence: Bool { (try? LabelMatching([self]))?.matches(Labels()) ?? true }
}
