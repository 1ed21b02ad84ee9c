/// Turns the syntax tree of a template into ``TemplateCode``. It never fails: Go reports a wrong argument only when it is evaluated.
struct TemplateCompiler {
    private typealias Arguments = ArraySlice<TemplateOperand>

    private let dialect: TemplateDialect
    private var code = TemplateCode()
    /// The place and the steps of the next instruction.
    private var place: Int?
    private var steps = 0

    private init(_ dialect: TemplateDialect) { self.dialect = dialect }

    static func compile(_ body: [TemplateNode], definitions: [[UInt8]: [TemplateNode]], dialect: TemplateDialect) -> TemplateCode {
        var compiler = TemplateCompiler(dialect)
        let block = compiler.block(body)
        compiler.code.body = block
        for (name, nodes) in definitions {
            let block = compiler.block(nodes)
            compiler.code.definitions[name] = block
        }
        return compiler.code
    }

    private var next: Int { code.instructions.count }

    /// Returns the number of the instruction, so that one with forward references can be completed later.
    @discardableResult
    private mutating func emit(_ operation: TemplateCode.Operation) -> Int {
        code.instructions.append(TemplateCode.Instruction(operation: operation, place: place, steps: steps))
        place = nil
        steps = 0
        return next - 1
    }

    private mutating func at(_ node: TemplateCode.Place) { place = code.places.add(node) }

    private mutating func fail(_ message: String) {
        let number = code.messages.add(message)
        emit(.fail(message: number))
    }

    private mutating func push(_ value: TemplateValue) {
        let number = code.constants.add(value)
        emit(.constant(number))
    }

    // MARK: statements

    private mutating func block(_ nodes: [TemplateNode]) -> TemplateCode.Block {
        let start = next
        for node in nodes {
            steps += 1
            switch node {
            case .text(let bytes):
                let number = code.texts.add(bytes)
                emit(.write(text: number))
            case .action(let pipe):
                compile(pipe)
                if pipe.declarations.isEmpty {
                    at(.pipe(pipe))
                    emit(dialect.escaping?.applies(to: pipe) == true ? .printEscaped : .print)
                } else {
                    emit(.discard)
                }
            case .branch(let branch): compile(branch)
            case .template(let position, let name, let pipe):
                steps += name.count / 32
                at(.invocation(position: position, name: name, pipe))
                let instruction = emit(.discard)
                if let pipe { compile(pipe) } else { push(.null) }
                let invocation = TemplateCode.Invocation(name: name, pipe: instruction + 1..<next)
                let number = code.invocations.add(invocation)
                code.instructions[instruction].operation = .invoke(number)
            case .breakLoop: emit(.breakLoop)
            case .continueLoop: emit(.continueLoop)
            }
        }
        return start..<next
    }

    private mutating func compile(_ branch: TemplateBranch) {
        let instruction = emit(.discard)
        compile(branch.pipe)
        let pipe = instruction + 1..<next
        let body = block(branch.body)
        let otherwise = block(branch.otherwise)
        let place = code.places.add(.pipe(branch.pipe))
        let number = code.branches.add(
            TemplateCode.Branch(
                kind: branch.kind, pipe: pipe, body: body, otherwise: otherwise, place: place, declarations: branch.pipe.declarations,
                isAssignment: branch.pipe.isAssignment))
        code.instructions[instruction].operation = .branch(number)
    }

    // MARK: expressions, each of which leaves one value on the stack

    private mutating func compile(_ pipe: TemplatePipe) {
        at(.pipe(pipe))
        if pipe.commands.isEmpty { push(.null) }
        for (index, command) in pipe.commands.enumerated() { compile(command, isPiped: index > 0) }
        for declaration in pipe.declarations {
            if pipe.isAssignment {
                let number = code.variables.add(declaration)
                emit(.assign(variable: number))
            } else if case .variable(_, _, let number) = declaration {
                emit(.declare(number: number))
            }
        }
    }

    private mutating func compile(_ command: TemplateCommand, isPiped: Bool) {
        steps += 1 + command.length / 32
        let first = command.arguments[0]
        let arguments = command.arguments.dropFirst()
        switch first {
        case .field, .chain, .variable: path(first, arguments, isPiped: isPiped)
        case .identifier(_, let name, let function):
            at(.operand(first))
            call(function, name, arguments, isPiped: isPiped, at: .command(command))
        case .pipe(let pipe):
            if isPiped || !arguments.isEmpty { return refuseArguments(to: first) }
            compile(pipe)
        case .dot, .null, .bool, .number, .string:
            at(.operand(first))
            if isPiped || !arguments.isEmpty { return refuseArguments(to: first) }
            if case .null = first { return fail("nil is not a command") }
            argument(first, .any)
        }
    }

