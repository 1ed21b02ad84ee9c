import LogModel
import LogScan

/// `| json | request in (…)` for storage: the ID index rules out blocks, and the field's column rules out rows.
struct ValueSetFilter: ValueFilter {
    let literals: [ValueLiteral]
    let field: ParsedField
    private let set: ValueSet
    private let templateUses = TemplateMemo<TemplateText, TemplateUse?>()

    static func make(_ steps: [PipelinePlan.Step]) -> [ValueSetFilter] {
        steps.indices.compactMap { index in
            guard let stage = steps[index].stage as? ValueSetStage, let field = ParsedField(stage.label, after: steps[..<index]) else {
                return nil
            }
            let values = stage.set.indexedValues
            let literals = values.compactMap(field.literal)
            return ValueSetFilter(literals: literals.count == values.count ? literals : [], field: field, set: stage.set)
        }
    }

    var label: String { field.label }
    var hexPrefixes: HexPrefixes? { self.set.hexPrefixes }

    func use(of template: TemplateText) -> TemplateUse? { templateUses.value(template) { field.read(template.bytes)?.use } }

    func uses(of paths: KeyPaths) -> [KeyUse] { field.uses(of: paths) }

    func verdict(_ value: UnsafeRawBufferPointer) -> ValueVerdict {
        if set.contains(value) { return .open }
        return field.isLabelValue(value) ? .fails : .open
    }
}

extension ValueSet {
    /// With more values, looking each up in every segment costs more than reading the field's column.
    static let lookupsMax = 512

    /// The values to look up in indexes; none if they are too many.
    var indexedValues: [[UInt8]] { values.count > Self.lookupsMax ? [] : (0..<values.count).map { Array(values.bytes[values.range($0)]) } }
}
