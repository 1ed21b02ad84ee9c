import LineReading
import LineStages
import LogQL

/// `errors`: a failed request or job, or else an entry whose level or words report an error that
/// no visitor has caused (docs/reference/logql.md). As a structure, it would be copied for each row.
final class ErrorTest: Sendable {
    static let effects = StageEffects(
        reads: .all, readsLine: true,
        parserHints: NameSet([ErrorLevels.label, ErrorLevels.label + "_extracted"]))

    private let harmlessLevel: TextSearchStage.FieldTest
    private let severeLevel: TextSearchStage.FieldTest
    private let words: TextSearchStage.TextTest
    private let outcomes: OutcomeSource
    private let resultNames: [Int32]
    private let exceptionName: Int32

    init(names: inout RowNames) throws(QueryError) {
        harmlessLevel = try TextSearchStage.FieldTest(
            ErrorLevels.label, ErrorLevels.filter(ErrorLevels.never), names: &names)
        severeLevel = try TextSearchStage.FieldTest(
            ErrorLevels.label, ErrorLevels.filter(ErrorLevels.always), names: &names)
        words = try TextSearchStage.TextTest(EscapedText.errorFilter, names: &names)
        outcomes = OutcomeSource(names: &names)
        resultNames = FailureCues.attributeNames.map { names.number($0) }
        exceptionName = names.number(ErrorFingerprint.Attribute.type.rawValue)
    }

    func holds(_ row: inout PipelineRow) -> Bool {
        let isReported =
            !harmlessLevel.holds(&row) && (severeLevel.holds(&row) || words.holds(&row))
        // Storage relies on the cues, so they are part of the definition.
        guard isReported || mayFail(row.line, row.labels) else { return false }
        if let isError = outcomes.read(&row)?.isError(isBare: row.outcomes.isBare) {
            return isError
        }
        return isReported && !isHarmless(row.line, row.labels)
    }

    private func mayFail(_ line: RowLine, _ labels: borrowing RowLabels) -> Bool {
        for item in labels.items where item.category == .metadata && resultNames.contains(item.name)
        {
            if labels.withValue(item, FailureCues.mayFail(value:)) { return true }
        }
        return line.withBytes(FailureCues.mayFail(line:))
    }

    private func isHarmless(_ line: RowLine, _ labels: borrowing RowLabels) -> Bool {
        for item in labels.items where item.category == .metadata && item.name == exceptionName {
            if labels.withValue(item, HarmlessErrors.contains) { return true }
        }
        return line.withBytes(HarmlessErrors.contains)
    }
}
