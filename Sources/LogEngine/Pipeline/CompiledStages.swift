import LogModel
import LogQL

/// The stages of a query with their regular expressions and templates compiled. Any number of ``RowPipeline``s can share them.
struct CompiledStages: Sendable {
    private(set) var blockFilters: [LineFilterStage] = []
    private(set) var rowStages: [RowStages.Stage] = []
    private(set) var names = RowNames()
    /// Whether stages may tell rows apart that have the same labels.
    private(set) var readsEntries = true

    init(_ stages: [Stage], plain: Bool) throws(QueryError) {
        let stages = StageOrder.lineFiltersFirst(stages)
        for (index, stage) in stages.enumerated() {
            try Budget.current?.checkQuery()
            switch stage {
            case .lineFilter(let filter):
                let made = try LineFilterStage(filter)
                // In plain mode every stage runs on every row, one after the other.
                if rowStages.isEmpty && !plain { blockFilters.append(made) } else { rowStages.append(.lineFilter(made)) }
            case .decolorize: rowStages.append(.decolorize)
            case .labelFilter(let filter): rowStages.append(.labelFilter(try LabelFilterStage(filter, names: &names)))
            case .lineFormat(let text): rowStages.append(.lineFormat(try LineFormatStage(text, names: &names)))
            case .labelFormat(let formats): rowStages.append(.labelFormat(try LabelFormatStage(formats, names: &names)))
            case .drop(let selections): rowStages.append(.selection(try SelectionStage(selections, keeps: false, names: &names)))
            case .keep(let selections): rowStages.append(.selection(try SelectionStage(selections, keeps: true, names: &names)))
            case .json, .logfmt, .regexp, .pattern, .unpack:
                let tests = try ParsedTest.tests(StageOrder.testedWhenParsed(stages, behind: index), names: &names)
                if let parser = try ParserStage(stage, names: &names) { rowStages.append(.parser(parser, tests)) }
            }
        }
        readsEntries = plain || stages.dropFirst(blockFilters.count).contains(where: \.readsEntry)
    }
}
