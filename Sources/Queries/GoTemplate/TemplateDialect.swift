import LogModel

/// The functions, predefined variables and limits of one use of templates.
public struct TemplateDialect: Sendable {
    /// The escaping of every action's result, for templates that are executed with `execute(data:host:)`.
    public struct Escaping: Sendable {
        /// An action whose last command calls one of these functions is not escaped.
        let exempt: Set<String>
        let escape: @Sendable ([UInt8]) -> [UInt8]

        public init(exempt: Set<String>, escape: @escaping @Sendable ([UInt8]) -> [UInt8]) { (self.exempt, self.escape) = (exempt, escape) }

        func applies(to pipe: TemplatePipe) -> Bool {
            guard case .identifier(_, let name, _) = pipe.commands.last?.arguments.first else { return true }
            return !exempt.contains(name)
        }
    }

    /// Every function by name, including Go's built-in ones.
    public var functions: [String: TemplateFunction]
    /// The maximum work of one execution. ``TemplateContext`` defines a step.
    public var stepsMax = 400_000
    public var outputBytesMax = TemplateContext.bytesMax
    /// The maximum worst-case cost of one regular expression search, which cannot be interrupted.
    public var regexStepsMax = Regex2.stepsMax
    /// Whether literal patterns are compiled while parsing. They then use memory for as long as the template exists.
    public var precompilesPatterns = true
    /// Variables that are defined from the start, each with the field of the data that it holds.
    public var variables: [(name: String, field: String)] = []
    /// Added to the columns of the first line in execution errors.
    public var firstColumn = 0
    public var escaping: Escaping?

    /// - Parameter tables: functions in addition to the built-in ones. A later table overrides an earlier one.
    public init(_ tables: [String: TemplateFunction]...) {
        functions = ([TemplateFunction.builtins, TemplateFunction.comparisons] + tables).reduce(into: [:]) { $0.merge($1) { $1 } }
    }

    /// LogQL's `line_format` and `label_format`.
    public static let logQL: TemplateDialect = {
        var dialect = TemplateDialect(TemplateFunction.text, TemplateFunction.numbers, TemplateFunction.times, TemplateFunction.data)
        // The query's budget limits searches, and fails the whole query instead of one line.
        dialect.regexStepsMax = .max
        return dialect
    }()

    /// Promtail's `template` and `replace` stages: LogQL's functions, hashes, and more of Sprig.
    public static let promtail = TemplateDialect(
        logQL.functions, TemplateFunction.hashes, TemplateFunction.sprigText, TemplateFunction.sprigCollections,
        TemplateFunction.sprigValues)
}
