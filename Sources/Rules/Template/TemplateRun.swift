import LogModel

/// One expansion of a template. It ends whatever the template says: steps, text and nesting are bounded.
struct TemplateRun {
    static let stepsMax = 100_000
    static let bytesMax = 64 << 10
    private static let callsMax = 32
    /// Nested blocks, counted through all calls: each takes room on the stack.
    private static let depthMax = 256
    /// Bytes of text that cost one step to read or to make.
    private static let bytesPerStep = 64
    /// Go's templates begin with the definitions of `$labels` and its like, which count in the columns that errors name.
    private static let definitionsCount = 112

    private enum Flow { case on, leave, next }

    private let tree: TemplateTree
    private let name: String
    private let text: String
    private var scope: [(name: String, value: TemplateValue)]
    private(set) var output = ""
    private var steps = 0
    private var calls = 0
    private var depth = 0
    private var template: String
    private var place = TemplatePlace()
    let data: AlertData
    let answers: [String: AlertTemplate.Answer]

    init(_ tree: TemplateTree, name: String, text: String, data: AlertData, answers: [String: AlertTemplate.Answer]) {
        self.tree = tree
        self.name = name
        self.text = text
        self.data = data
        self.answers = answers
        template = name
        scope = [
            ("$", .alert), ("$labels", .labels(data.labels)), ("$externalLabels", .labels(data.externalLabels)),
            ("$value", .number(data.value)),
        ]
    }

    mutating func run() throws(TemplateHalt) { _ = try walk(tree.body, .alert) }

    /// `__alert_T:1:115: executing "__alert_T" at <.Foo>: can't evaluate field Foo`
    private func failure(_ reason: String) -> TemplateHalt {
        let before = text.utf8.prefix(place.offset)
        let lines = before.reduce(1) { $0 + ($1 == 0x0A ? 1 : 0) }
        let column = lines == 1 ? place.offset + Self.definitionsCount : before.reversed().prefix { $0 != 0x0A }.count
        return .failed("\(name):\(lines):\(column): executing \(GoQuote.quoted(template)) at <\(place.text)>: \(reason)")
    }

    private mutating func spend(_ units: Int = 1) throws(TemplateHalt) {
        steps += units
        if steps > Self.stepsMax { throw failure("template takes too long: more than \(Self.stepsMax) steps") }
    }

    /// Pays for passing values to a function, or to a method if `function` is nil.
    private mutating func spend(passing values: [TemplateValue], to function: String?) throws(TemplateHalt) {
        let takesText = function.map(GoBuiltin.delegated.contains) ?? true
        for value in values {
            switch value {
            case .text(let text): try spend(text.utf8.count / Self.bytesPerStep)
            case _ where takesText: try spend(TemplateFunction.text(value).utf8.count / Self.bytesPerStep)
            case .samples(let samples): try spend(function == "sortByLabel" ? samples.count : samples.count / 64)
            default: break
            }
        }
        // A short pattern can compile to a large program.
        if function == "match" || function == "reReplaceAll", case .text(let pattern) = values.first {
            try spend(((try? Regex2(pattern))?.programSize ?? 0) / 64)
        }
    }

    private mutating func write(_ text: String) throws(TemplateHalt) {
        output += text
        if output.utf8.count > Self.bytesMax { throw failure("template makes too much text: more than \(Self.bytesMax) bytes") }
    }

    // MARK: statements

    private mutating func walk(_ nodes: [TemplateNode], _ dot: TemplateValue) throws(TemplateHalt) -> Flow {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMax else { throw failure("template nests too deeply: more than \(Self.depthMax) levels") }
        for node in nodes {
            try spend()
            switch node {
            case .text(let text): try write(text)
            case .output(let pipe):
                let value = try evaluate(pipe, dot)
                if pipe.variables.isEmpty { try write(TemplateFunction.text(value, isAlone: true)) }
            case .branch(let kind, let pipe, let body, let otherwise):
                let count = scope.count
                let flow = try walk(kind, pipe, body, otherwise, dot)
                scope.removeSubrange(min(count, scope.count)...)
                if flow != .on { return flow }
            case .call(let place, let name, let pipe): try call(place, name, pipe, dot)
            case .leave: return .leave
            case .next: return .next
            }
        }
        return .on
    }

