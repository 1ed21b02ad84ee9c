import LogModel

/// One execution of ``TemplateCode``, with the semantics of Go's text/template, and bounds on work, text and nesting.
struct TemplateMachine {
    /// Templates that call templates: Go allows 100000.
    static let callsMax = 64
    /// Nested blocks, counted through all calls: each takes room on the stack.
    static let depthMax = 512

    private enum Flow { case next, breakLoop, continueLoop }

    private typealias Failure = TemplateFunction.Failure

    var context: TemplateContext
    /// The template appends to it.
    var output: [UInt8] = []
    private var outputStart = 0
    /// Name of the defined template being executed, for errors.
    private var template: [UInt8]?
    private var calls = 0
    private var depth = 0
    /// The number of the place that an error names.
    private var place = 0

    init(_ context: consuming TemplateContext) { self.context = context }

    /// - Throws: with ``output`` as it was.
    mutating func run(_ data: TemplateValue, _ program: TemplateProgram) throws(TemplateExecutionError) {
        outputStart = output.count
        context.buffers.variables.append((0, data))
        for index in program.dialect.variables.indices {
            context.buffers.variables.append((index + 1, data.field(program.dialect.variables[index].field.utf8) ?? .null))
        }
        do throws(Failure) { _ = try walk(program.code.body, data, program) } catch {
            output.removeSubrange(outputStart...)
            throw placed(error.reason, program)
        }
    }

    static func quoted(_ name: [UInt8]) -> String { GoQuote.quoted(String(decoding: name, as: UTF8.self)) }

    private func placed(_ message: String, _ program: TemplateProgram) -> TemplateExecutionError {
        let (position, text) = program.code.places[place].source
        let before = program.text.prefix(position)
        let line = before.reduce(1) { $0 + ($1 == 0x0A ? 1 : 0) }
        let column = position - (before.lastIndex(of: 0x0A).map { $0 + 1 } ?? -program.dialect.firstColumn)
        let name = Self.quoted(template ?? Array(program.name.utf8))
        return TemplateExecutionError(
            "template: \(program.name):\(line):\(column): executing \(name) at <\(text)>: \(message)", steps: context.steps)
    }

    // MARK: instructions

    /// Executes statements. The program is a parameter throughout, because reading its tables through `self` would count references.
    private mutating func walk(_ block: TemplateCode.Block, _ dot: TemplateValue, _ program: TemplateProgram) throws(Failure) -> Flow {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMax else { throw Failure("template nests too deeply: more than \(Self.depthMax) levels") }
        return try execute(block, dot, program)
    }

    private mutating func evaluate(_ block: TemplateCode.Block, _ dot: TemplateValue, _ program: TemplateProgram) throws(Failure)
        -> TemplateValue
    {
        _ = try execute(block, dot, program)
        return pop()
    }

    private mutating func execute(_ block: TemplateCode.Block, _ dot: TemplateValue, _ program: TemplateProgram) throws(Failure) -> Flow {
        var next = block.lowerBound
        while next < block.upperBound {
            let instruction = program.code.instructions[next]
            next += 1
            place = instruction.place ?? place
            try context.spend(instruction.steps)
            switch instruction.operation {
            case .write(let text): try write(program.code.texts[text], program)
            case .print: try print(pop(), program)
            case .printEscaped: try printEscaped(pop(), program)
            case .discard: _ = pop()
            case .branch(let number):
                let flow = try branch(number, dot, program)
                if flow != .next { return flow }
                next = program.code.branches[number].otherwise.upperBound
            case .invoke(let number):
                try invoke(program.code.invocations[number], dot, program)
                next = program.code.invocations[number].pipe.upperBound
            case .breakLoop: return .breakLoop
            case .continueLoop: return .continueLoop
            case .constant(let number): push(program.code.constants[number])
            case .dot: push(dot)
            case .variable(let number): push(try variable(number))
            case .field(let slot, let number):
                if case .labels = dot {
                    push(.text(context.buffers.slots[slot]))
                } else {
                    push(try member(program.code.members[number], of: dot, dot, program))
                }
            case .member(let number):
                push(try member(program.code.members[number], of: pop(), dot, program))
                next = program.code.members[number].end
            case .call(let number): push(try call(number, program))
            case .check(let type, let belowTop): try check(type, belowTop: belowTop)
            case .declare(let number): declare(number)
            case .assign(let number): try set(program.code.variables[number], top)
            case .shortCircuit(let truth, let isPiped, let end): if isDecided(at: truth, isPiped: isPiped) { next = end }
            case .fail(let message): throw Failure(program.code.messages[message])
            }
        }
        return .next
    }

    private mutating func push(_ value: consuming TemplateValue) { context.buffers.stack.append(value) }

