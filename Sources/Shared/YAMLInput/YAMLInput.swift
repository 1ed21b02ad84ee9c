internal import CYaml
import LogModel
import Yams

/// The only way in which the programs parse YAML. Aliases can make a short document exponentially large, so it is measured before it is built.
public enum YAMLInput {
    /// A document that is valid but exceeds a limit.
    public struct LimitError: Error, CustomStringConvertible {
        public let line: Int
        public let description: String
    }

    static let depthMax = 100
    /// Aliases may add this many bytes, besides four times the document's own size. A node counts for `nodeBytes` and its text.
    static let expansionBytes = 16 << 20
    private static let nodeBytes = 16

    /// Returns the root of the only document with its merge keys resolved, or nil if there is none. A second document is an error.
    ///
    /// - Throws: ``LimitError``, `YamlError` or `BudgetError`.
    public static func root(_ text: String) throws -> Node? {
        try parse(text) { parser in try parser.singleRoot().map { [$0] } ?? [] }.first
    }

    /// Returns the roots of all documents that are not empty, with their merge keys resolved. The limits apply to their sum.
    ///
    /// - Throws: ``LimitError``, `YamlError` or `BudgetError`.
    public static func documents(_ text: String) throws -> [Node] {
        try parse(text) { parser in
            var roots: [Node] = []
            while let root = try parser.nextRoot() {
                if !root.isNull { roots.append(root) }
            }
            return roots
        }
    }

    private static func parse(_ text: String, roots: (Parser) throws -> [Node]) throws -> [Node] {
        let memory = Budget.reservation()
        defer { withExtendedLifetime(memory) {} }
        try measure(text, memory: memory)
        let found = try roots(try Parser(yaml: text))
        return text.contains("<<") ? found.map(MergeKeys.resolve) : found
    }

    /// Goes through the parser's events. Syntax errors end it silently: building the document reports them.
    private static func measure(_ text: String, memory: Reservation) throws {
        var (parser, text, meter) = (yaml_parser_t(), text, Meter(memory))
        yaml_parser_initialize(&parser)
        defer { yaml_parser_delete(&parser) }
        try withUnsafeMutablePointer(to: &parser) { parser in
            try text.withUTF8 { bytes in
                guard let start = bytes.baseAddress else { return }
                yaml_parser_set_input_string(parser, start, bytes.count)
                var sizes = Sizes(limit: expansionBytes + 4 * bytes.count)
                while true {
                    var event = yaml_event_t()
                    guard yaml_parser_parse(parser, &event) == 1 else { return }
                    defer { yaml_event_delete(&event) }
                    if event.type == YAML_STREAM_END_EVENT { return }
                    // A node of the tree, with its tag and position.
                    try meter.reserve(400 + (event.type == YAML_SCALAR_EVENT ? 4 * event.data.scalar.length : 0))
                    if let problem = sizes.add(event) { throw LimitError(line: event.start_mark.line + 1, description: problem) }
                }
            }
        }
    }

    /// The size and depth that nodes have with their aliases expanded.
    private struct Sizes {
        private typealias Size = (bytes: Int, depth: Int)

        private var limit: Int
        private var anchors: [String: Size] = [:]
        private var open: [(anchor: String?, size: Size)] = []

        init(limit: Int) { self.limit = limit }

        /// Returns the problem if the event exceeds a limit.
        mutating func add(_ event: yaml_event_t) -> String? {
            func name(_ anchor: UnsafeMutablePointer<UInt8>?) -> String? { anchor.map { String(cString: $0) } }
            let node: (anchor: String?, size: Size)
            switch event.type {
            case YAML_SEQUENCE_START_EVENT, YAML_MAPPING_START_EVENT:
                let anchor = event.type == YAML_SEQUENCE_START_EVENT ? event.data.sequence_start.anchor : event.data.mapping_start.anchor
                open.append((name(anchor), (nodeBytes, 1)))
                return open.count > depthMax ? Self.tooDeep : nil
            case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT: node = open.removeLast()
            case YAML_SCALAR_EVENT: node = (name(event.data.scalar.anchor), (nodeBytes + event.data.scalar.length, 0))
            case YAML_ALIAS_EVENT:
                node = (nil, name(event.data.alias.anchor).flatMap { anchors[$0] } ?? (0, 0))
                limit -= node.size.bytes
                if limit < 0 { return "excessive aliasing: aliases expand the document by more than \(expansionBytes >> 20) MiB" }
            default: return nil
            }
            if let anchor = node.anchor { anchors[anchor] = node.size }
            guard let parent = open.indices.last else { return nil }
            open[parent].size = (open[parent].size.bytes + node.size.bytes, max(open[parent].size.depth, node.size.depth + 1))
            return open.count + node.size.depth > depthMax ? Self.tooDeep : nil
        }

        private static let tooDeep = "the document is nested more than \(depthMax) levels deep"
    }
}
