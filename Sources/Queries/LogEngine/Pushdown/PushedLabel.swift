import LogModel
import LogScan

/// A test of a label's value, wherever the label comes from. It says "fails" only where the pipeline would, whatever else the row holds.
protocol LabelValueTest: Sendable {
    /// The only values that may pass; empty: they are not known. None is empty or has U+FFFD.
    var candidates: [[UInt8]] { get }
    var candidatePrefixes: HexPrefixes? { get }
    /// What every value holds that does not fail.
    var factors: LineFactors { get }
    /// The verdict of every value that is not empty; nil: they differ.
    var verdictUnlessEmpty: ValueVerdict? { get }

    /// - Parameter value: nil: the row has no such label.
    func verdict(_ value: UnsafeRawBufferPointer?) -> ValueVerdict

    /// The same of a value that a parser has found in a well-formed line.
    func verdict(ofParsed value: UnsafeRawBufferPointer) -> ValueVerdict

    /// The same of numbers before a unit, without rendering them; nil: their text is needed.
    func numberTest(unit: [UInt8]) -> NumberTest?
}

extension LabelValueTest {
    var candidates: [[UInt8]] { [] }
    var candidatePrefixes: HexPrefixes? { nil }
    var factors: LineFactors { .some(candidates.map { .needle(LineNeedle($0)) }) }
    var verdictUnlessEmpty: ValueVerdict? { nil }

    func verdict(ofParsed value: UnsafeRawBufferPointer) -> ValueVerdict { verdict(value) }

    func numberTest(unit: [UInt8]) -> NumberTest? { nil }
}

/// Where a label comes from at some point of a pipeline.
struct LabelSource {
    let origin: LabelOrigin
    /// Nil unless the origin is traced.
    let field: ParsedField?

    /// Nil if a stage may have changed the label, or the pipeline gives that name.
    ///
    /// - Parameter tracesFields: whether to follow it through the parsers.
    init?(_ name: String, after steps: ArraySlice<PipelinePlan.Step>, tracesFields: Bool = true) {
        guard name.isStoredName, !steps.contains(where: { $0.effects.changes.contains(name) }) else { return nil }
        field = tracesFields ? ParsedField(name, after: steps) : nil
        if let field {
            origin = LabelOrigin(name, .traced(lineSources: field.lineSources))
        } else {
            origin = LabelOrigin(name, steps.contains { $0.effects.adds.contains(name) } ? .untraced : .never)
        }
    }
}

/// A test of values joined with the source of its label: what storage evaluates on metadata and on slots.
final class PushedLabel<Test: LabelValueTest>: LabelPredicate {
    let origin: LabelOrigin
    let values: [[UInt8]]
    let literals: [ValueLiteral]
    let cues: FieldCues?
    private let field: ParsedField?
    private let test: Test
    private let templateUses = TemplateMemo<TemplateText, TemplateUse?>()
    /// By the unit after the number.
    private let numberTests = TemplateMemo<[UInt8], NumberTest?>()

    init(_ test: Test, of source: LabelSource) {
        self.test = test
        origin = source.origin
        field = source.field
        values = test.candidates
        let spelled = values.compactMap { source.field?.literal($0) }
        literals = spelled.count == values.count ? spelled : []
        cues = source.field?.cues(ofValue: test.verdict(nil) == .fails ? test.factors : .anything)
    }

    var shapes: (any ShapeReader)? { field?.shapes }

    var hexPrefixes: HexPrefixes? { test.candidatePrefixes }

    func use(of template: TemplateText) -> TemplateUse? {
        templateUses.value(template) {
            guard let (use, isQuoted) = field?.read(template) else { return nil }
            // Only `search` reads arrays.
            if !use.elements.isEmpty && origin.place != .line { return use.with(numberTest: nil) }
            guard use.slot != nil && use.before.isEmpty else { return use }
            let numberTest = numberTests.value(use.behind) { test.numberTest(unit: use.behind) }
            // Without quotes, the value may be `null`.
            return use.with(numberTest: numberTest, ofPlainValues: isQuoted && use.behind.isEmpty ? test.verdictUnlessEmpty : nil)
        }
    }

    func uses(of paths: KeyPaths) -> [KeyUse] { field?.uses(of: paths) ?? Array(repeating: .unread, count: paths.count) }

    func verdict(ofField value: UnsafeRawBufferPointer) -> ValueVerdict {
        field?.isLabelValue(value) == true ? test.verdict(ofParsed: value) : .open
    }

    func verdict(ofLabel value: UnsafeRawBufferPointer?) -> ValueVerdict {
        guard let value, value.contains(where: { $0 >= 0x80 }) else { return test.verdict(value) }
        // Bytes that are not UTF-8 are U+FFFD in labels.
        return Array(String(decoding: value, as: UTF8.self).utf8).withUnsafeBytes { test.verdict($0) }
    }
}

extension ValueSet: LabelValueTest {
    /// With more values, looking each up in every segment costs more than reading the field's column.
    static let lookupsMax = 512

    var candidates: [[UInt8]] {
        if values.count > Self.lookupsMax || values.bytes.contains(where: { $0 >= 0x80 }) { return [] }
        return (0..<values.count).map { Array(values.bytes[values.range($0)]) }
    }

    var candidatePrefixes: HexPrefixes? { hexPrefixes }

    func verdict(_ value: UnsafeRawBufferPointer?) -> ValueVerdict { value.map(contains) == true ? .passes : .fails }
}
