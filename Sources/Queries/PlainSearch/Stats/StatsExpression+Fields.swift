import LogModel
import LogQL

extension StatsExpression {
    /// Converts each duration or size to the unit in the name of the field beside it:
    /// `p95(duration_ms) > 1s` becomes `p95(duration_ms) > 1000`.
    ///
    /// - Parameter units: those that the values of fields have, which take precedence.
    public func inNamedUnits(given units: [String: StatsUnit]) -> StatsExpression {
        guard case .binary(let operation, let left, let right) = self else { return self }
        func converted(_ part: StatsExpression, beside other: StatsExpression) -> StatsExpression {
            guard case .number(let amount, let unit) = part, other.unit(given: units) == .number,
                case let named = ValueUnit(of: other, alias: nil), named != .bytes,
                let number = named.number(of: amount, in: ValueUnit(unit))
            else { return part.inNamedUnits(given: units) }
            return .number(number, .number)
        }
        return .binary(operation, converted(left, beside: right), converted(right, beside: left))
    }

    fileprivate func readingElements(of arrays: [String]) -> StatsExpression {
        switch self {
        case .number: self
        case .aggregate(let aggregate): .aggregate(aggregate.readingElements(of: arrays))
        case .binary(let operation, let left, let right):
            .binary(operation, left.readingElements(of: arrays), right.readingElements(of: arrays))
        }
    }
}

extension StatsAggregate {
    func readingElements(of arrays: [String]) -> StatsAggregate {
        guard let field, arrays.contains(field) else { return self }
        var aggregate = self
        // It counts the lines that have the field, and not its values.
        if function == .count { aggregate.field = nil }
        aggregate.condition.append(function == .count ? .having(field) : .elements([field]))
        return aggregate
    }
}

extension StatsClause {
    /// Returns the clause that reads each element of these fields. Each measured array gets a scan
    /// of its own, so that it does not multiply the other measures.
    public func readingElements(of arrays: [String]) -> StatsClause {
        var clause = self
        for index in measures.indices {
            clause.measures[index].expression =
                measures[index].expression.readingElements(of: arrays)
        }
        clause.filter = filter?.readingElements(of: arrays)
        clause.arrayGroups = groups.map(\.field).filter(arrays.contains)
        return clause
    }

    /// The stage that puts a line into the group of each of its elements, if any.
    public var elementStages: [Stage] { arrayGroups.isEmpty ? [] : [.elements(arrayGroups)] }
}

extension Stage {
    /// A `search` for the lines with any value or element of this name.
    fileprivate static func having(_ name: String) -> Stage {
        .searching(name, anyOf: [.string(Matcher(name, .matches, ".+"))])
    }
}
