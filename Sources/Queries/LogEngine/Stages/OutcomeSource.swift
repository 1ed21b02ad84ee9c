import LineReading
import LogQL

/// Reads the outcome of a row from its line and its metadata.
struct OutcomeSource {
    static let effects = StageEffects(reads: NameSet(OutcomeReader.attributeNames), readsLine: true)

    private let attributes: [Int32]

    init(names: inout RowNames) {
        attributes = OutcomeReader.attributeNames.map { names.number($0) }
    }

    /// The row's reader then has the name of the operation.
    func read(_ row: inout PipelineRow) -> Outcome? { read(row.line, row.labels, &row.outcomes) }

    private func read(
        _ line: RowLine, _ labels: borrowing RowLabels, _ reader: inout OutcomeReader
    ) -> Outcome? {
        for item in labels.items where item.category == .metadata {
            guard let attribute = attributes.firstIndex(of: item.name) else { continue }
            labels.withValue(item) { reader.add(attribute, $0) }
        }
        return line.withBytes { reader.read($0) }
    }
}

extension OutcomeTerm {
    func includes(_ outcome: Outcome) -> Bool {
        switch self {
        case .any: true
        case .ok: outcome.result == .ok
        case .rejected: outcome.result == .rejected
        case .failed: outcome.result == .failed
        case .abandoned: outcome.result == .abandoned
        case .job: outcome.kind == .job
        case .probe: outcome.kind == .probe
        }
    }
}
