import LogModel

/// One execution of a template: Go's text/template/exec, with bounds on work, text and nesting.
struct TemplateRun {
    /// Templates that call templates: Go allows 100000.
    static let callsMax = 64
    /// Nested blocks, counted through all calls: each takes room on the stack.
    static let depthMax = 512

    private enum Flow { case next, breakLoop, continueLoop }

    /// A node, kept unformatted until an error names it.
    private enum Place {
        case start
        case operand(TemplateOperand)
        case command(TemplateCommand)
        case pipe(TemplatePipe)
        case templateCall(position: Int, name: [UInt8], TemplatePipe?)

        var source: (position: Int, text: String) {
            switch self {
            case .start: (0, "")
            case .operand(let operand): (operand.position, operand.text)
            case .command(let command): (command.position, command.text)
            case .pipe(let pipe): (pipe.position, pipe.text)
            case .templateCall(let position, let name, let pipe):
                (position, "{{template \(TemplateRun.quoted(name))\(pipe.map { " " + $0.text } ?? "")}}")
            }
        }
    }

    private typealias Arguments = ArraySlice<TemplateOperand>

    private(set) var context: TemplateContext
    private(set) var output: [UInt8] = []
    private var variables: [(number: Int, value: TemplateValue)] = []
    /// Name of the defined template being executed, for errors.
    private var template: [UInt8]?
    private var calls = 0
    private var depth = 0
    /// The node being evaluated, for errors.
    private var place = Place.start

    private var program: TemplateProgram { context.program }

    init(_ context: TemplateContext) { self.context = context }

    mutating func run(_ data: TemplateValue) throws(TemplateExecutionError) {
        variables = [(0, data)]
        for variable in program.dialect.variables { variables.append((variables.count, data.field(variable.field.utf8) ?? .null)) }
        _ = try walk(program.body, data)
    }

    // MARK: errors

    private mutating func at(_ operand: TemplateOperand) { place = .operand(operand) }
    private mutating func at(_ pipe: TemplatePipe) { place = .pipe(pipe) }

    private static func quoted(_ name: [UInt8]) -> String { GoQuote.quoted(String(decoding: name, as: UTF8.self)) }

    private func error(_ message: String) -> TemplateExecutionError {
        let (position, text) = place.source
        let before = program.text.prefix(position)
        let line = before.reduce(1) { $0 + ($1 == 0x0A ? 1 : 0) }
        let column = position - (before.lastIndex(of: 0x0A).map { $0 + 1 } ?? -program.dialect.firstColumn)
        let name = Self.quoted(template ?? Array(program.name.utf8))
        return TemplateExecutionError(
            "template: \(program.name):\(line):\(column): executing \(name) at <\(text)>: \(message)", steps: context.steps)
    }

    private mutating func spend(_ units: Int) throws(TemplateExecutionError) {
        do throws(TemplateFunction.Failure) { try context.spend(units) } catch { throw self.error(error.reason) }
    }

    private mutating func write(_ bytes: [UInt8]) throws(TemplateExecutionError) {
        do throws(TemplateFunction.Failure) {
            let bytesMax = program.dialect.outputBytesMax
            guard output.count + bytes.count <= bytesMax else { throw TemplateFunction.Failure(bytesMax: bytesMax) }
            try context.spend(bytes: bytes.count)
        } catch { throw self.error(error.reason) }
        output.append(contentsOf: bytes)
    }

    // MARK: statements

    private mutating func walk(_ nodes: [TemplateNode], _ dot: TemplateValue) throws(TemplateExecutionError) -> Flow {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMax else { throw error("template nests too deeply: more than \(Self.depthMax) levels") }
        for node in nodes {
            try spend(1)
            switch node {
            case .text(let bytes): try write(bytes)
            case .action(let pipe):
                let value = try evaluate(pipe, dot)
                if pipe.declarations.isEmpty {
                    at(pipe)
                    let start = output.count
                    try printed(value)
                    if let escaping = program.dialect.escaping, escaping.applies(to: pipe) {
                        let escaped = escaping.escape(Array(output[start...]))
                        output.removeSubrange(start...)
                        try write(escaped)
                    }
                }
            case .branch(let branch):
                let scope = variables.count
                let flow = branch.kind == .range ? try walkRange(branch, dot) : try walkBranch(branch, dot)
                variables.removeSubrange(min(scope, variables.count)...)
                if flow != .next { return flow }
            case .template(let position, let name, let pipe): try walkTemplate(position, name, pipe, dot)
            case .breakLoop: return .breakLoop
            case .continueLoop: return .continueLoop
            }
        }
        return .next
    }

