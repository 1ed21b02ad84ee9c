/// A block of Grafana Alloy's configuration syntax: `loki.write "main" { … }`. The file is a block without a name.
public struct AlloyBlock: Equatable, Sendable {
    public struct Attribute: Equatable, Sendable {
        public var name: String
        public var value: AlloyExpression

        public init(name: String, value: AlloyExpression) {
            self.name = name
            self.value = value
        }
    }

    public var name = ""
    public var label: String?
    public var attributes: [Attribute] = []
    public var blocks: [AlloyBlock] = []

    public init() {}

    /// The name by which expressions refer to a component: `loki.write.main`.
    public var identifier: String { label.map { "\(name).\($0)" } ?? name }

    public subscript(attribute: String) -> AlloyExpression? { attributes.first { $0.name == attribute }?.value }
}

public indirect enum AlloyExpression: Equatable, Sendable {
    case string(String)
    /// A number or a boolean, as it is written.
    case literal(String)
    case null
    case array([AlloyExpression])
    case object([AlloyBlock.Attribute])
    /// `loki.write.main.receiver`
    case reference(String)
    case call(String, [AlloyExpression])
    /// Operands of `+`.
    case sum([AlloyExpression])
    /// Valid syntax that is not represented, such as an index or a comparison.
    case other
}
