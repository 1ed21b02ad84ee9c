import LogModel
import LogQL
import LokiAPI

/// Gives queries over stored series the meaning that they have in Prometheus (decision 0068).
///
/// A revision is no label, and an end marker no sample. `last_over_time` returns nothing for a
/// series that has ended, and series of different names match in a binary operation.
struct SeriesRewrite {
    /// Whether the selectors can match only series. The result then has fewer stages, which the
    /// engine evaluates on the column of numbers.
    var readsOnlySeries = false

    private static let plainLogfmt = Stage.logfmt(LogfmtStage())
    private static let namedLogfmt = Stage.logfmt(
        LogfmtStage(extractions: [
            LabelExtraction(name: SampleLine.valueField, path: SampleLine.valueField)
        ]))
    private static let dropRevision = Stage.drop([LabelSelection(name: SampleLine.revisionField)])
    private static let dropEnds = Stage.lineFilter(
        LineFilter(operation: .notContains, alternatives: [.text(Array(SampleLine.end.utf8))]))

    func rewritten(_ log: LogQuery) -> LogQuery {
        guard Self.isSeries(log) else { return log }
        return LogQuery(matchers: log.matchers, stages: [Self.dropEnds] + log.stages)
    }

    func rewritten(_ query: MetricQuery) -> MetricQuery {
        switch query {
        case .range(let range):
            return Self.isSeries(range.log) ? rewritten(range) : query
        case .binary(var binary):
            binary.matching = Self.matching(of: binary)
            return MetricQuery.binary(binary).mapChildren { rewritten($0) }
        default:
            return query.mapChildren { rewritten($0) }
        }
    }

    private func rewritten(_ original: RangeAggregation) -> MetricQuery {
        var range = original
        let first = range.log.stages.first
        let isParsed = first == Self.plainLogfmt || first == Self.namedLogfmt
        let unwrapsValue = range.unwrap?.label == SampleLine.valueField
        let isLast = range.operation == .lastOverTime && range.grouping == nil
        let seesEnds =
            isParsed && unwrapsValue && isLast && range.unwrap?.conversion == Unwrap.Conversion.none
        if isParsed, let first {
            range.log.stages.replaceSubrange(0...0, with: replacing(first, seesEnds: seesEnds))
        }
        // `unwrap` skips a line without its label.
        let skipsEnds = unwrapsValue && first?.isLogfmt == true
        if !skipsEnds { range.log = rewritten(range.log) }
        guard seesEnds else { return .range(range) }
        let end = MetricQuery.literal(SampleLine.endValue)
        return .binary(BinaryOperation(op: .notEqual, left: .range(range), right: end))
    }

    /// The stages that replace `logfmt`.
    ///
    /// - Parameter seesEnds: an end marker gets a value too.
    private func replacing(_ logfmt: Stage, seesEnds: Bool) -> [Stage] {
        let (value, end) = (SampleLine.valueField, SampleLine.endField)
        if readsOnlySeries { return [seesEnds ? .pattern("<_>=<\(value)> <_>") : Self.namedLogfmt] }
        guard logfmt == Self.plainLogfmt else {
            let rename = Stage.lineFormat(
                #"{{ regexReplaceAll "^\#(end)=" __line__ "\#(value)=" }}"#)
            return seesEnds ? [rename, logfmt] : [logfmt]
        }
        let rename = Stage.labelFormat([LabelFormat(name: value, source: .label(end))])
        return [logfmt, Self.dropRevision] + (seesEnds ? [rename] : [])
    }

    /// Ignores the name if the sides select different ones. `or` keeps it, to return both sides.
    private static func matching(of binary: BinaryOperation) -> BinaryOperation.Matching? {
        let label = InternalStream.series.label
        let sides = [binary.left, binary.right].map(\.rangeAggregations)
        let names = sides.map { side in
            Set(
                side.filter { isSeries($0.log) }.flatMap(\.log.matchers).filter { $0.name == label }
            )
        }
        let areExact = names.joined().allSatisfy { $0.operation == .equal }
        let areVectors = !sides.contains(where: \.isEmpty)
        guard names[0] != names[1], areExact, areVectors, binary.op != .or else {
            return binary.matching
        }
        var matching = binary.matching ?? BinaryOperation.Matching(on: false, labels: [])
        if !matching.on && !matching.labels.contains(label) { matching.labels.append(label) }
        return matching
    }

    private static func isSeries(_ log: LogQuery) -> Bool {
        InternalStream.selected(by: log.matchers) == [.series]
    }
}

extension Stage {
    fileprivate var isLogfmt: Bool { if case .logfmt = self { true } else { false } }
}