    /// Appends a value as `{{ value }}` shows it.
    private mutating func printed(_ value: TemplateValue) throws(TemplateExecutionError) {
        switch value {
        case .null: try write(Array("<no value>".utf8))
        case .text(let bytes): try write(bytes)
        default: try write(try plain(value))
        }
    }

    private mutating func walkBranch(_ branch: TemplateBranch, _ dot: TemplateValue) throws(TemplateExecutionError) -> Flow {
        let value = try evaluate(branch.pipe, dot)
        if value.isTrue { return try walk(branch.body, branch.kind == .with ? value : dot) }
        return try walk(branch.otherwise, dot)
    }

    private mutating func walkRange(_ branch: TemplateBranch, _ dot: TemplateValue) throws(TemplateExecutionError) -> Flow {
        let value = try evaluate(branch.pipe, dot)
        at(branch.pipe)
        var count = 0
        switch value {
        case .list(let values):
            for (index, element) in values.enumerated() {
                count += 1
                if try iteration(branch, .int(index), element) == .breakLoop { break }
            }
        case .map, .labels, .labelSet:
            let members: [TemplateValue.Member]
            do throws(TemplateFunction.Failure) { members = try context.members(of: value) ?? [] } catch { throw self.error(error.reason) }
            for member in members {
                count += 1
                if try iteration(branch, .text(member.name), member.value) == .breakLoop { break }
            }
        case .integer(let limit, let kind):
            guard branch.pipe.declarations.count < 2 else {
                throw error("can't use \(limit) to iterate over more than one variable")
            }
            var number: Int64 = 0
            while number < limit {
                count += 1
                if try iteration(branch, .null, .integer(number, kind)) == .breakLoop { break }
                number += 1
            }
        case .null: break
        default:
            at(branch.pipe)
            let text = String(decoding: try plain(value), as: UTF8.self)
            throw error("range can't iterate over \(text)")
        }
        return count == 0 ? try walk(branch.otherwise, dot) : .next
    }

    private mutating func plain(_ value: TemplateValue) throws(TemplateExecutionError) -> [UInt8] {
        do throws(TemplateFunction.Failure) { return try GoFormat.plain(value, &context) } catch { throw self.error(error.reason) }
    }

    private mutating func iteration(
        _ branch: TemplateBranch, _ index: TemplateValue, _ element: TemplateValue
    ) throws(TemplateExecutionError) -> Flow {
        try spend(1)
        let declared = branch.pipe.declarations
        let scope = variables.count
        if declared.count == 1 {
            try assign(branch.pipe, declared[0], element, fromTop: 1)
        } else if declared.count == 2 {
            try assign(branch.pipe, declared[0], index, fromTop: 2)
            try assign(branch.pipe, declared[1], element, fromTop: 1)
        }
        let flow = try walk(branch.body, element)
        variables.removeSubrange(min(scope, variables.count)...)
        return flow
    }

    /// Variables declared by `range` were pushed when its pipeline was evaluated.
    private mutating func assign(
        _ pipe: TemplatePipe, _ variable: TemplateOperand, _ value: TemplateValue, fromTop: Int
    ) throws(TemplateExecutionError) {
        if pipe.isAssignment { return try set(variable, value) }
        guard variables.count >= fromTop else { return }
        variables[variables.count - fromTop].value = value
    }

    private mutating func set(_ variable: TemplateOperand, _ value: TemplateValue) throws(TemplateExecutionError) {
        try spend(variables.count / 64)
        guard case .variable(_, _, let number) = variable, let known = variables.lastIndex(where: { $0.number == number }) else {
            throw error("undefined variable: \(variable.text)")
        }
        variables[known].value = value
    }

    private mutating func walkTemplate(
        _ position: Int, _ name: [UInt8], _ pipe: TemplatePipe?, _ dot: TemplateValue
    ) throws(TemplateExecutionError) {
        try spend(name.count / 32)
        place = .templateCall(position: position, name: name, pipe)
        guard let body = program.definitions[name] ?? (name.elementsEqual(program.name.utf8) ? program.body : nil) else {
            throw error("template \(Self.quoted(name)) not defined")
        }
        guard calls < Self.callsMax else { throw error("exceeded maximum template depth (\(Self.callsMax))") }
        let value = try pipe.map { pipe throws(TemplateExecutionError) in try evaluate(pipe, dot) } ?? .null
        let outer = (variables, template)
        calls += 1
        variables = [(0, value)]
        template = name
        _ = try walk(body, value)
        (variables, template) = outer
        calls -= 1
    }

    // MARK: expressions

