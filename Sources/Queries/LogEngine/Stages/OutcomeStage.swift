import LineReading
import LogModel
import LogQL

/// `outcomes`: keeps the entries that end a request or a job, and sets labels that describe it.
struct OutcomeStage: PipelineStage {
    let effects = StageEffects(
        reads: NameSet(OutcomeReader.attributeNames), changes: NameSet(OutcomeLabel.all),
        readsLine: true, filters: true)
    private let attributes: [Int32]
    private let resultName: Int32
    private let operationName: Int32
    private let kindName: Int32
    private let secondsName: Int32

    init(names: inout RowNames) {
        attributes = OutcomeReader.attributeNames.map { names.number($0) }
        resultName = names.number(OutcomeLabel.result)
        operationName = names.number(OutcomeLabel.name)
        kindName = names.number(OutcomeLabel.kind)
        secondsName = names.number(OutcomeLabel.seconds)
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) -> Bool {
        run(row.line, &row.labels, &row.outcomes)
    }

    private func run(_ line: RowLine, _ labels: inout RowLabels, _ reader: inout OutcomeReader)
        -> Bool
    {
        for item in labels.items where item.category == .metadata {
            guard let attribute = attributes.firstIndex(of: item.name) else { continue }
            labels.withValue(item) { reader.add(attribute, $0) }
        }
        guard let outcome = line.withBytes({ reader.read($0) }) else { return false }
        outcome.result.name.withUTF8Buffer { labels.set(resultName, UnsafeRawBufferPointer($0)) }
        outcome.kind.name.withUTF8Buffer { labels.set(kindName, UnsafeRawBufferPointer($0)) }
        if reader.name.isEmpty {
            labels.remove(operationName)
        } else {
            labels.set(operationName, reader.name)
        }
        if let microseconds = outcome.microseconds {
            labels.set(secondsName, Array(GoNumber.plain(Double(microseconds) / 1e6).utf8))
        } else {
            labels.remove(secondsName)
        }
        return true
    }
}
