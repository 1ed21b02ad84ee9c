import LineStages
import LogModel
import LogQL
import LogScan

/// A compiled label filter. A value that cannot be converted keeps the line and marks it with an error.
indirect enum LabelTest: Sendable {
    case string(name: Int32, StringTest)
    /// On `__error__`, which is no label. The details are nothing that a filter sees.
    case error(StringTest)
    case number(name: Int32, LabelFilter.Comparison, Double)
    case duration(name: Int32, LabelFilter.Comparison, Int64)
    case bytes(name: Int32, LabelFilter.Comparison, UInt64)
    /// A comparison in a `search` stage.
    case quantity(name: Int32, QuantityTest)
    case address(name: Int32, negated: Bool, IPPattern)
    /// `a="1" or a="2" or …`
    case oneOf(name: Int32, ValueSet)
    case and(LabelTest, LabelTest)
    case or(LabelTest, LabelTest)

    private static var nothing: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: nil, count: 0) }

    /// Fewer values are compared faster than one is hashed.
    private static let setCountMin = 3

    /// Number of no label.
    private static let noName: Int32 = -1

    /// Value of `__error__` where a value could not be converted.
    static let errorName = "LabelFilterErr"

    /// Labels that are no labels: what is known of the row's error.
    enum SpecialLabel: Sendable {
        case error, details

        init?(_ name: String) {
            switch name {
            case RowNames.error: self = .error
            case RowNames.errorDetails: self = .details
            default: return nil
            }
        }
    }

    init(_ filter: LabelFilter, names: inout RowNames) throws(QueryError) {
        switch filter {
        case .string(let matcher) where matcher.name == RowNames.error: self = .error(try StringTest(matcher))
        case .string(let matcher) where matcher.name == RowNames.errorDetails: self = .string(name: Self.noName, try StringTest(matcher))
        case .string(let matcher): self = .string(name: names.number(matcher.name), try StringTest(matcher))
        case .number(let name, let comparison, let value): self = .number(name: names.number(name), comparison, value)
        case .duration(let name, let comparison, let value): self = .duration(name: names.number(name), comparison, value)
        case .bytes(let name, let comparison, let value): self = .bytes(name: names.number(name), comparison, value)
        case .ip(let name, let negated, let text):
            guard let pattern = IPPattern(parsing: text) else {
                throw QueryError(.badRequest, "parse error : ip: invalid pattern: \(GoQuote.quoted(text))")
            }
            self = .address(name: names.number(name), negated: negated, pattern)
        case .and(let left, let right): self = .and(try LabelTest(left, names: &names), try LabelTest(right, names: &names))
        case .or:
            var rest = filter.alternatives[...]
            self = try Self.popAlternative(&rest, &names)
            while !rest.isEmpty { self = .or(self, try Self.popAlternative(&rest, &names)) }
        }
    }

    /// Compiles a test of a `search` stage, whose comparisons read a ``MeasuredValue``.
    init(searching filter: LabelFilter, names: inout RowNames) throws(QueryError) {
        if case .and(let lower, let upper) = filter {
            self = .and(try LabelTest(searching: lower, names: &names), try LabelTest(searching: upper, names: &names))
        } else if let test = QuantityTest(filter) {
            self = .quantity(name: names.number(filter.names[0]), test)
        } else {
            self = try LabelTest(filter, names: &names)
        }
    }

    /// Compiles the first alternative, or a run of equalities on one label as a set.
    private static func popAlternative(_ rest: inout ArraySlice<LabelFilter>, _ names: inout RowNames) throws(QueryError) -> LabelTest {
        let name = rest.first?.storedName
        var values = ByteTexts()
        for filter in rest {
            guard case .string(let matcher) = filter, matcher.operation == .equal else { break }
            guard matcher.name == name, !matcher.value.isEmpty else { break }
            Array(matcher.value.utf8).withUnsafeBytes { values.append($0) }
        }
        guard let name, values.count >= setCountMin else { return try LabelTest(rest.removeFirst(), names: &names) }
        rest.removeFirst(values.count)
        return .oneOf(name: names.number(name), ValueSet(values))
    }

    /// Whether ``verdict(_:)`` can say more than "open".
    var isDecidedByValue: Bool {
        switch self {
        case .string, .oneOf, .number, .duration, .bytes, .quantity: true
        case .and(let left, let right), .or(let left, let right): left.isDecidedByValue && right.isDecidedByValue
        case .error, .address: false
        }
    }

    var alwaysPasses: Bool {
        switch self {
        case .string(_, let test), .error(let test): test.alwaysHolds
        case .and(let left, let right): left.alwaysPasses && right.alwaysPasses
        case .or(let left, _): left.alwaysPasses
        case .oneOf, .number, .duration, .bytes, .quantity, .address: false
        }
    }

    /// Of a row with this value, or nil: no such label, and no error. For filters on one label.
    func verdict(_ value: UnsafeRawBufferPointer?) -> ValueVerdict {
        func compare<T: Comparable>(
            _ comparison: LabelFilter.Comparison, _ literal: T, _ convert: (UnsafeRawBufferPointer) -> Result<T, ValueFault>
        ) -> ValueVerdict {
            guard let value else { return .fails }
            return comparison.verdict(try? convert(value).get(), literal)
        }
        switch self {
        case .string(_, let test): return test.holds(value ?? Self.nothing) ? .passes : .fails
        case .oneOf(_, let set): return set.verdict(value)
        case .quantity(_, let test): return test.holds(value ?? Self.nothing) ? .passes : .fails
        case .number(_, let comparison, let literal): return compare(comparison, literal) { bytes in ValueText.number(bytes) }
        case .duration(_, let comparison, let literal): return compare(comparison, literal) { bytes in ValueText.duration(bytes) }
        case .bytes(_, let comparison, let literal): return compare(comparison, literal) { bytes in ValueText.byteSize(bytes) }
        case .and(let left, let right):
            let (left, right) = (left.verdict(value), right.verdict(value))
            // Both sides are evaluated, so one may set an error that an enclosing `or` keeps although the other fails.
            if left == .open || right == .open { return .open }
            return left == .fails ? left : right
        case .or(let left, let right):
            let first = left.verdict(value)
            return first == .fails ? right.verdict(value) : first
        case .error, .address: return .open
        }
    }

    /// The same of `digits / 10^scale` before a text, without writing it; nil: the text has to be looked at.
    func numberTest(before text: [UInt8]) -> NumberTest? {
        switch self {
        case .number(_, let comparison, let literal) where text.isEmpty:
            return NumberTest(limit: literal, margin: 0, most: .infinity, below: comparison.verdict(0, 1), above: comparison.verdict(1, 0))
            { digits, scale in
                comparison.verdict(ValueText.number(digits, scale), literal)
            }
        case .duration(_, let comparison, let literal):
            guard let unit = text.withUnsafeBytes({ ValueText.unit($0) }) else { return nil }
            // Durations are cut to whole nanoseconds, and end behind 10^18 of them.
            return NumberTest(
                limit: Double(literal) / Double(unit), margin: 2 / Double(unit), most: 1e18 / Double(unit), below: comparison.verdict(0, 1),
                above: comparison.verdict(1, 0)
            ) { digits, scale in
                comparison.verdict(ValueText.duration(digits, scale, unit: unit), literal)
            }
        case .quantity(_, let test): return test.numberTest(before: text)
        case .string(_, let test):
            guard let verdict = test.holdsUnlessEmpty.map({ $0 ? ValueVerdict.passes : .fails }) else { return nil }
            return NumberTest(limit: -1, margin: 0, most: .infinity, below: verdict, above: verdict) { _, _ in verdict }
        default: return nil
        }
    }

    /// Whether the value passes in a `search` stage.
    func finds(_ value: UnsafeRawBufferPointer) -> Bool { verdict(value) == .passes }

    func passes(_ labels: inout RowLabels) -> Bool {
        switch self {
        case .string(let name, let test): return labels.withValue(name) { test.holds($0) } ?? test.holds(Self.nothing)
        case .oneOf(let name, let set): return labels.withValue(name, set.contains) ?? false
        case .quantity(let name, let test): return labels.withValue(name) { test.holds($0) } ?? false
        case .error(let test): return labels.error.map { Array($0.utf8).withUnsafeBytes { test.holds($0) } } ?? test.holds(Self.nothing)
        case .number(let name, let comparison, let value):
            return compare(name, &labels, comparison, value) { bytes in ValueText.number(bytes) }
        case .duration(let name, let comparison, let value):
            return compare(name, &labels, comparison, value) { bytes in ValueText.duration(bytes) }
        case .bytes(let name, let comparison, let value):
            return compare(name, &labels, comparison, value) { bytes in ValueText.byteSize(bytes) }
        case .address(let name, let negated, let pattern):
            // Unlike comparisons this leaves a line that failed before to `| __error__=""`.
            if labels.error != nil { return true }
            // As in lines: labels hold addresses with ports, or in brackets.
            return labels.withValue(name) { AddressScanner.contains($0, pattern) != negated } ?? false
        case .and(let left, let right):
            let first = left.passes(&labels)
            return right.passes(&labels) && first
        case .or(let left, let right):
            return left.passes(&labels) || right.passes(&labels)
        }
    }

    private func compare<T: Comparable>(
        _ name: Int32, _ labels: inout RowLabels, _ comparison: LabelFilter.Comparison, _ literal: T,
        _ convert: (UnsafeRawBufferPointer) -> Result<T, ValueFault>
    ) -> Bool {
        switch labels.withValue(name, convert) {
        case nil: return false
        case .success(let value): return comparison.holds(value, literal)
        case .failure(let fault):
            // The first error of a line stays.
            if labels.error == nil { labels.fail(Self.errorName, Array(fault.details.utf8)) }
            return true
        }
    }
}

extension LabelFilter.Comparison {
    func holds<T: Comparable>(_ a: T, _ b: T) -> Bool {
        switch self {
        case .equal: a == b
        case .notEqual: a != b
        case .greater: a > b
        case .greaterOrEqual: a >= b
        case .less: a < b
        case .lessOrEqual: a <= b
        }
    }

    /// - Parameter value: nil: it is not known.
    fileprivate func verdict<T: Comparable>(_ value: T?, _ literal: T) -> ValueVerdict {
        value.map { holds($0, literal) ? .passes : .fails } ?? .open
    }
}

/// A test of a label's text.
struct StringTest: Sendable {
    private let test: ValueTest

    init(_ matcher: Matcher, as use: ValueTest.Use = .labelFilter) throws(QueryError) {
        do throws(RegexError) { test = try ValueTest(matcher, as: use) } catch { throw QueryError(.badRequest, "parse error : \(error)") }
    }

    var alwaysHolds: Bool { test.alwaysHolds }
    var holdsUnlessEmpty: Bool? { test.holdsUnlessEmpty }

    func holds(_ value: UnsafeRawBufferPointer) -> Bool { test.holds(value) }
}
