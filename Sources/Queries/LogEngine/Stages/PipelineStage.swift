import LineReading
import LineStages
import LogModel
import LogQL

/// A compiled stage. The passes move and remove it by its ``effects``, and push filters down through it by its ``lineage``.
protocol PipelineStage: Sendable {
    var effects: StageEffects { get }
    var lineage: Lineage { get }

    /// Returns the labels that must be correct before the stage, so that `live` are correct after it.
    func needs(for live: NameSet) -> NameSet

    /// Returns false if the row is filtered out.
    func run(_ row: inout PipelineRow, _ names: inout RowNames) throws(QueryError) -> Bool
}

extension PipelineStage {
    var lineage: Lineage { .unknown }

    func needs(for live: NameSet) -> NameSet { live.union(effects.reads) }
}

/// What a stage reads, writes and filters. The error of a row counts as a label: ``NameSet/error``.
struct StageEffects: Sendable {
    var reads: NameSet = []
    /// Labels that it may set where a row does not have them.
    var adds: NameSet = []
    /// Labels that it may overwrite or remove.
    var changes: NameSet = []
    var readsLine = false
    var readsTime = false
    var writesLine = false
    /// Whether it may drop a row.
    var filters = false
    /// Whether the same row always gives the same result.
    var isDeterministic = true
    /// Whether later line filters stay behind it. Loki moves them before every other stage, `decolorize` included, which shows in results.
    var holdsLineFilters = false
    /// Labels that Loki's parsers look for on its behalf. They stop at the last one, so this decides which malformed lines are errors.
    var parserHints: NameSet = []

    /// Adds the effects of another part of the same stage.
    mutating func formUnion(_ other: StageEffects) {
        self = StageEffects(
            reads: reads.union(other.reads), adds: adds.union(other.adds), changes: changes.union(other.changes),
            readsLine: readsLine || other.readsLine, readsTime: readsTime || other.readsTime, writesLine: writesLine || other.writesLine,
            filters: filters || other.filters, isDeterministic: isDeterministic && other.isDeterministic,
            holdsLineFilters: holdsLineFilters || other.holdsLineFilters, parserHints: parserHints.union(other.parserHints))
    }
}

/// The row that passes through the stages; its buffers are reused.
struct PipelineRow {
    var line = RowLine()
    var labels = RowLabels()
    var time: Timestamp = 0
    var templates = TemplateWork()
    var reader = EntryReader()
    var outcomes = OutcomeReader()
    /// Working memory of parsers.
    var found = ExtractedLabels()
    var fingerprint = ErrorFingerprint()
    var fingerprintWithVariant = ErrorFingerprint(findsVariant: true)
}

extension Stage {
    /// - Parameter following: the stages after this one.
    func compile(before following: ArraySlice<Stage>, names: inout RowNames) throws(QueryError) -> any PipelineStage {
        switch self {
        case .lineFilter(let filter): try LineFilterStage(filter)
        case .labelFilter(let filter): try LabelFilterStage(filter, names: &names)
        case .headline(let filter): try HeadlineStage(filter, names: &names)
        case .search(let search): try TextSearchStage(search, names: &names)
        case .elements(let fields): ElementsStage(fields, names: &names)
        case .decolorize: DecolorizeStage()
        case .fingerprint, .fingerprintVariant: FingerprintStage(self, names: &names)
        case .outcomes: OutcomeStage(names: &names)
        case .lineFormat(let text): try LineFormatStage(text, names: &names)
        case .labelFormat(let formats): try LabelFormatStage(formats, names: &names)
        case .drop(let selections): try SelectionStage(selections, keeps: false, names: &names)
        case .keep(let selections): try SelectionStage(selections, keeps: true, names: &names)
        case .json, .logfmt, .regexp, .pattern, .unpack, .autoparse: try ParserStage(self, before: following, names: &names)
        case .sort(let keys): SortStage(keys, names: &names)
        case .distinct, .subquery: throw QueryError(.internal, "cannot compile `\(self)` without its input")
        }
    }
}