    private mutating func pop() -> TemplateValue { context.buffers.stack.removeLast() }

    private var top: TemplateValue { context.buffers.stack[context.buffers.stack.count - 1] }

    // MARK: statements

    private mutating func write(_ bytes: [UInt8], _ program: TemplateProgram) throws(Failure) {
        let bytesMax = program.dialect.outputBytesMax
        guard output.count - outputStart + bytes.count <= bytesMax else { throw Failure(bytesMax: bytesMax) }
        try context.spend(bytes: bytes.count)
        output.append(contentsOf: bytes)
    }

    /// Appends a value as `{{ value }}` shows it.
    private mutating func print(_ value: TemplateValue, _ program: TemplateProgram) throws(Failure) {
        switch value {
        case .null: try write(Array("<no value>".utf8), program)
        case .text(let bytes): try write(bytes, program)
        default: try write(try GoFormat.plain(value, &context), program)
        }
    }

    private mutating func printEscaped(_ value: TemplateValue, _ program: TemplateProgram) throws(Failure) {
        let start = output.count
        try print(value, program)
        guard let escaped = program.dialect.escaping?.escape(Array(output[start...])) else { return }
        output.removeSubrange(start...)
        try write(escaped, program)
    }

    private mutating func branch(_ number: Int, _ dot: TemplateValue, _ program: TemplateProgram) throws(Failure) -> Flow {
        let scope = context.buffers.variables.count
        defer { endScope(scope) }
        let value = try evaluate(program.code.branches[number].pipe, dot, program)
        switch program.code.branches[number].kind {
        case .range: if try loop(program.code.branches[number], over: value, program) { return .next }
        case .when: if value.isTrue { return try walk(program.code.branches[number].body, dot, program) }
        case .with: if value.isTrue { return try walk(program.code.branches[number].body, value, program) }
        }
        return try walk(program.code.branches[number].otherwise, dot, program)
    }

    /// Returns false if the value has no elements.
    private mutating func loop(_ branch: TemplateCode.Branch, over value: TemplateValue, _ program: TemplateProgram) throws(Failure) -> Bool
    {
        place = branch.place
        switch value {
        case .list(let values):
            for (index, element) in values.enumerated() {
                if try iteration(branch, .int(index), element, program) == .breakLoop { break }
            }
            return !values.isEmpty
        case .map, .labels, .labelSet:
            let members = try context.members(of: value) ?? []
            for member in members {
                if try iteration(branch, .text(member.name), member.value, program) == .breakLoop { break }
            }
            return !members.isEmpty
        case .integer(let limit, let kind):
            guard branch.declarations.count < 2 else { throw Failure("can't use \(limit) to iterate over more than one variable") }
            for number in 0..<max(0, limit) {
                if try iteration(branch, .null, .integer(number, kind), program) == .breakLoop { break }
            }
            return limit > 0
        case .null: return false
        default:
            let text = String(decoding: try GoFormat.plain(value, &context), as: UTF8.self)
            throw Failure("range can't iterate over \(text)")
        }
    }

    private mutating func iteration(
        _ branch: TemplateCode.Branch, _ index: TemplateValue, _ element: TemplateValue, _ program: TemplateProgram
    ) throws(Failure) -> Flow {
        try context.spend(1)
        let scope = context.buffers.variables.count
        defer { endScope(scope) }
        let count = branch.declarations.count
        for (position, declaration) in branch.declarations.enumerated() {
            let value = position == count - 1 ? element : index
            if branch.isAssignment {
                try set(declaration, value)
            } else if scope >= count {
                // Variables that `range` declares were pushed when its pipeline was evaluated.
                context.buffers.variables[scope - count + position].value = value
            }
        }
        return try walk(branch.body, element, program)
    }

    private mutating func invoke(_ invocation: TemplateCode.Invocation, _ dot: TemplateValue, _ program: TemplateProgram) throws(Failure) {
        let name = invocation.name
        guard let body = program.code.definitions[name] ?? (name.elementsEqual(program.name.utf8) ? program.code.body : nil) else {
            throw Failure("template \(Self.quoted(name)) not defined")
        }
        guard calls < Self.callsMax else { throw Failure("exceeded maximum template depth (\(Self.callsMax))") }
        let value = try evaluate(invocation.pipe, dot, program)
        let outerVariables = exchange(&context.buffers.variables, with: [(0, value)])
        let outerTemplate = exchange(&template, with: name)
        calls += 1
        _ = try walk(body, value, program)
        calls -= 1
        context.buffers.variables = outerVariables
        template = outerTemplate
    }

    // MARK: variables

    private mutating func declare(_ number: Int) {
        let value = top
        context.buffers.variables.append((number, value))
    }