    private mutating func refuseArguments(to operand: TemplateOperand) { fail("can't give argument to non-function \(operand.text)") }

    /// `.a.b`, `$x.a` and `(…).a`, with arguments where the last name is a method.
    private mutating func path(_ operand: TemplateOperand, _ arguments: Arguments, isPiped: Bool) {
        at(.operand(operand))
        let hasArguments = isPiped || !arguments.isEmpty
        let names: ArraySlice<[UInt8]>
        switch operand {
        case .field(_, let fields, let slot) where fields.count == 1 && !hasArguments:
            let instruction = emit(.discard)
            let number = member(fields[0], [], isFirst: true, isPiped: false)
            code.instructions[instruction].operation = .field(slot: slot, member: number)
            return
        case .field(_, let fields, _):
            emit(.dot)
            names = fields[...]
        case .variable(_, let fields, let number):
            names = fields.dropFirst()
            if names.isEmpty && hasArguments { return refuseArguments(to: operand) }
            emit(.variable(number: number))
        case .chain(_, let inner, let fields):
            if case .null = inner { return fail("indirection through explicit nil in \(operand.text)") }
            argument(inner, .any)
            at(.operand(operand))
            names = fields[...]
        default: return push(.null)
        }
        for (index, name) in names.enumerated() {
            let isLast = index + 1 == names.count
            let instruction = emit(.discard)
            let number = member(name, isLast ? arguments : [], isFirst: index == 0, isPiped: isLast && isPiped)
            code.instructions[instruction].operation = .member(number)
        }
    }

    private mutating func member(_ name: [UInt8], _ operands: Arguments, isFirst: Bool, isPiped: Bool) -> Int {
        var arguments: [(operand: TemplateOperand, place: Int, block: TemplateCode.Block?)] = []
        for operand in operands {
            let start = next
            if !operand.isLiteral { argument(operand, .any) }
            let place = code.places.add(.operand(operand))
            arguments.append((operand, place, operand.isLiteral ? nil : start..<next))
        }
        let text = String(decoding: name, as: UTF8.self)
        let member = TemplateCode.Member(name: name, text: text, arguments: arguments, isFirst: isFirst, isPiped: isPiped, end: next)
        return code.members.add(member)
    }

    /// - Parameter node: the place of an error that the function itself throws.
    private mutating func call(
        _ function: TemplateFunction, _ name: String, _ arguments: Arguments, isPiped: Bool, at node: TemplateCode.Place
    ) {
        steps += 1
        if let truth = function.shortCircuitsAt, !arguments.isEmpty { return shortCircuit(at: truth, arguments, isPiped: isPiped) }
        if let message = function.countError(name, arguments: arguments.count, isPiped: isPiped) { return fail(message) }
        for (index, operand) in arguments.enumerated() { argument(operand, function.parameter(index)) }
        if isPiped { check(function.parameter(arguments.count), belowTop: arguments.count) }
        let place = code.places.add(node)
        let call = TemplateCode.Call(name: name, function: function, argumentCount: arguments.count, isPiped: isPiped, place: place)
        let number = code.calls.add(call)
        emit(.call(number))
    }

    private mutating func shortCircuit(at truth: Bool, _ arguments: Arguments, isPiped: Bool) {
        var jumps: [Int] = []
        for (index, operand) in arguments.enumerated() {
            argument(operand, .any)
            // The last value is the result in any case.
            if isPiped || index + 1 < arguments.count { jumps.append(emit(.discard)) }
        }
        let end = next
        for jump in jumps { code.instructions[jump].operation = .shortCircuit(at: truth, isPiped: isPiped, end: end) }
    }

    private mutating func argument(_ operand: TemplateOperand, _ type: TemplateFunction.Parameter) {
        at(.operand(operand))
        switch operand {
        case .dot: emit(.dot)
        case .field, .variable, .chain: path(operand, [], isPiped: false)
        // A complaint about its value is placed where the evaluation ended, as in Go.
        case .pipe(let pipe): compile(pipe)
        case .identifier(_, let name, let function): call(function, name, [], isPiped: false, at: .operand(operand))
        case .null, .bool, .number, .string:
            do throws(TemplateFunction.Failure) { push(try type.value(ofLiteral: operand)) } catch { fail(error.reason) }
            return
        }
        check(type, belowTop: 0)
    }

    private mutating func check(_ type: TemplateFunction.Parameter, belowTop: Int) {
        if type != .any { emit(.check(type, belowTop: belowTop)) }
    }
}

extension Array {
    /// Appends an element, and returns its index.
    fileprivate mutating func add(_ element: Element) -> Int {
        append(element)
        return count - 1
    }
}