    private mutating func walk(
        _ kind: TemplateNode.Branch, _ pipe: TemplatePipe, _ body: [TemplateNode], _ otherwise: [TemplateNode], _ dot: TemplateValue
    ) throws(TemplateHalt) -> Flow {
        // What `range` declares are its elements.
        var plain = pipe
        if kind == .range { plain.variables = [] }
        let value = try evaluate(plain, dot)
        guard kind == .range else {
            return value.isTrue ? try walk(body, kind == .with ? value : dot) : try walk(otherwise, dot)
        }
        let elements = try elements(of: value)
        for (key, element) in elements {
            let count = scope.count
            let values = pipe.variables.count == 2 ? [key, element] : [element]
            for (name, value) in zip(pipe.variables, values) {
                if pipe.isAssignment { try set(name, value) } else { scope.append((name, value)) }
            }
            let flow = try walk(body, element)
            scope.removeSubrange(min(count, scope.count)...)
            if flow == .leave { return .on }
        }
        return elements.isEmpty ? try walk(otherwise, dot) : .on
    }

    private mutating func elements(of value: TemplateValue) throws(TemplateHalt) -> [(TemplateValue, TemplateValue)] {
        switch value {
        case .labels(let labels):
            try spend(labels.count)
            return labels.pairs.map { (.text($0.name), .text($0.value)) }
        case .samples(let samples):
            try spend(samples.count)
            return samples.enumerated().map { (.integer(Int64($0)), .sample($1)) }
        case .arguments(let values):
            try spend(values.count)
            return values.enumerated().map { (.text("arg\($0)"), $1) }
        case .integer(let count):
            try spend(Int(clamping: min(max(0, count), Int64(Self.stepsMax) + 1)))
            return (0..<max(0, count)).map { (.integer($0), .integer($0)) }
        case .null: return []
        default: throw failure("range can't iterate over \(TemplateFunction.text(value))")
        }
    }

    private mutating func set(_ name: String, _ value: TemplateValue) throws(TemplateHalt) {
        try spend(scope.count / 64)
        if let known = scope.lastIndex(where: { $0.name == name }) { scope[known].value = value }
    }

    private mutating func call(_ place: TemplatePlace, _ name: String, _ pipe: TemplatePipe?, _ dot: TemplateValue) throws(TemplateHalt) {
        self.place = place
        guard let body = tree.definitions[name] else { throw failure("template \(GoQuote.quoted(name)) not defined") }
        guard calls < Self.callsMax else { throw failure("exceeded maximum template depth (\(Self.callsMax))") }
        var value = TemplateValue.null
        if let pipe { value = try evaluate(pipe, dot) }
        let outer = (scope, template)
        calls += 1
        (scope, template) = ([("$", value)], name)
        _ = try walk(body, value)
        (scope, template) = outer
        calls -= 1
    }

    // MARK: expressions

    private mutating func evaluate(_ pipe: TemplatePipe, _ dot: TemplateValue) throws(TemplateHalt) -> TemplateValue {
        var value: TemplateValue?
        for command in pipe.commands { value = try evaluate(command, dot, last: value) }
        let result = value ?? .null
        for name in pipe.variables { if pipe.isAssignment { try set(name, result) } else { scope.append((name, result)) } }
        place = pipe.place
        return result
    }

    /// - Parameter last: what the command before it in the pipeline has answered: its last argument.
    private mutating func evaluate(
        _ command: TemplateCommand, _ dot: TemplateValue, last: TemplateValue?
    ) throws(TemplateHalt) -> TemplateValue {
        try spend(1 + command.place.text.utf8.count / Self.bytesPerStep)
        let first = command.operands[0]
        let rest = command.operands.dropFirst()
        if case .function(let name) = first.kind, first.fields.isEmpty { return try call(name, command, Array(rest), dot, last) }
        let value = try evaluate(first, dot, arguments: Array(rest), last: last)
        return value
    }

    private mutating func evaluate(_ operand: TemplateOperand, _ dot: TemplateValue) throws(TemplateHalt) -> TemplateValue {
        if case .function(let name) = operand.kind, operand.fields.isEmpty {
            return try call(name, TemplateCommand(place: operand.place, operands: [operand]), [], dot, nil)
        }
        return try evaluate(operand, dot, arguments: [], last: nil)
    }

