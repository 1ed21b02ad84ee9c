import LogModel
import LogQL
import PlainSearch

extension RuleMeaning {
    /// A value with its unit: `31 %`, `1.5 s`.
    public func text(of value: Double) -> String { unit.text(value) }

    /// `limit 2 %`, `minimum 10`
    public var limit: String? {
        threshold.map { ($0.isAbove ? "limit " : "minimum ") + text(of: $0.value) }
    }

    /// `31 % of requests fail`, `412 errors in 5m`, `p95(took) is 2.3 s`; nil if the expression is
    /// not understood.
    public func statement(of value: Double) -> String? {
        if isShareOfFailedRequests { return "\(text(of: value)) of requests fail" }
        if let noun = countedNoun, let window {
            let things = value == 1 ? noun : noun + "s"
            return "\(text(of: value)) \(things) in \(DurationText.prometheus(window))"
        }
        return subject.map { "\($0) is \(text(of: value))" }
    }

    /// ``The error rate of `app=shop` is above 2 % within 5m, for each service``
    public var sentence: String? {
        guard let threshold, let window, let subject else { return nil }
        var sentence = "The " + subject
        if measure != nil, let search = condition?.search, !search.isEmpty {
            sentence += " of `\(search)`"
        }
        sentence += " is \(threshold.isAbove ? "above" : "below") \(text(of: threshold.value))"
        sentence += " within \(DurationText.prometheus(window))"
        guard let condition else { return sentence }
        if !condition.by.isEmpty {
            sentence += ", for each " + condition.by.joined(separator: " and ")
        }
        if condition.minimumCount > 0 {
            sentence += ", with at least \(condition.minimumCount) lines"
        }
        if !condition.filter.isEmpty { sentence += ", while `\(condition.filter)`" }
        if condition.isUnusual { sentence += ", if that is unusual" }
        return sentence
    }

    private var subject: String? {
        if isShareOfFailedRequests { return "share of failed requests" }
        if let noun = countedNoun { return "number of \(noun)s" }
        if let measure { return measure.alias?.replacing("_", with: " ") ?? measure.name }
        guard let range = value?.measuredRange, let field = range.unwrap?.label else { return nil }
        return switch StatsAggregate.Function(range.operation, rank: range.parameter) {
        case .sum?: "sum(\(field))"
        case .mean?: "avg(\(field))"
        case .minimum?: "min(\(field))"
        case .maximum?: "max(\(field))"
        case .quantile(let rank)?: "p\(ValueUnit.ratio.literal(rank).dropLast())(\(field))"
        default: nil
        }
    }

    /// Nil unless the value is a number of lines without a name of its own.
    private var countedNoun: String? {
        guard let range = value?.measuredRange, range.operation == .countOverTime,
            measure?.alias == nil
        else { return nil }
        let stages = range.log.stages
        if stages.contains(where: \.selectsServerErrors) { return "failed request" }
        if stages.contains(.errors) { return "error" }
        return stages.contains(where: \.isFilter) ? "matching line" : "line"
    }

    var isShareOfFailedRequests: Bool {
        guard unit == .ratio, let share = value?.share,
            let part = share.part.measuredRange, let whole = share.whole.measuredRange,
            part.unwrap == nil, part.countedLabel == nil, part.offset == whole.offset
        else { return false }
        let own = part.log.stages.filter { $0.isFilter && !whole.log.stages.contains($0) }
        return own.count == 1 && own[0].selectsServerErrors
    }
}

extension Stage {
    fileprivate var selectsServerErrors: Bool {
        if case .labelFilter(let filter) = self { return filter.selectsServerErrors }
        guard case .search(let search) = self else { return false }
        return search.alternatives.allSatisfy { alternative in
            guard case .field(_, let filter) = alternative.test else { return false }
            return !alternative.isNegative && filter.selectsServerErrors
        }
    }
}

extension LabelFilter {
    fileprivate var selectsServerErrors: Bool {
        switch self {
        case .number(let name, .greaterOrEqual, 500), .number(let name, .greater, 499):
            RequestTerm.statusFields.contains(name)
        case .string(let matcher):
            RequestTerm.statusFields.contains(matcher.name) && matcher.operation == .matches
                && matcher.value.hasPrefix("5") && !matcher.value.contains("|")
        default: false
        }
    }
}
