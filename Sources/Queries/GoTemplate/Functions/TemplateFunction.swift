/// A function that templates may call: what it takes, and what it does.
///
/// The evaluation checks the number and types of the arguments, and charges one fast pass over them. A function must charge any other work
/// to its context, and must do so before it builds a result that can be much larger than its arguments.
public struct TemplateFunction: Sendable {
    /// The Go type of a parameter: what a literal may be, and what a value must be.
    public enum Parameter: String, Sendable {
        case any = "interface {}"
        case string
        case bool
        case int
        case float = "float64"
        case time = "time.Time"
        case duration = "time.Duration"
        case location = "*time.Location"
    }

    /// The reason Go's function gives: `runtime error: integer divide by zero`.
    public struct Failure: Error {
        var reason: String
        /// Go would not have called the function, so the message has no `error calling`.
        var precedesCall = false

        public init(_ reason: String) { self.reason = reason }

        /// For an argument of a type that ``Parameter`` cannot express.
        public init(wrongType value: TemplateValue, expected: String) {
            (reason, precedesCall) = ("wrong type for value; expected \(expected); got \(value.typeName)", true)
        }

        init(bytesMax: Int) { reason = "template output is too large: more than \(bytesMax) bytes" }
    }

    var parameters: [Parameter]
    /// Type of further arguments; nil: none are taken.
    var rest: Parameter?
    /// The first argument is a regular expression.
    var takesPattern = false
    /// For `and` and `or`: the first argument with this truth value is the result, and later ones are not evaluated.
    var shortCircuitsAt: Bool?
    var call: @Sendable ([TemplateValue], inout TemplateContext) throws(Failure) -> TemplateValue

    public init(
        _ parameters: [Parameter], rest: Parameter? = nil,
        _ call: @escaping @Sendable ([TemplateValue], inout TemplateContext) throws(Failure) -> TemplateValue
    ) {
        self.parameters = parameters
        self.rest = rest
        self.call = call
    }

    /// Returns a function whose first argument is a regular expression. `parameters` and the values given to `call` include it.
    public static func withPattern(
        _ parameters: [Parameter],
        _ call: @escaping @Sendable (GoRegexp, [TemplateValue], inout TemplateContext) throws(Failure) -> TemplateValue
    ) -> TemplateFunction {
        var function = TemplateFunction(parameters) { values, context throws(Failure) in
            try call(GoRegexp(bytes(values[0]), &context), values, &context)
        }
        function.takesPattern = true
        return function
    }
}
