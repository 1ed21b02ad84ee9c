import LogModel

/// Parses Grafana Alloy's configuration syntax (grafana.com/docs/alloy/latest/get-started/configuration-syntax).
public struct AlloyParser {
    public static let bytesMax = 4 << 20
    public static let depthMax = 64

    private let text: [UInt8]
    private var at = 0
    private var depth = 0

    /// Indents examples that were copied from a web page.
    private static let noBreakSpace = Array("\u{A0}".utf8)
    /// Longer ones first.
    private static let operators = ["==", "!=", "<=", ">=", "&&", "||", "+", "-", "*", "/", "%", "^", "<", ">"]

    /// - Throws: an error with the line number.
    public static func parse(_ text: String) throws(ConfigError) -> AlloyBlock {
        guard text.utf8.count <= bytesMax else { throw ConfigError("the file exceeds the maximum of \(bytesMax >> 20) MiB") }
        var parser = AlloyParser(text: Array(text.utf8))
        var file = AlloyBlock()
        try parser.body(of: &file)
        guard try parser.peek() == nil else { throw parser.expected("an attribute or a block") }
        return file
    }

    private init(text: [UInt8]) { self.text = text }

    private func error(_ reason: String) -> ConfigError { ConfigError("line \(1 + text.prefix(at).count { $0 == 0x0A }): \(reason)") }

    private func expected(_ what: String) -> ConfigError { error("invalid Alloy syntax: expected \(what)") }

    // MARK: Tokens

    /// Skips whitespace and comments, and returns the next byte.
    private mutating func peek() throws(ConfigError) -> UInt8? {
        while at < text.count {
            if Bytes.isSpace(text[at]) {
                at += 1
            } else if text[at...].starts(with: Self.noBreakSpace) {
                at += Self.noBreakSpace.count
            } else if text[at...].starts(with: "//".utf8) {
                at = text[at...].firstIndex(of: 0x0A) ?? text.count
            } else if text[at...].starts(with: "/*".utf8) {
                guard let end = text.withUnsafeBytes({ Bytes.find(Array("*/".utf8), in: $0, from: at + 2) }) else { throw expected("`*/`") }
                at = end + 2
            } else {
                return text[at]
            }
        }
        return nil
    }

    private mutating func skip(_ token: String) throws(ConfigError) -> Bool {
        guard try peek() != nil, text[at...].starts(with: token.utf8) else { return false }
        at += token.utf8.count
        return true
    }

    private mutating func require(_ token: String) throws(ConfigError) {
        guard try skip(token) else { throw expected("`\(token)`") }
    }

    /// Reads identifiers that are joined by dots, or a number.
    private mutating func word() throws(ConfigError) -> String? {
        guard let first = try peek(), Bytes.isNameByte(first) else { return nil }
        let start = at
        at = text[at...].firstIndex { !Bytes.isNameByte($0) && $0 != UInt8(ascii: ".") } ?? text.count
        return String(decoding: text[start..<at], as: UTF8.self)
    }

    private mutating func string() throws(ConfigError) -> String? {
        guard let quote = try peek(), quote == UInt8(ascii: "\"") || quote == UInt8(ascii: "`") else { return nil }
        var position = at
        let bytes: [UInt8]
        do throws(GoLiteral.Fault) { bytes = try GoLiteral.read(text, at: &position) } catch {
            throw self.error("invalid string: \(error.rawValue)")
        }
        at = position
        return String(decoding: bytes, as: UTF8.self)
    }

    private mutating func descend() throws(ConfigError) {
        depth += 1
        guard depth <= Self.depthMax else { throw error("the nesting exceeds the maximum of \(Self.depthMax) levels") }
    }

    // MARK: Blocks

    private mutating func body(of block: inout AlloyBlock) throws(ConfigError) {
        try descend()
        defer { depth -= 1 }
        var names: Set<String> = []
        while let name = try word() {
            if try skip("=") {
                guard names.insert(name).inserted else { throw error("the attribute `\(name)` is set twice") }
                block.attributes.append(AlloyBlock.Attribute(name: name, value: try expression()))
                continue
            }
            var inner = AlloyBlock()
            inner.name = name
            inner.label = try string()
            guard try skip("{") else { throw expected("`=` or `{` after `\(name)`") }
            try body(of: &inner)
            try require("}")
            block.blocks.append(inner)
        }
    }

    // MARK: Expressions

    private mutating func expression() throws(ConfigError) -> AlloyExpression {
        try descend()
        defer { depth -= 1 }
        var operands = [try operand()]
        var isSum = true
        while let symbol = try binaryOperator() {
            if symbol != "+" { isSum = false }
            operands.append(try operand())
        }
        if operands.count == 1 { return operands[0] }
        return isSum ? .sum(operands) : .other
    }

    private mutating func binaryOperator() throws(ConfigError) -> String? {
        for symbol in Self.operators where try skip(symbol) { return symbol }
        return nil
    }

    private mutating func operand() throws(ConfigError) -> AlloyExpression {
        let isNegative = try skip("-")
        let isNegated = try skip("!")
        var value = try primary()
        while true {
            if try skip("[") {
                _ = try expression()
                try require("]")
            } else if try skip(".") {
                guard try word() != nil else { throw expected("a name") }
            } else {
                break
            }
            value = .other
        }
        if isNegative, case .literal(let number) = value { return .literal("-" + number) }
        return isNegative || isNegated ? .other : value
    }

    private mutating func primary() throws(ConfigError) -> AlloyExpression {
        if let string = try string() { return .string(string) }
        if try skip("[") { return .array(try list(until: "]")) }
        if try skip("{") { return .object(try fields()) }
        if try skip("(") {
            let inner = try expression()
            try require(")")
            return inner
        }
        guard let word = try word() else { throw expected("a value") }
        if word == "null" { return .null }
        if word == "true" || word == "false" || word.utf8.first.map(Bytes.isDigit) == true { return .literal(word) }
        return try skip("(") ? .call(word, try list(until: ")")) : .reference(word)
    }

    private mutating func list(until end: String) throws(ConfigError) -> [AlloyExpression] {
        var elements: [AlloyExpression] = []
        while try !skip(end) {
            elements.append(try expression())
            if try skip(",") { continue }
            guard try skip(end) else { throw expected("`,` or `\(end)`") }
            break
        }
        return elements
    }

    private mutating func fields() throws(ConfigError) -> [AlloyBlock.Attribute] {
        var fields: [AlloyBlock.Attribute] = []
        var names: Set<String> = []
        while try !skip("}") {
            var name = try string()
            if name == nil { name = try word() }
            guard let name else { throw expected("a field name or `}`") }
            guard names.insert(name).inserted else { throw error("the field `\(name)` is set twice") }
            try require("=")
            fields.append(AlloyBlock.Attribute(name: name, value: try expression()))
            if try skip(",") { continue }
            guard try skip("}") else { throw expected("`,` or `}`") }
            break
        }
        return fields
    }
}
