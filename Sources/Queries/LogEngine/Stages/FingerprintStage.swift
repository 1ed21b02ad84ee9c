import LineStages
import LogQL

/// `fingerprint`: sets the labels that identify and describe the error in the line.
struct FingerprintStage: PipelineStage {
    let effects: StageEffects
    private let attributes: [(attribute: ErrorFingerprint.Attribute, name: Int32)]
    private let fingerprintName: Int32
    private let titleName: Int32
    private let variantName: Int32?

    init(_ stage: Stage, names: inout RowNames) {
        effects = StageEffects(
            reads: NameSet(ErrorFingerprint.Attribute.allCases.map(\.rawValue)),
            changes: NameSet(stage.errorLabels),
            readsLine: true)
        variantName = stage == .fingerprintVariant ? names.number(ErrorLabel.variant) : nil
        attributes = ErrorFingerprint.Attribute.allCases.map { ($0, names.number($0.rawValue)) }
        fingerprintName = names.number(ErrorLabel.fingerprint)
        titleName = names.number(ErrorLabel.title)
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) -> Bool {
        if let variantName {
            run(row.line, &row.labels, &row.fingerprintWithVariant)
            row.labels.set(variantName, row.fingerprintWithVariant.variant)
        } else {
            run(row.line, &row.labels, &row.fingerprint)
        }
        return true
    }

    private func run(
        _ line: RowLine, _ labels: inout RowLabels, _ fingerprint: inout ErrorFingerprint
    ) {
        for (attribute, name) in attributes {
            // The line's own fields count whether or not a parser has made labels of them.
            let item = labels.items.first { $0.name == name && $0.category == .metadata }
            guard let item else { continue }
            labels.withValue(item) { fingerprint.add(attribute, $0) }
        }
        line.withBytes { fingerprint.read($0) }
        labels.set(fingerprintName, fingerprint.digits)
        labels.set(titleName, fingerprint.title)
    }
}
