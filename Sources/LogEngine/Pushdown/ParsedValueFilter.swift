import LineStages
import LogModel
import LogQL
import LogScan

/// `| json | status >= 500` for storage, which asks it value by value. It only says "fails" where the pipeline would, whatever else the line
/// holds.
struct ParsedValueFilter: ValueFilter {
    /// The step that it is a conjunct of.
    let step: Int
    let syntax: LabelFilter
    private(set) var literals: [ValueLiteral] = []
    private(set) var hexPrefixes: HexPrefixes?
    private let field: ParsedField
    private let test: LabelTest
    private let templateUses = TemplateMemo<TemplateText, TemplateUse?>()
    /// `=` and `!=` are compared directly, which saves the reference counting of `test` for each value.
    private var isEquality = false
    private var isNegative = false
    private var compared: [UInt8] = []

    private init(_ field: ParsedField, step: Int, syntax: LabelFilter, test: LabelTest) {
        (self.field, self.step, self.syntax, self.test) = (field, step, syntax, test)
        let listed = syntax.listedValues
        literals = listed.compactMap(field.literal)
        if literals.count < listed.count { literals = [] }
        if !listed.isEmpty {
            hexPrefixes = listed.reduce(into: HexPrefixes()) { prefixes, value in value.withUnsafeBytes { prefixes.insert($0) } }
        }
        guard case .string(let matcher) = syntax, !matcher.operation.isRegex else { return }
        (isEquality, isNegative, compared) = (true, matcher.operation == .notEqual, Array(matcher.value.utf8))
    }

    /// The filters on one label that come after parsers, where no other stage has changed that label.
    static func make(_ steps: [PipelinePlan.Step]) -> [ParsedValueFilter] {
        var filters: [ParsedValueFilter] = []
        for (index, step) in steps.enumerated() {
            for filter in step.conjuncts {
                var names = RowNames()
                guard let label = filter.storedName, let field = ParsedField(label, after: steps[..<index]),
                    let test = try? LabelTest(filter, names: &names), test.isDecidedByValue || isDecidedAddress(test, in: steps[...index])
                else { continue }
                filters.append(ParsedValueFilter(field, step: index, syntax: filter, test: test))
            }
        }
        return filters
    }

    /// `ip()` passes every row with an error. A sole `json` or `logfmt` sets none in the lines whose slot it has found.
    private static func isDecidedAddress(_ test: LabelTest, in steps: ArraySlice<PipelinePlan.Step>) -> Bool {
        let others = steps.filter { !$0.isLineFilter && ($0.conjuncts.isEmpty || $0.effects.changes != []) }
        guard case .address = test, others.count == 1 else { return false }
        return ["json", "logfmt"].contains(others[0].syntax.parserName)
    }

    var label: String { field.label }
    var lineSource: String? { field.lineSource }

    func use(of template: TemplateText) -> TemplateUse? { templateUses.value(template) { readUse(of: template.bytes) } }

    func uses(of paths: KeyPaths) -> [KeyUse] { field.uses(of: paths) }

    private func readUse(of template: [UInt8]) -> TemplateUse? {
        guard let reading = field.read(template) else { return nil }
        let use = reading.use
        if use.slot == nil { return test.verdict(nil) == .fails ? use : nil }
        guard use.before.isEmpty else { return use }
        var ofPlainValues: ValueVerdict?
        // Without quotes, the value may be `null`.
        if reading.isQuoted, use.behind.isEmpty, case .string(_, let text) = test {
            ofPlainValues = text.holdsUnlessEmpty.map { $0 ? .passes : .fails }
        }
        return use.with(numberTest: test.numberTest(before: use.behind), ofPlainValues: ofPlainValues)
    }

    func verdict(_ value: UnsafeRawBufferPointer) -> ValueVerdict {
        guard field.isLabelValue(value) else { return .open }
        guard isEquality else {
            guard case .address(_, let negated, let pattern) = test else { return test.verdict(value) }
            return AddressScanner.contains(value, pattern) != negated ? .passes : .fails
        }
        let isEqual = value.count == compared.count && compared.withUnsafeBytes { ByteOrder.areEqual($0, value) }
        return isEqual != isNegative ? .passes : .fails
    }
}
