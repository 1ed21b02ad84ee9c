import GoTemplate
import LogModel
import LogQL

/// `line_format`: the template's text becomes the line; where it fails the line stays, marked.
struct LineFormatStage: PipelineStage {
    private let format: RowTemplate

    init(_ text: String, names: inout RowNames) throws(QueryError) {
        do throws(TemplateSyntaxError) { format = try RowTemplate(text, name: "line", &names) } catch {
            throw QueryError(.badRequest, "parse error : stage '\(Stage.lineFormat(text))' : invalid line template: \(error.message)")
        }
    }

    var effects: StageEffects {
        var effects = format.effects
        (effects.writesLine, effects.holdsLineFilters) = (true, true)
        return effects
    }

    var lineage: Lineage { .line(format.template.output) }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) throws(QueryError) -> Bool {
        if let failure = try format.execute(row.line, row.labels, time: row.time, names, &row.templates) {
            row.labels.fail(RowTemplate.errorName, Array(failure.details.utf8))
        } else {
            row.line.replace(with: &row.templates.output)
        }
        return true
    }
}

/// `label_format a=b, c="{{.d}}"`: renames see all that went before, templates see the renames only.
struct LabelFormatStage: PipelineStage {
    private enum Assignment {
        case rename(to: Int32, from: Int32)
        case template(Int32, RowTemplate)
    }

    private let formats: [LabelFormat]
    private var assignments: [Assignment] = []
    /// Whether a template reads what an earlier one may have changed, so that it needs a copy of the labels without those changes.
    private var needsView = false
    private(set) var effects: StageEffects

    /// The labels that the formats set, and those that a rename removes.
    static func assigned(by formats: [LabelFormat]) -> NameSet {
        NameSet(formats.flatMap { format in if case .label(let source) = format.source { [format.name, source] } else { [format.name] } })
    }

    init(_ formats: [LabelFormat], names: inout RowNames) throws(QueryError) {
        self.formats = formats
        effects = StageEffects(changes: Self.assigned(by: formats), parserHints: Self.assigned(by: formats))
        var written: Set<String> = []
        var followsTemplate = false
        for format in formats {
            switch format.source {
            case .label(let source):
                written.insert(source)
                assignments.append(.rename(to: names.number(format.name), from: names.number(source)))
                effects.reads = effects.reads.union([source])
            case .template(let text):
                do throws(TemplateSyntaxError) {
                    let template = try RowTemplate(text, name: "label", &names)
                    assignments.append(.template(names.number(format.name), template))
                    if followsTemplate && template.reads(anyOf: written) { needsView = true }
                    followsTemplate = true
                    effects.formUnion(template.effects)
                } catch {
                    throw QueryError(
                        .badRequest,
                        "parse error : stage '\(Stage.labelFormat(formats))' : invalid template for label '\(format.name)': \(error.message)"
                    )
                }
            }
            written.insert(format.name)
        }
    }

    var lineage: Lineage {
        .labels(
            zip(formats, assignments).map { format, assignment -> (name: String, output: TemplateOutput?) in
                if case .label(let source) = format.source { return (format.name, .field(source)) }
                guard case .template(_, let compiled) = assignment else { return (format.name, nil) }
                return (format.name, compiled.template.output)
            })
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) throws(QueryError) -> Bool {
        var view = needsView ? row.labels : nil
        // The caller fails the query if the labels are overfull.
        for assignment in assignments where !row.labels.isOverfull {
            switch assignment {
            case .rename(let to, let from):
                row.labels.rename(from, to: to, buffer: &row.templates.output)
                view?.rename(from, to: to, buffer: &row.templates.output)
            case .template(let name, let template):
                let failure: TemplateExecutionError?
                if let view {
                    failure = try template.execute(row.line, view, time: row.time, names, &row.templates)
                } else {
                    failure = try template.execute(row.line, row.labels, time: row.time, names, &row.templates)
                }
                if let failure {
                    row.labels.fail(RowTemplate.errorName, Array(failure.details.utf8))
                } else {
                    row.labels.set(name, row.templates.output)
                }
            }
        }
        return true
    }
}

extension RowLabels {
    fileprivate mutating func rename(_ old: Int32, to new: Int32, buffer: inout [UInt8]) {
        buffer.removeAll(keepingCapacity: true)
        guard withValue(old, { buffer.append(contentsOf: $0) }) != nil else { return }
        set(new, buffer)
        if new != old { remove(old) }
    }
}
