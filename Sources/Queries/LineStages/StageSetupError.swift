/// A stage whose own text is wrong (`| pattern "<a><b>"`): the query is refused with this sentence.
public struct StageSetupError: Error, Equatable, Sendable, CustomStringConvertible {
    /// As Loki words it, without the leading `parse error : `.
    public var message: String
    public var description: String { message }

    public init(_ message: String) { self.message = message }
}
