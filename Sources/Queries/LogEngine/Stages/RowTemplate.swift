import GoTemplate
import LogModel

/// A template of `line_format` or `label_format`, with the numbers of the labels that it reads.
final class RowTemplate: Sendable {
    static let errorName = "TemplateFormatErr"
    /// One execution may take thousands of steps, and a query may have hundreds of templates.
    private static let stepsPerCheck = 1024

    let template: Template
    private let fields: [(name: Int32, special: LabelTest.SpecialLabel?)]

    init(_ text: String, name: String, _ names: inout RowNames) throws(TemplateSyntaxError) {
        let template = try Template(parsing: text, name: name, dialect: .logQL)
        fields = template.fieldNames.map { (names.number($0), LabelTest.SpecialLabel($0)) }
        self.template = template
    }

    var effects: StageEffects {
        let fields = template.readsAllLabels ? .all : NameSet(template.fieldNames)
        return StageEffects(
            reads: fields.withError, changes: template.canFail ? .error : [], readsLine: template.readsLine, readsTime: template.readsTime,
            isDeterministic: !template.readsClock, parserHints: fields)
    }

    /// Whether it reads one of these labels, or the error of the row.
    func reads(anyOf names: Set<String>) -> Bool {
        template.readsAllLabels || fields.contains { $0.special != nil } || !names.isDisjoint(with: template.fieldNames)
    }

    /// Leaves the text in `work.output`, or returns why the template failed on this row.
    func execute(_ line: RowLine, _ labels: RowLabels, time: Timestamp, _ names: RowNames, _ work: inout TemplateWork) throws(QueryError)
        -> TemplateExecutionError?
    {
        if work.steps > Self.stepsPerCheck {
            work.steps = 0
            try Budget.current?.checkQuery()
        }
        work.output.removeAll(keepingCapacity: true)
        return line.withBytes { line -> TemplateExecutionError? in
            do throws(TemplateExecutionError) {
                let steps = try template.execute(
                    line: line, timestamp: time, field: { append(field: $0, of: labels, to: &$1) },
                    allLabels: { labels.labels(names, [.stream, .metadata, .parsed]).pairs }, buffers: &work.buffers, into: &work.output)
                work.steps += steps
                return nil
            } catch {
                work.steps += error.steps
                return error
            }
        }
    }

    private func append(field slot: Int, of labels: RowLabels, to out: inout [UInt8]) -> Bool {
        switch fields[slot].special {
        case .error?:
            guard let error = labels.error else { return false }
            out.append(contentsOf: error.utf8)
            return true
        // Loki's templates see the details of parsers, not those of label filters. Those whose error was dropped are a label.
        case .details? where !labels.errorDetails.isEmpty && labels.error != LabelTest.errorName:
            out.append(contentsOf: labels.errorDetails)
            return true
        case .details?, nil: return labels.withValue(fields[slot].name) { out.append(contentsOf: $0) } != nil
        }
    }
}
