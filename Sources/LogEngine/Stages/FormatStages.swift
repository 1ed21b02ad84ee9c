import GoTemplate
import LogModel
import LogQL

/// `line_format`: the template's text becomes the line; where it fails the line stays, marked.
struct LineFormatStage: PipelineStage {
    private let template: Template
    private let fields: TemplateFields

    init(_ text: String, names: inout RowNames) throws(QueryError) {
        do throws(TemplateSyntaxError) { template = try Template(parsing: text, name: "line", dialect: .logQL) } catch {
            throw QueryError(.badRequest, "parse error : stage '\(Stage.lineFormat(text))' : invalid line template: \(error.message)")
        }
        fields = TemplateFields(template, &names)
    }

    var effects: StageEffects {
        var effects = template.effects
        (effects.writesLine, effects.holdsLineFilters) = (true, true)
        return effects
    }

    var lineage: Lineage { .line(template.output) }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) throws(QueryError) -> Bool {
        // A template may take thousands of steps, and a query may have hundreds of them.
        if !template.isPlain { try Budget.current?.checkQuery() }
        var output: [UInt8] = []
        let failure = row.line.withBytes { fields.execute(template, $0, row.labels, &names, time: row.time, into: &output) }
        if let failure {
            row.labels.fail("TemplateFormatErr", Array(failure.details.utf8))
        } else {
            row.line.replace { _, out in out = output }
        }
        return true
    }
}

/// `label_format a=b, c="{{.d}}"`: renames see all that went before, templates see the renames only.
struct LabelFormatStage: PipelineStage {
    private enum Assignment {
        case rename(to: Int32, from: Int32)
        case template(Int32, Template, TemplateFields)
    }

    private let formats: [LabelFormat]
    private var assignments: [Assignment] = []
    private(set) var effects: StageEffects

    /// The labels that the formats set, and those that a rename removes.
    static func assigned(by formats: [LabelFormat]) -> NameSet {
        NameSet(formats.flatMap { format in if case .label(let source) = format.source { [format.name, source] } else { [format.name] } })
    }

    init(_ formats: [LabelFormat], names: inout RowNames) throws(QueryError) {
        self.formats = formats
        effects = StageEffects(changes: Self.assigned(by: formats), parserHints: Self.assigned(by: formats))
        for format in formats {
            switch format.source {
            case .label(let source):
                assignments.append(.rename(to: names.number(format.name), from: names.number(source)))
                effects.reads = effects.reads.union([source])
            case .template(let text):
                do throws(TemplateSyntaxError) {
                    let template = try Template(parsing: text, name: "label", dialect: .logQL)
                    assignments.append(.template(names.number(format.name), template, TemplateFields(template, &names)))
                    effects.formUnion(template.effects)
                } catch {
                    throw QueryError(
                        .badRequest,
                        "parse error : stage '\(Stage.labelFormat(formats))' : invalid template for label '\(format.name)': \(error.message)"
                    )
                }
            }
        }
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) throws(QueryError) -> Bool {
        try run(row.line, &row.labels, &names, time: row.time)
        return true
    }

    var lineage: Lineage {
        .labels(
            zip(formats, assignments).map { format, assignment -> (name: String, output: TemplateOutput?) in
                if case .label(let source) = format.source { return (format.name, .field(source)) }
                guard case .template(_, let template, _) = assignment else { return (format.name, nil) }
                return (format.name, template.output)
            })
    }

    private func run(_ line: RowLine, _ labels: inout RowLabels, _ names: inout RowNames, time: Timestamp) throws(QueryError) {
        // One template alone has no renames to see or not to see.
        let isAlone = assignments.count == 1
        var view: RowLabels?
        // The caller fails the query if the labels are overfull.
        for assignment in assignments where !labels.isOverfull {
            switch assignment {
            case .rename(let to, let from):
                if let value = labels.value(from) {
                    labels.set(to, value)
                    if to != from { labels.remove(from) }
                }
                if view != nil, let value = view!.value(from) {
                    view!.set(to, value)
                    if to != from { view!.remove(from) }
                }
            case .template(let name, let template, let fields):
                if !template.isPlain { try Budget.current?.checkQuery() }
                if view == nil && !isAlone { view = labels }
                var output: [UInt8] = []
                let failure = line.withBytes { fields.execute(template, $0, view ?? labels, &names, time: time, into: &output) }
                if let failure { labels.fail("TemplateFormatErr", Array(failure.details.utf8)) } else { labels.set(name, output) }
            }
        }
    }
}

/// The labels a template reads, by number.
struct TemplateFields {
    private let numbers: [Int32]
    private let special: [LabelTest.SpecialLabel?]

    init(_ template: Template, _ names: inout RowNames) {
        numbers = template.fieldNames.map { names.number($0) }
        special = template.fieldNames.map { LabelTest.SpecialLabel($0) }
    }

    func execute(
        _ template: Template, _ line: UnsafeRawBufferPointer, _ labels: RowLabels, _ names: inout RowNames, time: Timestamp,
        into output: inout [UInt8]
    ) -> TemplateExecutionError? {
        do throws(TemplateExecutionError) {
            try template.execute(
                line: line, timestamp: time,
                field: { slot, out in
                    switch special[slot] {
                    case .error?:
                        guard let error = labels.error else { return false }
                        out.append(contentsOf: error.utf8)
                        return true
                    case .details?:
                        // Loki's templates see the details of parsers, not those of label filters.
                        guard !labels.errorDetails.isEmpty, labels.error != LabelTest.errorName else {
                            // Those whose error was dropped are a label.
                            return labels.withValue(numbers[slot]) { out.append(contentsOf: $0) } != nil
                        }
                        out.append(contentsOf: labels.errorDetails)
                        return true
                    case nil: return labels.withValue(numbers[slot]) { out.append(contentsOf: $0) } != nil
                    }
                },
                allLabels: { labels.labels(names, [.stream, .metadata, .parsed]).pairs }, into: &output)
            return nil
        } catch { return error }
    }
}

extension Template {
    fileprivate var effects: StageEffects {
        let fields = readsAllLabels ? .all : NameSet(fieldNames)
        return StageEffects(
            reads: fields.withError, changes: canFail ? .error : [], readsLine: readsLine, readsTime: readsTime,
            isDeterministic: !readsClock,
            parserHints: fields)
    }
}
