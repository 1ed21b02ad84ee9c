import GoTemplate
import LogModel
import LogQL

/// The unwrapped value as a function of one parsed label, from which a `label_format` makes it. Storage then adds up that label's column,
/// and the format runs once for each of its distinct values.
///
///     | json | label_format seconds="{{ divf .ms 1000 }}" | unwrap seconds
struct FormattedMeasure: Sendable {
    /// The `label_format`.
    let step: Int
    let source: String
    /// Computes most values from their digits, without running the format.
    let scaling: TemplateScaling?
    private let stage: any PipelineStage
    private let unwrap: Unwrap
    private let names: RowNames
    private let known = TemplateMemo<[UInt8], Double?>()

    /// Nil unless one stage makes the label of one other, and only `unwrap` reads it.
    ///
    /// - Parameter demanded: the labels that are read of a row besides its value.
    init?(_ steps: [PipelinePlan.Step], _ unwrap: Unwrap, demanded: NameSet, names: RowNames) {
        guard let step = steps.lastIndex(where: { $0.effects.changes.contains(unwrap.label) }),
            case .labelFormat(let formats) = steps[step].syntax, formats.count == 1, formats[0].name == unwrap.label,
            !steps[step].effects.readsLine, let reads = steps[step].effects.reads.members, reads.count == 1, let source = reads.first,
            !source.hasPrefix("__"), !source.hasSuffix("_extracted"),
            !steps[..<step].contains(where: { $0.effects.changes.contains(source) }),
            !steps[(step + 1)...].reduce(demanded, { $0.union($1.effects.reads) }).withSources.contains(unwrap.label),
            !steps[(step + 1)...].contains(where: \.effects.readsLine)
        else { return nil }
        (self.step, self.source, self.names) = (step, source, names)
        stage = steps[step].stage
        scaling = unwrap.conversion == .none ? (stage as? LabelFormatStage)?.scaling : nil
        self.unwrap = Unwrap(label: unwrap.label, conversion: unwrap.conversion)
    }

    /// Nil if the stages have to look at a line with this text in the place of the source's value.
    func value(of text: [UInt8]) -> Double? {
        // Parsers decode or skip these.
        let isPlain = text.allSatisfy { $0 >= UInt8(ascii: " ") && $0 < 0x80 && $0 != UInt8(ascii: "\\") && $0 != UInt8(ascii: "=") }
        guard isPlain, !text.isEmpty, !text.elementsEqual("null".utf8) else { return nil }
        return known.value(text) { try? evaluate(text) }
    }

    private func evaluate(_ text: [UInt8]) throws(QueryError) -> Double? {
        var (row, names) = (PipelineRow(), names)
        row.labels.set(names.number(source), text)
        _ = try stage.run(&row, &names)
        let value = try UnwrapStage(unwrap, names: &names).value(&row.labels)
        return row.labels.error == nil ? value : nil
    }
}
