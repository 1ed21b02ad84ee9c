import LineReading
import LineStages
import LogQL

/// `headline`: keeps the entries whose headline matches a pattern.
struct HeadlineStage: PipelineStage {
    let effects = StageEffects(
        reads: NameSet(EntryReader.Attribute.allCases.map(\.rawValue)), readsLine: true,
        filters: true)
    private let attributes: [(attribute: EntryReader.Attribute, name: Int32)]
    private let pattern: LinePattern
    private let isNegative: Bool

    init(_ filter: HeadlineFilter, names: inout RowNames) throws(QueryError) {
        attributes = EntryReader.Attribute.allCases.map { ($0, names.number($0.rawValue)) }
        isNegative = filter.isNegative
        do throws(StageSetupError) {
            pattern = try LinePattern(Array(filter.pattern.utf8))
        } catch {
            throw QueryError(.badRequest, "parse error : \(error)")
        }
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) -> Bool {
        read(row.line, row.labels, &row.reader)
        return row.reader.headline.withUnsafeBytes(pattern.matches) != isNegative
    }

    private func read(_ line: RowLine, _ labels: borrowing RowLabels, _ reader: inout EntryReader) {
        for (attribute, name) in attributes {
            let item = labels.items.first { $0.name == name && $0.category == .metadata }
            guard let item else { continue }
            labels.withValue(item) { reader.add(attribute, $0) }
        }
        line.withBytes { reader.read($0) }
    }
}
