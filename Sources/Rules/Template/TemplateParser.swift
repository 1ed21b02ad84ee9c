import LogModel

/// Puts the pieces of a template together.
struct TemplateParser {
    private static let depthMax = 64

    private let name: String
    private let text: [UInt8]
    private let tokens: [TemplateToken]
    private var at = 0
    private var variables: [String]
    private var tree = TemplateTree()
    private var depth = 0
    private var ranges = 0

    /// - Parameter variables: those that are there from the first.
    static func tree(_ text: String, name: String, variables: [String]) throws(TemplateMistake) -> TemplateTree {
        var parser = TemplateParser(
            name: name, text: Array(text.utf8), tokens: try TemplateLexer.tokens(text, name: name), variables: ["$"] + variables)
        while parser.token.kind != .end {
            let (nodes, stop) = try parser.nodes()
            parser.tree.body += nodes
            if let stop { throw parser.mistake("unexpected {{\(stop)}}") }
        }
        return parser.tree
    }

    private init(name: String, text: [UInt8], tokens: [TemplateToken], variables: [String]) {
        self.name = name
        self.text = text
        self.tokens = tokens
        self.variables = variables
    }

    private var token: TemplateToken { tokens[min(at, tokens.count - 1)] }

    private func mistake(_ message: String) -> TemplateMistake {
        TemplateMistake(message: "template: \(name):\(tokens[max(0, min(at, tokens.count) - 1)].line): \(message)")
    }

    private func shown(_ token: TemplateToken) -> String {
        switch token.kind {
        case .end: "EOF"
        case .close: "\"}}\""
        default: "<\(String(decoding: text[token.range], as: UTF8.self))>"
        }
    }

    private func place(from start: TemplateToken) -> TemplatePlace {
        let end = tokens[max(0, at - 1)].range.upperBound
        let range = start.range.lowerBound..<max(start.range.lowerBound, end)
        return TemplatePlace(offset: range.lowerBound, text: String(decoding: text[range], as: UTF8.self))
    }

    private mutating func expectClose(_ context: String) throws(TemplateMistake) {
        guard token.kind == .close else { throw mistake("unexpected \(shown(token)) in \(context)") }
        at += 1
    }

    /// Up to `{{end}}`, `{{else}}` or the end of the text; which it was.
    private mutating func nodes() throws(TemplateMistake) -> ([TemplateNode], stop: String?) {
        depth += 1
        defer { depth -= 1 }
        if depth > Self.depthMax { throw mistake("nested more than \(Self.depthMax) deep") }
        var nodes: [TemplateNode] = []
        while true {
            switch token.kind {
            case .end: return (nodes, nil)
            case .text(let text):
                nodes.append(.text(text))
                at += 1
            default:
                at += 1
                guard case .word(let word) = token.kind else {
                    nodes.append(.output(try pipe("command")))
                    continue
                }
                switch word {
                case "end":
                    at += 1
                    try expectClose("end")
                    return (nodes, "end")
                case "else":
                    at += 1
                    // `{{else if …}}` is read by who opened the branch.
                    if !token.isWord("if") && !token.isWord("with") { try expectClose("else") }
                    return (nodes, "else")
                case "if", "with", "range":
                    at += 1
                    nodes.append(try branch(TemplateNode.Branch(rawValue: word) ?? .if))
                case "break", "continue":
                    at += 1
                    if ranges == 0 { throw mistake("{{\(word)}} outside {{range}}") }
                    try expectClose("{{\(word)}}")
                    nodes.append(word == "break" ? .leave : .next)
                case "define": try definition()
                case "template", "block": nodes.append(try call(isBlock: word == "block"))
                default: nodes.append(.output(try pipe("command")))
                }
            }
        }
    }

    private mutating func branch(_ kind: TemplateNode.Branch) throws(TemplateMistake) -> TemplateNode {
        let scope = variables.count
        defer { variables.removeSubrange(scope...) }
        let pipe = try pipe(kind.rawValue)
        ranges += kind == .range ? 1 : 0
        var (body, stop) = try nodes()
        ranges -= kind == .range ? 1 : 0
        var otherwise: [TemplateNode] = []
        if stop == "else" {
            if let inner = token.isWord("if") ? TemplateNode.Branch.if : token.isWord("with") ? .with : nil {
                at += 1
                depth += 1
                defer { depth -= 1 }
                if depth > Self.depthMax { throw mistake("nested more than \(Self.depthMax) deep") }
                return .branch(kind, pipe, body, otherwise: [try branch(inner)])
            }
            (otherwise, stop) = try nodes()
            if stop == "else" { throw mistake("expected end; found {{else}}") }
        }
        guard stop != nil else { throw mistake("unexpected EOF") }
        return .branch(kind, pipe, body, otherwise: otherwise)
    }

    private mutating func name(_ context: String) throws(TemplateMistake) -> String {
        guard case .string(let name) = token.kind else { throw mistake("unexpected \(shown(token)) in \(context)") }
        at += 1
        return name
    }

    private mutating func definition() throws(TemplateMistake) {
        at += 1
        let name = try name("define clause")
        try expectClose("define clause")
        try define(name)
    }

    private mutating func define(_ name: String) throws(TemplateMistake) {
        // A definition sees no variables of the text around it.
        let outer = (variables, ranges)
        (variables, ranges) = (["$"], 0)
        // Also after an error: enclosing blocks remove their variables.
        defer { (variables, ranges) = outer }
        let (body, stop) = try nodes()
        guard stop == "end" else { throw mistake(stop == nil ? "unexpected EOF" : "unexpected {{else}} in define clause") }
        tree.definitions[name] = body
    }

