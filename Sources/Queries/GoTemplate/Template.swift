import LogModel

/// A compiled template of Go's text/template.
///
///     try Template(parsing: "{{.level | upper}}: {{__line__}}", name: "line", dialect: .logQL)
///
/// Compile once, execute many times. Whatever the template says, an execution ends: work, text and nesting are bounded.
public struct Template: Sendable {
    /// A piece of a template that needs no evaluation.
    @usableFromInline enum Piece: Sendable {
        case text([UInt8])
        case field(slot: Int)
    }

    /// Longest text of a template, in bytes.
    static let textMax = 128 << 10
    /// Bounds the depth of an ``output``, which is walked recursively.
    private static let analyzedBytesMax = 1 << 10

    /// The labels that the template reads by name; a slot is an index into them.
    public let fieldNames: [String]
    /// The template also reads labels it does not name: `{{.}}`, `{{range .}}`.
    public let readsAllLabels: Bool
    public let readsLine: Bool
    public let readsTime: Bool
    /// Whether it may read the current time. `date` does when its argument is not a time.
    public let readsClock: Bool
    /// False if it succeeds for any label values, within the limits on its output.
    public let canFail: Bool
    @usableFromInline let pieces: [Piece]?
    @usableFromInline let outputBytesMax: Int
    private let program: TemplateProgram

    /// - Parameter name: the name that errors use.
    /// - Throws: ``TemplateSyntaxError`` in Go's words: `template: line:1: unclosed action`.
    public init(parsing text: String, name: String, dialect: TemplateDialect) throws(TemplateSyntaxError) {
        guard text.utf8.count <= Self.textMax else {
            throw TemplateSyntaxError("template: \(name):1: text is longer than \(Self.textMax) bytes")
        }
        var parser = TemplateParser(text, name: name, dialect: dialect)
        let body = try parser.parse()
        program = TemplateProgram(name: name, text: text, dialect: dialect, body: body, parser: parser)
        fieldNames = parser.fieldNames
        readsAllLabels = parser.readsAllLabels
        (readsLine, readsTime) = (parser.calls.contains("__line__"), parser.calls.contains("__timestamp__"))
        readsClock = !parser.calls.isDisjoint(with: ["now", "date", "dateInZone"])
        canFail = body.contains(where: \.canFail)
        pieces = Self.pieces(body)
        outputBytesMax = dialect.outputBytesMax
    }

    /// The template has only text and `{{.name}}`.
    public var isPlain: Bool { pieces != nil }

    /// Nil if it computes text instead of copying it, or is too long to analyze.
    public var output: TemplateOutput? { program.text.count <= Self.analyzedBytesMax ? TemplateOutput(program.body) : nil }

    /// Nil unless it only computes with numbers.
    public var arithmetic: TemplateArithmetic? { TemplateArithmetic(program.body) }

    private static func pieces(_ nodes: [TemplateNode]) -> [Piece]? {
        var pieces: [Piece] = []
        for node in nodes {
            switch node {
            case .text(let bytes): pieces.append(.text(bytes))
            case .action(let pipe):
                guard pipe.declarations.isEmpty, pipe.commands.count == 1, pipe.commands[0].arguments.count == 1,
                    case .field(_, let names, let slot) = pipe.commands[0].arguments[0], names.count == 1
                else { return nil }
                pieces.append(.field(slot: slot))
            default: return nil
            }
        }
        return pieces
    }

    /// Appends what the template makes of one line to `output`.
    ///
    /// - Parameters:
    ///   - timestamp: nanoseconds since 1970, for `__timestamp__`.
    ///   - field: appends the value of the label `fieldNames[slot]` to the buffer; false, appending nothing, when it is missing.
    ///   - allLabels: every label of the line; called only if ``readsAllLabels``.
    ///   - buffers: keep them for the next line.
    /// - Returns: the steps that the execution used.
    /// - Throws: ``TemplateExecutionError``; `output` is then as it was.
    @discardableResult @inlinable
    public func execute(
        line: UnsafeRawBufferPointer, timestamp: Timestamp, field: (Int, inout [UInt8]) -> Bool, allLabels: () -> [Label],
        buffers: inout TemplateBuffers, into output: inout [UInt8]
    ) throws(TemplateExecutionError) -> Int {
        guard let pieces else {
            return try evaluate(line: line, timestamp: timestamp, field: field, allLabels: allLabels, buffers: &buffers, into: &output)
        }
        let start = output.count
        for piece in pieces {
            switch piece {
            case .text(let bytes): output.append(contentsOf: bytes)
            case .field(let slot): _ = field(slot, &output)
            }
            if output.count - start > outputBytesMax {
                output.removeSubrange(start...)
                throw outputTooLong
            }
        }
        return pieces.count + (output.count - start) / TemplateContext.bytesPerStep
    }

    /// The same with buffers of its own.
    @discardableResult
    public func execute(
        line: UnsafeRawBufferPointer, timestamp: Timestamp, field: (Int, inout [UInt8]) -> Bool, allLabels: () -> [Label],
        into output: inout [UInt8]
    ) throws(TemplateExecutionError) -> Int {
        var buffers = TemplateBuffers()
        return try execute(line: line, timestamp: timestamp, field: field, allLabels: allLabels, buffers: &buffers, into: &output)
    }

    /// Returns the text that the template makes of `data`, which is its dot.
    ///
    /// - Parameter host: state for the dialect's own functions, which find it in ``TemplateContext/host``.
    public func execute(data: TemplateValue, host: AnyObject? = nil) throws(TemplateExecutionError) -> [UInt8] {
        var run = TemplateMachine(TemplateContext(program: program, host: host))
        try run.run(data, program)
        return run.output
    }

    @usableFromInline var outputTooLong: TemplateExecutionError {
        let reason = TemplateFunction.Failure(bytesMax: outputBytesMax).reason
        return TemplateExecutionError("template: \(program.name): \(reason)", steps: outputBytesMax / TemplateContext.bytesPerStep)
    }

    @usableFromInline func evaluate(
        line: UnsafeRawBufferPointer, timestamp: Timestamp, field: (Int, inout [UInt8]) -> Bool, allLabels: () -> [Label],
        buffers: inout TemplateBuffers, into output: inout [UInt8]
    ) throws(TemplateExecutionError) -> Int {
        if readsLine { buffers.line.append(contentsOf: line) }
        while buffers.slots.count < fieldNames.count { buffers.slots.append([]) }
        for slot in fieldNames.indices { _ = field(slot, &buffers.slots[slot]) }
        var run = TemplateMachine(TemplateContext(program: program))
        run.context.timestamp = timestamp
        if readsAllLabels { run.context.labels = TemplateValue.members(of: Labels(allLabels())) }
        swap(&run.context.buffers, &buffers)
        swap(&run.output, &output)
        defer {
            swap(&run.output, &output)
            swap(&run.context.buffers, &buffers)
            buffers.clear(slots: fieldNames.count)
        }
        try run.run(.labels, program)
        return run.context.steps
    }
}
