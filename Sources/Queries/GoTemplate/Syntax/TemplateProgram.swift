/// A compiled template, ready to run. It is a class so that an execution retains one object.
final class TemplateProgram: Sendable {
    /// Errors begin with it.
    let name: String
    let text: [UInt8]
    let dialect: TemplateDialect
    let body: [TemplateNode]
    let code: TemplateCode
    let patterns: TemplatePatterns
    /// The slot of each field name.
    let fieldSlots: [[UInt8]: Int]

    init(name: String, text: String, dialect: TemplateDialect, body: [TemplateNode], parser: TemplateParser) {
        (self.name, self.text, self.dialect, self.body) = (name, Array(text.utf8), dialect, body)
        (patterns, fieldSlots) = (parser.patterns, parser.fieldSlots)
        code = TemplateCompiler.compile(body, definitions: parser.definitions, dialect: dialect)
    }
}
