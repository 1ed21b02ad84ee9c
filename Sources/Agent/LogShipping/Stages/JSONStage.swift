import LogModel
import LogParsing

/// `json`: takes values out of a line, or of an extracted one, that is a JSON object.
///
///     - json: {expressions: {level: , user: request.user.id}, source: message, drop_malformed: true}
///
/// An expression is a path of member names apart by dots, an index in brackets, in quotes where a name has dots; nothing means the name
/// itself.
struct JSONStage: Stage {
    struct Expression: Sendable {
        var name: String
        /// The first that is there counts.
        var paths: [[JSONPathStep]]
    }

    var expressions: [Expression] = []
    var source: String?
    var dropsMalformed = false

    static let type = StageType(
        "json", "Extracts values from a JSON object.", JSONStage(),
        [
            Setting(
                "expressions", as: "map of strings",
                "Names to extract, each with a path such as `request.user.id`, `list[0]`, `\"first.name\"` or `level || severity`. The default path is the name."
            ) {
                (section, stage) throws(ConfigError) in
                for (name, text) in try section.pairs("expressions") ?? [] {
                    let text = text.flatMap { $0.isEmpty ? nil : $0 }
                    guard let paths = JSONPathStep.alternatives(text ?? name) else {
                        throw section.error(
                            "expressions.\(name)",
                            "must be a path such as request.user.id, list[0] or level || severity, not `\(text ?? name)`")
                    }
                    stage.expressions.append(Expression(name: name, paths: paths))
                }
            },
            Setting("source", .text, \.source, "Extracted value to parse as JSON instead of the line."),
            Setting("drop_malformed", .flag, \.dropsMalformed, "Drops lines that are not a JSON object."),
        ])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let text = StageText.source(source, record) else { return .keep }
        guard JSONPathStep.isObject(text) else { return dropsMalformed ? .drop(reason: "malformed_json") : .keep }
        for expression in expressions {
            for path in expression.paths {
                guard let value = JSONPathStep.find(path, in: text), !value.isEmpty || expression.paths.count == 1 else { continue }
                record.extracted.set(expression.name, value)
                break
            }
        }
        return .keep
    }
}
