/// What a template writes when it succeeds, in terms of the texts that it copies. Query planners use it.
public indirect enum TemplateOutput: Sendable {
    case text([UInt8])
    case field(String)
    /// `__line__`
    case line
    /// Some time in this layout.
    case time(layout: [UInt8])
    case sequence([TemplateOutput])
    /// Without the white space at both ends.
    case trimmed(TemplateOutput)
    case withoutSuffix([UInt8], TemplateOutput)
    /// Some part of it, perhaps padded with spaces.
    case excerpt(TemplateOutput)
    /// With letters in another case.
    case recased(TemplateOutput)
    /// The first one if the field is not empty, else the second. Without a field, either of them.
    case choice(ifSet: String?, TemplateOutput, TemplateOutput)

    /// Nil if the nodes write anything else.
    ///
    /// - Parameter dot: the value of `with`; nil: the labels.
    init?(_ nodes: [TemplateNode], dot: TemplateOutput? = nil) {
        let parts = nodes.compactMap { Self.of($0, dot: dot) }
        guard parts.count == nodes.count else { return nil }
        self = parts.count == 1 ? parts[0] : .sequence(parts)
    }

    private var fieldName: String? { if case .field(let name) = self { name } else { nil } }

    private var constant: [UInt8]? { if case .text(let bytes) = self { bytes } else { nil } }

    private static func of(_ node: TemplateNode, dot: TemplateOutput?) -> TemplateOutput? {
        switch node {
        case .text(let bytes): return .text(bytes)
        case .action(let pipe): return of(pipe, dot: dot)
        case .branch(let branch) where branch.kind != .range && branch.pipe.declarations.isEmpty:
            let value = of(branch.pipe, dot: dot)
            // Each dot repeats the value of `with`, so nested ones could grow exponentially.
            guard branch.kind == .when || value?.isLeaf == true,
                let body = TemplateOutput(branch.body, dot: branch.kind == .with ? value : dot),
                let otherwise = TemplateOutput(branch.otherwise, dot: dot)
            else { return nil }
            return .choice(ifSet: value?.fieldName ?? fieldUnequalToEmpty(branch.pipe, dot: dot), body, otherwise)
        case .branch, .template, .breakLoop, .continueLoop: return nil
        }
    }

    /// `log` of `ne .log ""`.
    private static func fieldUnequalToEmpty(_ pipe: TemplatePipe, dot: TemplateOutput?) -> String? {
        guard pipe.commands.count == 1, case let arguments = pipe.commands[0].arguments, arguments.count == 3,
            case .identifier(_, "ne", _) = arguments[0], of(arguments[2], dot: dot)?.constant == []
        else { return nil }
        return of(arguments[1], dot: dot)?.fieldName
    }

    private static func of(_ pipe: TemplatePipe, dot: TemplateOutput?) -> TemplateOutput? {
        guard pipe.declarations.isEmpty else { return nil }
        // Empty for the first command.
        var piped: [TemplateOutput?] = []
        for command in pipe.commands {
            guard let first = command.arguments.first else { return nil }
            let arguments = command.arguments.dropFirst().map { of($0, dot: dot) } + piped
            if arguments.isEmpty {
                piped = [of(first, dot: dot)]
            } else if case .identifier(_, let name, _) = first {
                piped = [call(name, arguments)]
            } else {
                return nil
            }
        }
        return piped.first ?? nil
    }

    private static func of(_ operand: TemplateOperand, dot: TemplateOutput?) -> TemplateOutput? {
        switch operand {
        case .string(_, _, let bytes): .text(bytes)
        case .field(_, let names, _) where names.count == 1 && dot == nil: .field(String(decoding: names[0], as: UTF8.self))
        case .dot: dot
        case .identifier(_, "__line__", _): .line
        case .pipe(let pipe): of(pipe, dot: dot)
        default: nil
        }
    }

    /// - Parameter arguments: at least one; nil for each that is not a known text.
    private static func call(_ name: String, _ arguments: [TemplateOutput?]) -> TemplateOutput? {
        let first = arguments[0]
        let last = arguments[arguments.count - 1]
        switch (name, arguments.count) {
        case ("trim", 1), ("TrimSpace", 1): return last.map(trimmed)
        case ("lower", 1), ("upper", 1), ("title", 1), ("ToLower", 1), ("ToUpper", 1): return last.map(recased)
        case ("trunc", 2), ("substr", 3), ("alignLeft", 2), ("alignRight", 2), ("trimPrefix", 2), ("trimAll", 2): return last.map(excerpt)
        case ("trimSuffix", 2): return first?.constant.flatMap { suffix in last.map { withoutSuffix(suffix, $0) } }
        case ("date", 2): return first?.constant.map { time(layout: $0) }
        case ("printf", _): return first?.constant.flatMap { formatted($0, arguments.dropFirst()) }
        case ("or", 2):
            guard let first, let last else { return nil }
            return .choice(ifSet: first.fieldName, first, last)
        case ("default", 2):
            // The default is evaluated in any case, so it must not be able to fail.
            guard let first, let last, first.isLeaf else { return nil }
            return .choice(ifSet: last.fieldName, last, first)
        default: return nil
        }
    }

    private var isLeaf: Bool {
        switch self {
        case .text, .field, .line: true
        default: false
        }
    }

    /// `printf` with one `%s` or `%v` for each argument, which may have a width and a precision.
    private static func formatted(_ format: [UInt8], _ arguments: ArraySlice<TemplateOutput?>) -> TemplateOutput? {
        let pieces = format.split(separator: UInt8(ascii: "%"), omittingEmptySubsequences: false)
        guard pieces.count == arguments.count + 1 else { return nil }
        var parts = [text(Array(pieces[0]))]
        for (piece, argument) in zip(pieces.dropFirst(), arguments) {
            let unflagged = piece.drop { $0 == UInt8(ascii: "-") }
            let rest = unflagged.drop(while: ".0123456789".utf8.contains)
            // A leading zero pads with zeros.
            guard let argument, unflagged.first != UInt8(ascii: "0"), let verb = rest.first, "sv".utf8.contains(verb) else { return nil }
            parts += [excerpt(argument), text(Array(rest.dropFirst()))]
        }
        return .sequence(parts)
    }
}
