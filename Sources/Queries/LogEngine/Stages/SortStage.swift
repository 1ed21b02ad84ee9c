import LogModel
import LogQL

/// `| sort took desc, path`: gives each row its rank. The sink keeps the rows that rank first.
struct SortStage: PipelineStage {
    let keys: [SortKey]
    let effects: StageEffects
    var lineage: Lineage { .unchanged }
    private let fields: [RowField]

    init(_ keys: [SortKey], names: inout RowNames) {
        self.keys = keys
        fields = keys.map { RowField($0.name, names: &names) }
        let read = NameSet(keys.map(\.name))
        // It counts as a filter, because the first rows in time are not the result.
        effects = StageEffects(reads: read.withError, filters: true, parserHints: read)
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) throws(QueryError) -> Bool {
        var rank = exchange(&row.labels.rank, with: [])
        rank.removeAll(keepingCapacity: true)
        for index in fields.indices {
            fields[index].withValue(in: row.labels) { SortRank.append($0, isDescending: keys[index].isDescending, to: &rank) }
            guard rank.count <= RowLabels.bytesMax else {
                throw QueryError(.limit, "the sort fields of one line exceed \(RowLabels.bytesMax) bytes: sort by shorter fields")
            }
        }
        row.labels.rank = rank
        return true
    }
}
