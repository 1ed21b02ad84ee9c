/// A template, compiled for a stack machine. Instructions hold only numbers, which refer to the tables, so that reading one counts no
/// references.
struct TemplateCode: Sendable {
    /// Consecutive instructions.
    typealias Block = Range<Int>

    enum Operation: Sendable {
        // Statements.
        case write(text: Int)
        /// Pops a value and writes it.
        case print
        /// The same with the dialect's escaping.
        case printEscaped
        case discard
        case branch(Int)
        case invoke(Int)
        case breakLoop
        case continueLoop

        // These push a value.
        case constant(Int)
        case dot
        case variable(number: Int)
        /// A label where the dot is the labels, otherwise that member of the dot.
        case field(slot: Int, member: Int)
        /// Pops its receiver, and below it the value of a pipeline, if there is one.
        case member(Int)
        /// Pops its arguments, and below them the value of a pipeline, which is the last argument.
        case call(Int)

        // These look at the stack.
        case check(TemplateFunction.Parameter, belowTop: Int)
        case declare(number: Int)
        case assign(variable: Int)
        /// For `and` and `or`: jumps if the top value has this truth value, and pops it otherwise.
        case shortCircuit(at: Bool, isPiped: Bool, end: Int)

        /// An error that is certain once the execution gets here.
        case fail(message: Int)
    }

    struct Instruction: Sendable {
        var operation: Operation
        /// The place that errors name from here on; nil keeps the previous one.
        let place: Int?
        let steps: Int
    }

    /// A node, kept unformatted until an error names it.
    enum Place: Sendable {
        case start
        case operand(TemplateOperand)
        case command(TemplateCommand)
        case pipe(TemplatePipe)
        case invocation(position: Int, name: [UInt8], TemplatePipe?)
    }

    /// `if`, `with` or `range`. Its blocks follow its instruction.
    struct Branch: Sendable {
        let kind: TemplateBranch.Kind
        let pipe: Block
        let body: Block
        let otherwise: Block
        let place: Int
        let declarations: [TemplateOperand]
        let isAssignment: Bool
    }

    /// `{{template "name" pipe}}`.
    struct Invocation: Sendable {
        let name: [UInt8]
        let pipe: Block
    }

    /// `.name`: a key, a field or a method, which only the receiver decides. The blocks of its arguments follow its instruction.
    struct Member: Sendable {
        let name: [UInt8]
        let text: String
        /// A literal has no block, since its type is that of the method's parameter.
        let arguments: [(operand: TemplateOperand, place: Int, block: Block?)]
        let isFirst: Bool
        let isPiped: Bool
        /// The next instruction.
        let end: Int
    }

    struct Call: Sendable {
        let name: String
        let function: TemplateFunction
        let argumentCount: Int
        let isPiped: Bool
        /// Of an error that the function itself throws.
        let place: Int
    }

    var instructions: [Instruction] = []
    var body: Block = 0..<0
    var definitions: [[UInt8]: Block] = [:]

    var places: [Place] = [.start]
    var texts: [[UInt8]] = []
    var constants: [TemplateValue] = []
    var messages: [String] = []
    var variables: [TemplateOperand] = []
    var branches: [Branch] = []
    var invocations: [Invocation] = []
    var members: [Member] = []
    var calls: [Call] = []
}

extension TemplateCode.Place {
    var source: (position: Int, text: String) {
        switch self {
        case .start: (0, "")
        case .operand(let operand): (operand.position, operand.text)
        case .command(let command): (command.position, command.text)
        case .pipe(let pipe): (pipe.position, pipe.text)
        case .invocation(let position, let name, let pipe):
            (position, "{{template \(TemplateMachine.quoted(name))\(pipe.map { " " + $0.text } ?? "")}}")
        }
    }
}
