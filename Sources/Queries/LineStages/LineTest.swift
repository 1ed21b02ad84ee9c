import LogQL

/// A compiled line filter, such as `|= "a" or "b"`.
public struct LineTest: Sendable {
    private let matchers: [LineMatcher]
    public let isNegative: Bool

    public init(_ filter: LineFilter) throws(StageSetupError) {
        isNegative = filter.operation.isNegative
        matchers = try filter.alternatives.map { (operand) throws(StageSetupError) in try LineMatcher(filter.operation, operand) }
    }

    public var alternativeCount: Int { matchers.count }

    /// Whether any alternative is found in the line, whatever the filter's sign.
    public func isFound(in line: UnsafeRawBufferPointer) -> Bool { matchers.contains { $0.matches(line) } }

    public func passes(_ line: UnsafeRawBufferPointer) -> Bool { isFound(in: line) != isNegative }
}