    mutating func evaluate(_ pipe: TemplatePipe, _ dot: TemplateValue) throws(TemplateExecutionError) -> TemplateValue {
        at(pipe)
        var value: TemplateValue?
        for command in pipe.commands { value = try evaluate(command, dot, value) }
        let result = value ?? .null
        for declaration in pipe.declarations {
            if pipe.isAssignment {
                try set(declaration, result)
            } else if case .variable(_, _, let number) = declaration {
                variables.append((number, result))
            }
        }
        return result
    }

    private mutating func evaluate(
        _ command: TemplateCommand, _ dot: TemplateValue, _ final: TemplateValue?
    ) throws(TemplateExecutionError) -> TemplateValue {
        try spend(1 + command.length / 32)
        let first = command.arguments[0]
        switch first {
        case .field, .chain, .variable: return try path(first, dot, command.arguments.dropFirst(), final)
        case .identifier(_, let name, let function):
            at(first)
            return try call(function, name, command.arguments.dropFirst(), dot, final, at: .command(command))
        case .pipe(let pipe):
            try refuseArguments(command.arguments, final)
            return try evaluate(pipe, dot)
        case .dot, .null, .bool, .number, .string:
            at(first)
            try refuseArguments(command.arguments, final)
            if case .null = first { throw error("nil is not a command") }
            return try constant(first, dot)
        }
    }

    private mutating func refuseArguments(_ arguments: [TemplateOperand], _ final: TemplateValue?) throws(TemplateExecutionError) {
        if arguments.count > 1 || final != nil { throw error("can't give argument to non-function \(arguments[0].text)") }
    }

    private func constant(_ operand: TemplateOperand, _ dot: TemplateValue) throws(TemplateExecutionError) -> TemplateValue {
        switch operand {
        case .dot: return dot
        case .bool(_, let value): return .bool(value)
        case .string(_, _, let bytes): return .text(bytes)
        case .number(_, let number):
            if number.prefersFloat, let value = number.float { return .float(value) }
            guard let value = number.int else { throw error("\(number.text) overflows int") }
            return .integer(value, .int)
        default: return .null
        }
    }

    /// `.a.b`, `$x.a` and `(…).a`, with arguments where the last name is a method.
    private mutating func path(
        _ operand: TemplateOperand, _ dot: TemplateValue, _ arguments: Arguments, _ final: TemplateValue?
    ) throws(TemplateExecutionError) -> TemplateValue {
        at(operand)
        var receiver: TemplateValue
        var names: ArraySlice<[UInt8]>
        switch operand {
        case .field(_, let fields, let slot):
            if case .labels = dot, fields.count == 1, arguments.isEmpty, final == nil {
                return .text(context.slots[slot])
            }
            (receiver, names) = (dot, fields[...])
        case .variable(_, let fields, let number):
            try spend(variables.count / 64)
            receiver = variables.last { $0.number == number }?.value ?? .null
            names = fields.dropFirst()
            if names.isEmpty, !arguments.isEmpty || final != nil { throw error("can't give argument to non-function \(operand.text)") }
        case .chain(_, let inner, let fields):
            if case .null = inner { throw error("indirection through explicit nil in \(operand.text)") }
            receiver = try argument(inner, nil, dot)
            at(operand)
            names = fields[...]
        default: return .null
        }
        let last = names.count
        for (number, name) in names.enumerated() {
            let isLast = number + 1 == last
            receiver = try field(name, receiver, isFirst: number == 0, isLast ? arguments : [], isLast ? final : nil, dot)
        }
        return receiver
    }

    private mutating func field(
        _ name: [UInt8], _ receiver: TemplateValue, isFirst: Bool, _ arguments: Arguments, _ final: TemplateValue?,
        _ dot: TemplateValue
    ) throws(TemplateExecutionError) -> TemplateValue {
        var text: String { String(decoding: name, as: UTF8.self) }
        switch receiver {
        case .labels, .labelSet, .map:
            guard arguments.isEmpty, final == nil else { throw error("\(text) is not a method but has arguments") }
            do throws(TemplateFunction.Failure) { return try context.value(of: name, in: receiver) ?? .null } catch {
                throw self.error(error.reason)
            }
        case .record:
            guard let value = receiver.field(name) else { break }
            guard arguments.isEmpty, final == nil else { throw error("\(text) has arguments but cannot be invoked as function") }
            return value
        case .null:
            if isFirst { return .null }
            throw error("nil pointer evaluating interface {}.\(text)")
        case .bool, .integer, .float, .text, .time, .location, .list: break
        }
        if let method = TemplateFunction.method(text, of: receiver) {
            let values = try self.arguments(of: method, text, arguments, dot, final)
            do throws(TemplateFunction.Failure) { return try method.call([receiver] + values, &context) } catch {
                throw self.error("error calling \(text): \(error.reason)")
            }
        }
        throw error("can't evaluate field \(text) in type \(receiver.typeName)")
    }

