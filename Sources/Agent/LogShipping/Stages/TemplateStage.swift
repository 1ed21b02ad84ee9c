import GoTemplate
import LogModel
import LogParsing

/// `template`: sets an extracted value to what a Go template makes; `.Value` is the value before, `.Entry` the line, other names are
/// extracted values.
///
///     - template: {source: level, template: '{{ ToLower .Value }}'}
struct TemplateStage: Stage {
    var source = ""
    var template: StageTemplate?

    static let type = StageType(
        "template", "Sets an extracted value to the output of a [Go template](../how-to/shipping.md#templates).", TemplateStage(),
        [
            Setting("source", .text, \.source, isRequired: true, "Extracted value to set or create."),
            Setting(
                "template", as: "template",
                "Go template. `.Value` is the previous value, `.Entry` the line, and other names are extracted values or labels.",
                standard: "required"
            ) {
                (section, stage) throws(ConfigError) in
                let text = try section.required("template")
                do throws(TemplateSyntaxError) { stage.template = try StageTemplate(parsing: text) } catch {
                    throw section.error("template", "is invalid: \(error)")
                }
            },
        ])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let template else { return .keep }
        let before = record
        var out: [UInt8] = []
        var stepsLeft = StageTemplate.lineStepsMax
        let isMade = template.execute(
            before,
            value: { name in
                switch name {
                case "Value": StageText.value(source, before)
                case "Entry": before.line
                default: StageText.value(name, before)
                }
            }, stepsLeft: &stepsLeft, into: &out)
        if !isMade { return .keep }
        if out.isEmpty { record.extracted.remove(source) } else { record.extracted.set(source, out) }
        return .keep
    }
}
