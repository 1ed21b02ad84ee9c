import GoTemplate

/// A template that writes one label and nothing else, in the spellings that unwrap a nested line.
///
///     {{.log}}    {{ .log | trim }}    {{or .log __line__}}    {{if .log}}{{.log}}{{else}}{{__line__}}{{end}}
struct WholeField {
    private enum Cut {
        case whiteSpace
        case suffix([UInt8])
    }

    let label: String
    /// Whether it writes something else if the label is empty.
    private let needsValue: Bool
    /// In the order in which they apply.
    private var cuts: [Cut] = []

    init?(_ output: TemplateOutput?) {
        var output = output
        var conditions: Set<String> = []
        while true {
            switch output {
            case .choice(let name?, let inner, _):
                conditions.insert(name)
                output = inner
            case .trimmed(let inner):
                cuts.insert(.whiteSpace, at: 0)
                output = inner
            case .withoutSuffix(let suffix, let inner) where !suffix.contains(0):
                cuts.insert(.suffix(suffix), at: 0)
                output = inner
            case .field(let name) where name.isStoredName && conditions.isSubset(of: [name]):
                label = name
                needsValue = !conditions.isEmpty
                return
            default: return nil
            }
        }
    }

    /// Returns what is written of the label's values, which are given as a template; nil if that depends on their slots.
    func written(of value: [UInt8]) -> [UInt8]? {
        if needsValue && value.allSatisfy({ $0 == 0 }) { return nil }
        var text = value[...]
        for cut in cuts {
            switch cut {
            case .whiteSpace:
                while let first = text.first, Self.isWhiteSpace(first) { text.removeFirst() }
                while let last = text.last, Self.isWhiteSpace(last) { text.removeLast() }
                guard let first = text.first, let last = text.last, Self.isVisible(first), Self.isVisible(last) else { return nil }
            case .suffix(let suffix):
                let end = text.suffix(suffix.count)
                if end.contains(0) { return nil }
                if end.elementsEqual(suffix) { text.removeLast(suffix.count) }
            }
        }
        return Array(text)
    }

    private static func isWhiteSpace(_ byte: UInt8) -> Bool { " \t\r\n".utf8.contains(byte) }

    /// False for a slot, and for any byte that may belong to other white space.
    private static func isVisible(_ byte: UInt8) -> Bool { byte > UInt8(ascii: " ") && byte < 0x80 }
}