    private mutating func evaluate(
        _ operand: TemplateOperand, _ dot: TemplateValue, arguments: [TemplateOperand], last: TemplateValue?
    ) throws(TemplateHalt) -> TemplateValue {
        place = operand.place
        var value: TemplateValue
        switch operand.kind {
        case .dot: value = dot
        case .null: throw failure("nil is not a command")
        case .value(let constant): value = constant
        case .variable(let name):
            try spend(scope.count / 64)
            value = scope.last { $0.name == name }?.value ?? .null
        case .pipe(let pipe): value = try evaluate(pipe, dot)
        case .function(let name): value = try call(name, TemplateCommand(place: operand.place, operands: [operand]), [], dot, nil)
        }
        place = operand.place
        if case .time(let time) = value, !operand.fields.isEmpty {
            var values: [TemplateValue] = []
            for argument in arguments { values.append(try evaluate(argument, dot)) }
            if let last { values.append(last) }
            try spend(passing: values, to: nil)
            return try checked { () throws(TemplateFailure) in try GoBuiltin.method(of: time, operand.fields, values) }
        }
        if !arguments.isEmpty || last != nil { throw failure("can't give argument to non-function \(operand.place.text)") }
        for field in operand.fields { value = try self.field(field, of: value) }
        return value
    }

    private func field(_ name: String, of value: TemplateValue) throws(TemplateHalt) -> TemplateValue {
        switch (value, name) {
        case (.alert, "Labels"): return .labels(data.labels)
        case (.alert, "ExternalLabels"): return .labels(data.externalLabels)
        case (.alert, "ExternalURL"): return .text(data.externalURL)
        case (.alert, "Value"): return .number(data.value)
        case (.sample(let sample), "Labels"): return .labels(sample.labels)
        case (.sample(let sample), "Value"): return .number(sample.value)
        case (.labels(let labels), _): return .text(labels[name] ?? "")
        case (.arguments(let values), _):
            guard name.hasPrefix("arg"), let index = Int(name.dropFirst(3)), values.indices.contains(index) else { return .null }
            return values[index]
        case (.null, _): throw failure("nil data; no entry for key \(GoQuote.quoted(name))")
        default: throw failure("can't evaluate field \(name) in type \(value.typeName)")
        }
    }

    private mutating func call(
        _ name: String, _ command: TemplateCommand, _ operands: [TemplateOperand], _ dot: TemplateValue, _ last: TemplateValue?
    ) throws(TemplateHalt) -> TemplateValue {
        try spend()
        var values: [TemplateValue] = []
        for operand in operands {
            if case .null = operand.kind { values.append(.null) } else { values.append(try evaluate(operand, dot)) }
            // These two look no further than they must.
            if name == "and" && !values[values.count - 1].isTrue || name == "or" && values[values.count - 1].isTrue {
                return values[values.count - 1]
            }
        }
        if let last { values.append(last) }
        place = command.place
        try spend(passing: values, to: name)
        if name == "query" {
            guard values.count == 1, case .text(let query) = values[0] else { throw failure("query wants one text") }
            switch answers[query] {
            case nil: throw .needs(query: query)
            case .samples(let samples): return .samples(samples)
            case .failed(let reason): throw failure("error calling query: \(reason)")
            }
        }
        let data = data
        return try checked(name) { () throws(TemplateFailure) in try TemplateFunction.call(name, values, data) }
    }

    private mutating func checked(
        _ name: String? = nil, _ body: () throws(TemplateFailure) -> TemplateValue
    ) throws(TemplateHalt) -> TemplateValue {
        let value: TemplateValue
        do throws(TemplateFailure) {
            value = try body()
            if case .text(let text) = value { try spendBytes(text.utf8.count) }
        } catch { throw failure(error.isOfArguments || name == nil ? error.reason : "error calling \(name ?? ""): \(error.reason)") }
        if case .text(let text) = value { try spend(text.utf8.count / Self.bytesPerStep) }
        return value
    }

    private func spendBytes(_ count: Int) throws(TemplateFailure) {
        if count > Self.bytesMax { throw TemplateFailure("template makes too much text: more than \(Self.bytesMax) bytes") }
    }
}

/// The reason that a function gives.
struct TemplateFailure: Error {
    var reason: String
    /// The call itself is wrong, not what came of it.
    var isOfArguments = false

    init(_ reason: String, isOfArguments: Bool = false) {
        self.reason = reason
        self.isOfArguments = isOfArguments
    }
}
