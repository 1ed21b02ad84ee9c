import LogModel
import LogQL
import LokiAPI

/// One selector that a rule reads, and the labels that tie its lines to a result.
struct RuleInput: Sendable {
    let log: LogQuery
    /// Nanoseconds.
    let range: Int64
    let offset: Int64
    /// The age of the oldest line that can affect the result.
    let age: Int64
    /// The names in which a result agrees with every line of this input that affects it.
    private(set) var shared: LabelNames
    /// The labels that all its streams have. A parser does not replace those.
    private(set) var required: Set<String>
    /// Whether it reads recorded series or alert history, which have sources of their own.
    let readsResults: Bool

    /// Returns the inputs of a query, including those of its subqueries.
    ///
    /// - Parameter isOutermost: no aggregation or other vector is applied to its result.
    static func all(of query: MetricQuery, isOutermost: Bool = true) -> [RuleInput] {
        switch query {
        case .range(let range):
            let subqueries = range.log.withSubqueries.dropFirst()
            return [RuleInput(range.log, of: range, shared: range.keptNames)]
                + subqueries.map { RuleInput($0, of: range, shared: .empty) }
        case .vector(let vector):
            // A rank decides whether a series is returned, and changes neither labels nor value.
            let isRanking = [.topk, .bottomk, .approxTopk].contains(vector.operation)
            if [.sort, .sortDesc].contains(vector.operation) || isRanking && isOutermost {
                return all(of: vector.inner, isOutermost: isOutermost)
            }
            return operands(of: vector.inner, sharing: LabelNames(keptBy: vector.grouping))
        case .binary(let binary):
            return all(of: binary, isOutermost: isOutermost)
        case .labelReplace(let replace):
            return all(of: replace.inner, isOutermost: isOutermost).map {
                $0.sharing(.allBut([replace.destination]))
            }
        case .labelJoin(let join):
            return all(of: join.inner, isOutermost: isOutermost).map {
                $0.sharing(.allBut([join.destination]))
            }
        case .function(let call): return all(of: call.inner, isOutermost: isOutermost)
        case .literal, .constantVector: return []
        }
    }

    private static func all(of binary: BinaryOperation, isOutermost: Bool) -> [RuleInput] {
        if case .literal = binary.left { return all(of: binary.right, isOutermost: isOutermost) }
        if case .literal = binary.right { return all(of: binary.left, isOutermost: isOutermost) }
        let matched = LabelNames(matchedBy: binary.matching)
        var left = matched
        var right = matched
        switch (binary.op, binary.matching?.group) {
        case (.and, _), (.unless, _): left = .all
        case (.or, _): right = .all
        case (_, .left(let included)?):
            left = .allBut(Set(included))
        case (_, .right(let included)?):
            right = .allBut(Set(included))
        default: break
        }
        return operands(of: binary.left, sharing: left) + operands(of: binary.right, sharing: right)
    }

    private static func operands(of query: MetricQuery, sharing names: LabelNames) -> [RuleInput] {
        all(of: query, isOutermost: false).map { $0.sharing(names) }
    }

    private init(_ log: LogQuery, of aggregation: RangeAggregation, shared: LabelNames) {
        self.log = log
        range = aggregation.range
        offset = aggregation.offset
        age = aggregation.operation == .newErrors ? .max : range.saturatingAdd(offset)
        // The server sets these labels on results.
        self.shared = shared.subtracting(InternalStream.allCases.map(\.label) + ["__name__"])
        required = log.matchers.requiredNames
        // Errors are grouped by the stream label.
        if aggregation.operation == .newErrors { required.insert(ErrorLabel.service) }
        readsResults = !InternalStream.selected(by: log.matchers).isEmpty
    }

    func sharing(_ names: LabelNames) -> RuleInput {
        var input = self
        input.shared = shared.intersection(names)
        return input
    }

    /// Returns the streams that can affect the result with these labels, as far as the text of the
    /// rule shows that.
    func part(for series: Labels) -> ResultSource.Part {
        // A parser writes a field under this suffix, even over a stream label of that name.
        let extracted = series.pairs.map(\.name).filter { $0.hasSuffix("_extracted") }
        let shared = shared.subtracting(extracted)
        let values = shared.filter(series)
        let names = Set(values.pairs.map(\.name))
        return ResultSource.Part(
            matchers: readsResults ? log.matchers.ofRequiredLabels : log.matchers,
            shared: readsResults ? .only(names) : shared, values: values,
            unconfirmed: names.subtracting(required))
    }
}

extension RangeAggregation {
    /// The names whose values in a result are those of its lines' streams, if these have them.
    fileprivate var keptNames: LabelNames {
        var names = log.stages.reduce(LabelNames.all) { $0.intersection($1.keptNames) }
        names = names.subtracting([unwrap?.label, countedLabel].compactMap(\.self))
        if operation == .absentOverTime { return .empty }
        if operation == .newErrors { return names.intersection(.only([ErrorLabel.service])) }
        return grouping == nil ? names : names.intersection(LabelNames(keptBy: grouping))
    }
}

extension Stage {
    /// The stream labels that a line still has after this stage. Parsers replace none.
    var keptLabels: LabelNames {
        switch self {
        case .labelFormat(let formats):
            var changed = Set(formats.map(\.name))
            for case .label(let renamed) in formats.map(\.source) { changed.insert(renamed) }
            return .allBut(changed)
        case .drop(let dropped): return .allBut(Set(dropped.map(\.name)))
        case .keep(let kept): return .only(Set(kept.filter { $0.matcher == nil }.map(\.name)))
        case .elements(let names): return .allBut(Set(names))
        case .fingerprint, .fingerprintVariant: return .allBut(Set(errorLabels))
        case .outcomes: return .allBut(Set(OutcomeLabel.all))
        case .lineFilter, .json, .logfmt, .regexp, .pattern, .unpack, .autoparse, .decolorize,
            .labelFilter, .lineFormat, .search, .headline, .sort, .distinct, .subquery:
            return .all
        }
    }

    /// The line that `distinct` passes depends on the lines of all other streams.
    fileprivate var keptNames: LabelNames {
        if case .distinct = self { .empty } else { keptLabels }
    }
}
