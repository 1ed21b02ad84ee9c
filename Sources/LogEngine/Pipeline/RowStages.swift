import LogModel
import LogQL

/// What stages make of one row: its labels, and its line.
struct RowStages {
    enum Stage {
        case lineFilter(LineFilterStage)
        case parser(ParserStage, [ParsedTest])
        case decolorize
        case labelFilter(LabelFilterStage)
        case lineFormat(LineFormatStage)
        case labelFormat(LabelFormatStage)
        case selection(SelectionStage)

    }

    var all: [Stage] = []
    /// Asked whether to go on; nil: nothing can end the run.
    let budget: Budget?
    private var found = ExtractedLabels()

    init(_ budget: Budget?) { self.budget = budget }

    /// False: the row fails.
    mutating func run(_ line: inout RowLine, _ labels: inout RowLabels, _ names: inout RowNames, time: Timestamp) throws(QueryError) -> Bool
    {
        for stage in all {
            switch stage {
            case .lineFilter(let filter): if !line.withBytes({ filter.passes($0) }) { return false }
            case .parser(let parser, let tests):
                let passes = parser.run(&line, &labels, &names, &found, tests)
                if names.table.isOverfull {
                    throw QueryError(
                        .limit,
                        "the names of nested JSON keys take more than \(LabelNameTable.inheritedBytesMax) bytes: extract only the fields "
                            + "that the query needs, as in `json name=\"path\"`")
                }
                if !passes { return false }
            case .decolorize:
                line.replace { bytes, out in if !Decolorizer.strip(bytes, into: &out) { out.append(contentsOf: bytes) } }
            case .labelFilter(let filter): if !filter.passes(&labels) { return false }
            case .lineFormat(let format):
                // A template may take thousands of steps, and a query may have hundreds of them.
                try budget?.checkQuery()
                format.run(&line, &labels, &names, time: time)
            case .labelFormat(let format):
                try budget?.checkQuery()
                format.run(line, &labels, &names, time: time)
            case .selection(let selection): selection.run(&labels)
            }
            // Lookups are linear, so a line with thousands of labels is slow.
            if labels.items.count > 256 { try budget?.checkQuery() }
            if labels.isOverfull {
                throw QueryError(
                    .limit,
                    "the labels of one line take more than \(RowLabels.bytesMax) bytes: parse fewer of them, or drop some before label_format"
                )
            }
        }
        return true
    }
}