    /// - Parameter command: the place of an error that the function itself throws.
    private mutating func call(
        _ function: TemplateFunction, _ name: String, _ arguments: Arguments, _ dot: TemplateValue, _ final: TemplateValue?,
        at command: Place
    ) throws(TemplateExecutionError) -> TemplateValue {
        try spend(1)
        if let decisive = function.shortCircuitsAt, !arguments.isEmpty {
            var value = TemplateValue.null
            for argument in arguments {
                value = try self.argument(argument, .any, dot)
                if value.isTrue == decisive { return value }
            }
            return final ?? value
        }
        let values = try self.arguments(of: function, name, arguments, dot, final)
        do throws(TemplateFunction.Failure) {
            for value in values { try context.spend(reading: value) }
            return try function.call(values, &context)
        } catch {
            if error.precedesCall { throw self.error(error.reason) }
            place = command
            throw self.error("error calling \(name): \(error.reason)")
        }
    }

    /// What a function or method is called with: as many values as it takes, each of the type that it asks for.
    private mutating func arguments(
        of function: TemplateFunction, _ text: String, _ arguments: Arguments, _ dot: TemplateValue, _ final: TemplateValue?
    ) throws(TemplateExecutionError) -> [TemplateValue] {
        let count = arguments.count + (final == nil ? 0 : 1)
        if function.rest != nil {
            guard count >= function.parameters.count else {
                throw error("wrong number of args for \(text): want at least \(function.parameters.count) got \(arguments.count)")
            }
        } else if count != function.parameters.count {
            throw error("wrong number of args for \(text): want \(function.parameters.count) got \(count)")
        }
        var values: [TemplateValue] = []
        values.reserveCapacity(count)
        for (index, argument) in arguments.enumerated() {
            values.append(try self.argument(argument, index < function.parameters.count ? function.parameters[index] : function.rest, dot))
        }
        if let final {
            let index = values.count
            values.append(try checked(final, index < function.parameters.count ? function.parameters[index] : function.rest))
        }
        return values
    }

    /// An argument for a parameter of type `type`; nil takes anything.
    private mutating func argument(
        _ operand: TemplateOperand, _ type: TemplateFunction.Parameter?, _ dot: TemplateValue
    ) throws(TemplateExecutionError) -> TemplateValue {
        at(operand)
        switch operand {
        case .dot: return try checked(dot, type)
        case .null:
            guard type == .any || type == nil else { throw error("cannot assign nil to \(type?.rawValue ?? "")") }
            return .null
        case .field, .variable, .chain:
            let value = try path(operand, dot, [], nil)
            return try checked(value, type)
        case .pipe(let pipe):
            // A complaint about the value is then placed where the evaluation ended, as in Go.
            let value = try evaluate(pipe, dot)
            return try checked(value, type)
        case .identifier(_, let name, let function):
            let value = try call(function, name, [], dot, nil, at: .operand(operand))
            return try checked(value, type)
        case .bool, .number, .string: break
        }
        switch (type, operand) {
        case (.any, _), (nil, _): return try constant(operand, dot)
        case (.string, .string(_, _, let bytes)): return .text(bytes)
        case (.string, _): throw error("expected string; found \(operand.text)")
        case (.bool, .bool(_, let value)): return .bool(value)
        case (.bool, _): throw error("expected bool; found \(operand.text)")
        case (.int, .number(_, let number)), (.duration, .number(_, let number)):
            guard let value = number.int else { throw error("expected integer; found \(operand.text)") }
            return .integer(value, type == .int ? .int : .duration)
        case (.int, _), (.duration, _): throw error("expected integer; found \(operand.text)")
        case (.float, .number(_, let number)):
            guard let value = number.float ?? number.int.map({ Double($0) }) else { throw error("expected float; found \(operand.text)") }
            return .float(value)
        case (.float, _): throw error("expected float; found \(operand.text)")
        case (.time?, _), (.location?, _):
            throw error("can't handle \(operand.text) for arg of type \(type?.rawValue ?? "")")
        }
    }

    /// A value where a parameter of type `type` is; Go converts nothing here.
    private func checked(_ value: TemplateValue, _ type: TemplateFunction.Parameter?) throws(TemplateExecutionError) -> TemplateValue {
        guard let type, type != .any else { return value }
        if case .null = value { throw error("invalid value; expected \(type.rawValue)") }
        guard value.typeName == type.rawValue else {
            throw error("wrong type for value; expected \(type.rawValue); got \(value.typeName)")
        }
        return value
    }
}