    private mutating func call(isBlock: Bool) throws(TemplateMistake) -> TemplateNode {
        let start = token
        at += 1
        let context = isBlock ? "block clause" : "template clause"
        let name = try name(context)
        var argument: TemplatePipe?
        if token.kind == .close { at += 1 } else { argument = try pipe(context) }
        if isBlock { try define(name) }
        return .call(place(from: start), name: name, argument)
    }

    // MARK: pipelines

    /// - Parameter end: what ends it, and is taken.
    private mutating func pipe(_ context: String, end: TemplateToken.Kind = .close) throws(TemplateMistake) -> TemplatePipe {
        depth += 1
        defer { depth -= 1 }
        if depth > Self.depthMax { throw mistake("nested more than \(Self.depthMax) deep") }
        let start = token
        var pipe = TemplatePipe()
        try declarations(context, &pipe)
        while token.kind != end {
            pipe.commands.append(try command())
            if token.isSign("|") {
                at += 1
                if token.kind == end { throw mistake("missing value for \(context)") }
            } else if token.kind != end {
                throw mistake("unexpected \(shown(token)) in operand")
            }
        }
        pipe.place = place(from: start)
        at += 1
        if pipe.commands.isEmpty { throw mistake("missing value for \(context)") }
        for (index, command) in pipe.commands.enumerated().dropFirst() {
            switch command.operands[0].kind {
            case .dot where command.operands[0].fields.isEmpty, .value, .null:
                throw mistake("non executable command in pipeline stage \(index + 1)")
            default: break
            }
        }
        variables += pipe.isAssignment ? [] : pipe.variables
        return pipe
    }

    private mutating func declarations(_ context: String, _ pipe: inout TemplatePipe) throws(TemplateMistake) {
        func variable(_ offset: Int) -> String? {
            guard at + offset < tokens.count, case .variable(let name) = tokens[at + offset].kind else { return nil }
            return name
        }
        func isSign(_ offset: Int, _ signs: [String]) -> Bool {
            at + offset < tokens.count && signs.contains { tokens[at + offset].isSign($0) }
        }
        guard let first = variable(0) else { return }
        if isSign(1, [",", ":=", "="]) {
            var width = 1
            pipe.variables = [first]
            if isSign(1, [","]) {
                guard context == "range" else { throw mistake("too many declarations in \(context)") }
                guard let second = variable(2), isSign(3, [":=", "="]) else { throw mistake("range can only initialize variables") }
                pipe.variables.append(second)
                width = 3
            }
            pipe.isAssignment = isSign(width, ["="])
            for name in pipe.variables where pipe.isAssignment && !variables.contains(name) {
                throw mistake("undefined variable \(GoQuote.quoted(name))")
            }
            at += width + 1
        }
    }

    private mutating func command() throws(TemplateMistake) -> TemplateCommand {
        let start = token
        var command = TemplateCommand()
        while let operand = try operand() { command.operands.append(operand) }
        if command.operands.isEmpty { throw mistake("unexpected \(shown(token)) in command") }
        command.place = place(from: start)
        return command
    }

    private mutating func operand() throws(TemplateMistake) -> TemplateOperand? {
        let start = token
        let kind: TemplateOperand.Kind
        var fields: [String] = []
        switch token.kind {
        case .dot: kind = .dot
        case .field(let name):
            kind = .dot
            fields = [name]
        case .variable(let name):
            guard variables.contains(name) else { throw mistake("undefined variable \(GoQuote.quoted(name))") }
            kind = .variable(name)
        case .string(let text): kind = .value(.text(text))
        case .number(let text):
            guard let value = Self.number(text) else { throw mistake("bad number syntax: \(GoQuote.quoted(text))") }
            kind = .value(value)
        case .word("true"), .word("false"): kind = .value(.bool(token.isWord("true")))
        case .word("nil"): kind = .null
        case .word(let name):
            guard TemplateFunction.names.contains(name) else { throw mistake("function \(GoQuote.quoted(name)) not defined") }
            kind = .function(name)
        case .sign("("):
            at += 1
            kind = .pipe(try pipe("parenthesized pipeline", end: .sign(")")))
            at -= 1
        default: return nil
        }
        at += 1
        while case .field(let name) = token.kind, !token.followsSpace {
            if case .value = kind { throw mistake("unexpected . after term \(GoQuote.quoted(place(from: start).text))") }
            fields.append(name)
            at += 1
        }
        return TemplateOperand(place: place(from: start), kind: kind, fields: fields)
    }

    private static func number(_ text: String) -> TemplateValue? {
        let bare = text.filter { $0 != "_" }
        if let value = Int64(bare) { return .integer(value) }
        let isNegative = bare.hasPrefix("-")
        let digits = (isNegative || bare.hasPrefix("+") ? String(bare.dropFirst()) : bare).lowercased()
        for (prefix, radix) in [("0x", 16), ("0o", 8), ("0b", 2)] where digits.hasPrefix(prefix) {
            return Int64(digits.dropFirst(2), radix: radix).map { .integer(isNegative ? -$0 : $0) }
        }
        guard let value = Double(bare), value.isFinite, !digits.contains("n"), !digits.contains("p") else { return nil }
        return .number(value)
    }
}
