import GoTemplate
import LogModel
import LogQL
import LogScan

/// The unwrapped value as a function of the parsed labels from which a `label_format` makes it. Arithmetic runs on their columns. Any
/// other template of one label runs once for each of its distinct values.
///
///     | json | label_format speed="{{ divf .bytes .ms }}" | unwrap speed
struct FormattedMeasure: RowMeasure {
    /// The `label_format`.
    let step: Int
    let sources: [String]
    let isTemplate = true
    private var arithmetic: TemplateArithmetic?
    private let stage: any PipelineStage
    private let unwrap: Unwrap
    private let names: RowNames
    private let known = TemplateMemo<[UInt8], Double>()

    /// Nil unless one stage makes the label of others, and only `unwrap` reads it.
    ///
    /// - Parameter demanded: the labels that are read of a row besides its value.
    init?(_ steps: [PipelinePlan.Step], _ unwrap: Unwrap, demanded: NameSet, names: RowNames) {
        guard let step = steps.lastIndex(where: { $0.effects.changes.contains(unwrap.label) }),
            case .labelFormat(let formats) = steps[step].syntax, formats.count == 1, formats[0].name == unwrap.label,
            !steps[step].effects.readsLine, let reads = steps[step].effects.reads.members
        else { return nil }
        let later = steps[(step + 1)...]
        guard reads.allSatisfy({ name in name.isStoredName && !steps[..<step].contains { $0.effects.changes.contains(name) } }),
            !later.reduce(demanded, { $0.union($1.effects.reads) }).withSources.contains(unwrap.label),
            !later.contains(where: \.effects.readsLine)
        else { return nil }
        if unwrap.conversion == .none, case .template(let text) = formats[0].source {
            arithmetic = (try? Template(parsing: text, name: "label", dialect: .logQL))?.arithmetic
        }
        guard arithmetic != nil || reads.count == 1 else { return nil }
        sources = arithmetic?.fields ?? Array(reads)
        self.step = step
        self.names = names
        stage = steps[step].stage
        self.unwrap = Unwrap(label: unwrap.label, conversion: unwrap.conversion)
    }

    func values(of operands: [[ScaledInteger]], units: [[UInt8]]) -> [Double]? {
        units.allSatisfy(\.isEmpty) ? arithmetic?.values(of: operands) : nil
    }

    func value(of text: UnsafeRawBufferPointer) -> Double { known.value(Array(text)) { (try? evaluate(text)) ?? .nan } }

    private func evaluate(_ text: UnsafeRawBufferPointer) throws(QueryError) -> Double? {
        var (row, names) = (PipelineRow(), names)
        row.labels.set(names.number(sources[0]), text)
        _ = try stage.run(&row, &names)
        let value = try UnwrapStage(unwrap, names: &names).value(&row.labels)
        return row.labels.error == nil ? value : nil
    }
}

/// The ``ValueHash`` of the label whose distinct values are counted.
struct HashMeasure: RowMeasure {
    let isTemplate = false

    func values(of operands: [[ScaledInteger]], units: [[UInt8]]) -> [Double]? { nil }

    func value(of text: UnsafeRawBufferPointer) -> Double { Double(ValueHash.of(text)) }
}
