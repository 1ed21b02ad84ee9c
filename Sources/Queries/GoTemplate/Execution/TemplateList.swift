/// A Go slice. Its elements can be computed on access, so that a large query result costs only what a template reads of it.
public struct TemplateList: Sendable, RandomAccessCollection {
    static let anyTypeName = "[]interface {}"

    /// The Go type that errors and `printf` name. Only the elements of an `[]interface {}` may nest to any depth.
    public let typeName: String
    private var range: Range<Int>
    private let element: @Sendable (Int) -> TemplateValue

    public init(typeName: String, count: Int, element: @escaping @Sendable (Int) -> TemplateValue) {
        (self.typeName, range, self.element) = (typeName, 0..<count, element)
    }

    public init(_ values: [TemplateValue], typeName: String? = nil) {
        self.init(typeName: typeName ?? Self.anyTypeName, count: values.count) { values[$0] }
    }

    public var startIndex: Int { 0 }
    public var endIndex: Int { range.count }
    public subscript(index: Int) -> TemplateValue { element(range.lowerBound + index) }

    /// - Precondition: `bounds` is within `indices`.
    func sliced(_ bounds: Range<Int>) -> TemplateList {
        var list = self
        list.range = range.lowerBound + bounds.lowerBound..<range.lowerBound + bounds.upperBound
        return list
    }
}
