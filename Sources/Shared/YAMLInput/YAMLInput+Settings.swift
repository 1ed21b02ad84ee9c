import Yams

extension YAMLInput {
    /// Why a configuration file cannot be parsed.
    public struct SyntaxError: Error, CustomStringConvertible {
        public var line: Int?
        public var column: Int?
        /// Quotes no value of the file, which may be a secret.
        public var problem: String

        public var description: String { (line.map { "line \($0): " } ?? "") + problem }

        /// - Parameter text: the document, in which whitespace that looks like a space is named as the cause.
        public init(_ error: any Error, in text: String) {
            switch error {
            case let error as LimitError: (line, problem) = (error.line, error.description)
            case YamlError.scanner(_, let reason, let mark, _), YamlError.parser(_, let reason, let mark, _),
                YamlError.composer(_, let reason, let mark, _):
                (line, column, problem) = (mark.line, mark.column, "invalid YAML: \(Self.explanations[reason] ?? reason)")
                let lines = text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" || $0 == "\r" }
                // A line that is indented wrongly may be noticed only at a later one.
                for number in (max(0, mark.line - 20)..<max(0, min(mark.line, lines.count))).reversed() {
                    guard let cause = YAMLInput.misleadingSpace(in: lines[number], isFaulty: number == mark.line - 1) else { continue }
                    (line, column, problem) = (number + 1, cause.column, "invalid YAML: \(cause.problem)")
                    break
                }
            case YamlError.duplicatedKeysInMapping(let keys, let context):
                (line, column) = (context.mark.line, context.mark.column)
                problem = "duplicate key `\(keys.map { "\($0)" }.joined(separator: ", "))` in the mapping that begins here"
            case YamlError.reader(let reason, _, _, _): problem = "invalid YAML: \(reason)"
            default: problem = "invalid YAML: \(error)"
            }
        }

        private static let explanations = [
            "did not find expected alphabetic or numeric character": "a value that begins with * or & needs quotes",
            "but found another document": "a second document begins with ---; the file must have one",
        ]

        fileprivate init(_ problem: String, at mark: Mark?) { (line, column, self.problem) = (mark?.line, mark?.column, problem) }
    }

    /// Returns the root of a configuration file, or nil if it has only comments.
    public static func settings(_ text: String) throws(SyntaxError) -> Node? {
        let node: Node?
        do { node = try root(text) } catch { throw SyntaxError(error, in: text) }
        guard let node, !node.isNull else { return nil }
        if text.unicodeScalars.contains(where: "\u{A0}“‘".unicodeScalars.contains) { try rejectPastedCharacters(node) }
        return node
    }

    private static let noBreakSpace = "a no-break space (U+00A0) is used as a space; replace it, or quote the value"

    private static func misleadingSpace(in line: Substring, isFaulty: Bool) -> (column: Int, problem: String)? {
        let indentation = Array(line.prefix { " -\t\u{A0}".contains($0) })
        if let index = indentation.firstIndex(of: "\u{A0}") { return (index + 1, noBreakSpace) }
        if let range = line.firstRange(of: ":\u{A0}") { return (line[..<range.upperBound].count, noBreakSpace) }
        guard isFaulty, let index = indentation.firstIndex(of: "\t") else { return nil }
        return (index + 1, "a tab is used for indentation; replace it with spaces")
    }

    /// YAML treats no-break spaces and typographic quotes as letters, so text pasted from a web page changes its meaning silently.
    private static func rejectPastedCharacters(_ node: Node) throws(SyntaxError) {
        switch node {
        case .scalar(let scalar):
            let text = scalar.string
            if scalar.style == .plain, text.hasPrefix("“") && text.hasSuffix("”") || text.hasPrefix("‘") && text.hasSuffix("’") {
                throw SyntaxError("typographic quotes are part of the value; replace them with straight ones", at: scalar.mark)
            }
            guard scalar.style == .plain,
                text.hasPrefix("\u{A0}") || text.hasSuffix("\u{A0}") || text.hasPrefix("-\u{A0}") || text.contains(":\u{A0}")
            else { return }
            throw SyntaxError(noBreakSpace, at: scalar.mark)
        case .mapping(let mapping):
            for (key, value) in mapping {
                try rejectPastedCharacters(key)
                try rejectPastedCharacters(value)
            }
        case .sequence(let list): for item in list { try rejectPastedCharacters(item) }
        default: break
        }
    }
}
