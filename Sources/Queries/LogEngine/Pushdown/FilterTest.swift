import LineStages
import LogModel
import LogQL
import LogScan

/// A label filter that reads one label, as a test of its value.
struct FilterTest: LabelValueTest {
    private(set) var candidates: [[UInt8]]
    private(set) var candidatePrefixes: HexPrefixes?
    private let filter: LabelFilter
    private let test: LabelTest
    /// `=` and `!=` are compared directly, which saves the reference counting of `test` for each value.
    private var isEquality = false
    private var isNegative = false
    private var compared: [UInt8] = []

    init?(_ filter: LabelFilter, isSearch: Bool = false) {
        var names = RowNames()
        let compiled = isSearch ? try? LabelTest(searching: filter, names: &names) : try? LabelTest(filter, names: &names)
        guard let test = compiled else { return nil }
        self.filter = filter
        self.test = test
        candidates = filter.listedValues
        if !candidates.isEmpty {
            candidatePrefixes = candidates.reduce(into: HexPrefixes()) { prefixes, value in value.withUnsafeBytes { prefixes.insert($0) } }
        }
        guard case .string(let matcher) = filter, !matcher.operation.isRegex else { return }
        isEquality = true
        isNegative = matcher.operation == .notEqual
        compared = Array(matcher.value.utf8)
        if !isNegative && !compared.isEmpty && !matcher.value.unicodeScalars.contains("\u{FFFD}") { candidates = [compared] }
    }

    /// Whether a parsed value alone decides it.
    ///
    /// - Parameter steps: up to and including that of the filter.
    func isDecidedByField(in steps: ArraySlice<PipelinePlan.Step>) -> Bool {
        guard case .address = test else { return test.isDecidedByValue }
        // `ip()` passes every row with an error. A sole `json` or `logfmt` sets none in the lines whose slot it has found.
        let others = steps.filter { !$0.isLineFilter && ($0.conjuncts.isEmpty || $0.effects.changes != []) }
        return others.count == 1 && ["json", "logfmt", "autoparse"].contains(others[0].syntax.parserName)
    }

    var factors: LineFactors { filter.factors(mayHaveError: true) }

    var verdictUnlessEmpty: ValueVerdict? {
        guard case .string(_, let text) = test else { return nil }
        return text.holdsUnlessEmpty.map { $0 ? .passes : .fails }
    }

    func verdict(_ value: UnsafeRawBufferPointer?) -> ValueVerdict { test.verdict(value) }

    func verdict(ofParsed value: UnsafeRawBufferPointer) -> ValueVerdict {
        guard isEquality else {
            guard case .address(_, let negated, let pattern) = test else { return test.verdict(value) }
            return AddressScanner.contains(value, pattern) != negated ? .passes : .fails
        }
        let isEqual = value.count == compared.count && compared.withUnsafeBytes { ByteOrder.areEqual($0, value) }
        return isEqual != isNegative ? .passes : .fails
    }

    func numberTest(unit: [UInt8]) -> NumberTest? { test.numberTest(before: unit) }
}