    private mutating func index(ofVariable number: Int) throws(Failure) -> Int? {
        try context.spend(context.buffers.variables.count / 64)
        return context.buffers.variables.lastIndex { $0.number == number }
    }

    private mutating func variable(_ number: Int) throws(Failure) -> TemplateValue {
        guard let index = try index(ofVariable: number) else { return .null }
        return context.buffers.variables[index].value
    }

    private mutating func set(_ variable: TemplateOperand, _ value: TemplateValue) throws(Failure) {
        guard case .variable(_, _, let number) = variable, let index = try index(ofVariable: number) else {
            throw Failure("undefined variable: \(variable.text)")
        }
        context.buffers.variables[index].value = value
    }

    private mutating func endScope(_ count: Int) {
        let surplus = context.buffers.variables.count - count
        if surplus > 0 { context.buffers.variables.removeLast(surplus) }
    }

    // MARK: expressions

    private func check(_ type: TemplateFunction.Parameter, belowTop: Int) throws(Failure) {
        let index = context.buffers.stack.count - 1 - belowTop
        guard type.accepts(context.buffers.stack[index]) else { throw Failure(type.mismatch(context.buffers.stack[index])) }
    }

    private mutating func isDecided(at truth: Bool, isPiped: Bool) -> Bool {
        let value = pop()
        guard value.isTrue == truth else { return false }
        if isPiped { _ = pop() }
        push(value)
        return true
    }

    /// Moves arguments from the stack into a reused array, which the caller passes to ``recycle(_:)``.
    private mutating func popArguments(_ count: Int, isPiped: Bool) -> [TemplateValue] {
        var values = exchange(&context.buffers.arguments, with: [])
        for _ in 0..<count { values.append(pop()) }
        values.reverse()
        if isPiped { values.append(pop()) }
        return values
    }

    private mutating func recycle(_ values: inout [TemplateValue]) {
        values.removeAll(keepingCapacity: true)
        swap(&values, &context.buffers.arguments)
    }

    private mutating func call(_ number: Int, _ program: TemplateProgram) throws(Failure) -> TemplateValue {
        var values = popArguments(program.code.calls[number].argumentCount, isPiped: program.code.calls[number].isPiped)
        defer { recycle(&values) }
        do throws(Failure) {
            for index in values.indices { try context.spend(reading: values[index]) }
            return try program.code.calls[number].function.call(values, &context)
        } catch {
            if error.precedesCall { throw error }
            place = program.code.calls[number].place
            throw Failure("error calling \(program.code.calls[number].name): \(error.reason)")
        }
    }

    private mutating func member(
        _ member: TemplateCode.Member, of receiver: TemplateValue, _ dot: TemplateValue, _ program: TemplateProgram
    ) throws(Failure) -> TemplateValue {
        let hasArguments = member.isPiped || !member.arguments.isEmpty
        switch receiver {
        case .labels, .labelSet, .map:
            if hasArguments { throw Failure("\(member.text) is not a method but has arguments") }
            return try context.value(of: member.name, in: receiver) ?? .null
        case .record:
            guard let value = receiver.field(member.name) else { break }
            if hasArguments { throw Failure("\(member.text) has arguments but cannot be invoked as function") }
            return value
        case .null:
            guard member.isFirst else { throw Failure("nil pointer evaluating interface {}.\(member.text)") }
            if member.isPiped { _ = pop() }
            return .null
        case .bool, .integer, .float, .text, .time, .location, .list: break
        }
        guard let method = TemplateFunction.method(member.text, of: receiver) else {
            throw Failure("can't evaluate field \(member.text) in type \(receiver.typeName)")
        }
        push(receiver)
        try pushArguments(of: method, member, dot, program)
        var values = popArguments(1 + member.arguments.count, isPiped: member.isPiped)
        defer { recycle(&values) }
        do throws(Failure) { return try method.call(values, &context) } catch {
            throw Failure("error calling \(member.text): \(error.reason)")
        }
    }

    /// Does for a method what the compiler does for a function.
    private mutating func pushArguments(
        of method: TemplateFunction, _ member: TemplateCode.Member, _ dot: TemplateValue, _ program: TemplateProgram
    ) throws(Failure) {
        let count = member.arguments.count
        if let message = method.countError(member.text, arguments: count, isPiped: member.isPiped) { throw Failure(message) }
        for (index, argument) in member.arguments.enumerated() {
            if let block = argument.block {
                _ = try execute(block, dot, program)
                try check(method.parameter(index), belowTop: 0)
            } else {
                place = argument.place
                push(try method.parameter(index).value(ofLiteral: argument.operand))
            }
        }
        // The receiver lies between the arguments and the value of the pipeline.
        if member.isPiped { try check(method.parameter(count), belowTop: count + 1) }
    }
}
