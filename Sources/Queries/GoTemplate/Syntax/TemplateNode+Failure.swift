extension TemplateNode {
    /// False if the node succeeds for any label values, within the limits on its output. Such a node need not run when nothing reads its text.
    var canFail: Bool {
        switch self {
        case .text: false
        case .action(let pipe): !pipe.isTotalString
        default: true
        }
    }
}

extension TemplatePipe {
    /// Functions that return a string for any arguments of their types.
    private static let totalFunctions: Set<String> = [
        "lower", "upper", "title", "trim", "trimAll", "trimPrefix", "trimSuffix", "trunc", "ToLower", "ToUpper", "TrimSpace", "default",
    ]

    fileprivate var isTotalString: Bool {
        declarations.isEmpty && commands.enumerated().allSatisfy { Self.isTotalString($1.arguments, isPiped: $0 > 0) }
    }

    private static func isTotalString(_ operands: [TemplateOperand], isPiped: Bool) -> Bool {
        guard case .identifier(_, let name, let function)? = operands.first, name != "__line__" else {
            return !isPiped && operands.count == 1 && operands[0].totalType == .string
        }
        guard totalFunctions.contains(name) else { return false }
        let types = operands.dropFirst().map(\.totalType) + (isPiped ? [.string] : [])
        return types == (name == "default" ? [.string, .string] : function.parameters)
    }
}

extension TemplateOperand {
    /// Nil if its evaluation can fail.
    fileprivate var totalType: TemplateFunction.Parameter? {
        switch self {
        case .string: .string
        case .field(_, let names, _): names.count == 1 ? .string : nil
        case .identifier(_, let name, _): name == "__line__" ? .string : nil
        case .number(_, let number): Int32(number.text) != nil && number.int != nil ? .int : nil
        case .pipe(let pipe): pipe.isTotalString ? .string : nil
        default: nil
        }
    }
}
