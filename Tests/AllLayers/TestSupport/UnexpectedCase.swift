/// Fails a test whose `guard case` does not match.
public struct UnexpectedCase: Error, CustomStringConvertible {
    public let description: String

    public init(file: StaticString = #fileID, line: UInt = #line) { description = "unexpected enum case at \(file):\(line)" }
}
