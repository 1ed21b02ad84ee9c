import GoTemplate

/// Where the values that a stage writes come from. Pushdowns follow it from a filter back to the stored row.
enum Lineage {
    /// The default: no filter after the stage is pushed down, and no line is projected through it.
    case unknown
    /// It writes no label value and no line: it only removes rows or labels, or sets an error.
    case unchanged
    /// Its labels are parsed from the line. ``TemplateReader`` and the ``SlotAnalysis`` types say from which slots.
    case parsed
    /// The line is the earlier one without colors.
    case decolorized
    /// The line is the output of a template; nil: the template computes text instead of copying it.
    case line(TemplateOutput?)
    /// The same of these labels, in this order.
    case labels([(name: String, output: TemplateOutput?)])

    var isKnown: Bool { if case .unknown = self { false } else { true } }
}

extension ParserStage {
    var lineage: Lineage { .parsed }
}

extension TextSearchStage {
    /// An outcome is read from the whole line.
    var lineage: Lineage { testsOutcomes ? .unknown : .unchanged }
}
