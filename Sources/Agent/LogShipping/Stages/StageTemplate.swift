import GoTemplate
import LogModel
import LogParsing

/// A Go template with Promtail's functions, executed over a record.
///
///     {{ .Value | Sha2Hash "salt" }}     {{ Hash "salt" .Value | ToUpper }}
struct StageTemplate: Sendable {
    /// The maximum steps of all executions for one line: `replace` executes its template once per match.
    static let lineStepsMax = 2_000_000

    private let template: Template

    init(parsing text: String) throws(TemplateSyntaxError) { template = try Template(parsing: text, name: "stage", dialect: .promtail) }

    /// Appends the template's text. Returns false, and appends nothing, if it fails or the line has no steps left.
    ///
    /// - Parameter value: returns the value of a field name.
    func execute(_ record: Record, value: (String) -> [UInt8]?, stepsLeft: inout Int, into out: inout [UInt8]) -> Bool {
        guard stepsLeft > 0 else { return false }
        do throws(TemplateExecutionError) {
            var inputBytes = template.readsLine ? record.line.count : 0
            let steps = try record.line.withBytes { (line) throws(TemplateExecutionError) in
                try template.execute(
                    line: line, timestamp: record.time,
                    field: { slot, out in
                        guard let value = value(template.fieldNames[slot]) else { return false }
                        inputBytes += value.count
                        out += value
                        return true
                    }, allLabels: { record.extracted.labels.pairs }, into: &out)
            }
            stepsLeft -= steps + inputBytes / 256
            return true
        } catch {
            stepsLeft -= error.steps
            return false
        }
    }
}
